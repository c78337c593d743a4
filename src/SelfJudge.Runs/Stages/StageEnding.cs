using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>Measures a stage's model after its last step, and writes it out.</summary>
internal sealed class StageEnding(StageContext context, HeldOutMeasures measures, StageBatches batches, StageJudge stageJudge)
{
    private Recipe Recipe => context.Recipe;
    private StageRecipe Stage => context.Stage;

    /// <param name="modelStep">The step whose weights the model has.</param>
    public async Task<StageSummary> Write(StageProgress progress, int modelStep)
    {
        var pairs = measures.Pairs;
        // A stage that was skipped has the model that it started from.
        var judge = Recipe.IsMeasured(Stage) && pairs.Count > 0 && progress.Step > 0 ? await measures.AsJudge() : null;
        var output = context.Folder.OutputOf(Recipe, Stage);
        await WriteLastStep(context.StepsBefore + progress.Step);
        if (judge is not null)
            JudgedPairRow.Write(context.Folder.JudgedPairsOf(Recipe, Stage), pairs, judge.Correct);
        await context.Host.SaveAsync(context.Policy, output, BaseModel(), ModelOrigin.Of(Recipe, Stage));
        if (Stage.Spec.IsPolicy)
            stageJudge.Save(output, progress);
        return new StageSummary
        {
            Name = Stage.Name,
            Seconds = progress.Seconds,
            Tokens = progress.Tokens,
            Judge = judge?.Figures.Concat(JudgeMetrics.Context(pairs)).ToDictionary() ?? [],
            Triplets = progress.Triplets,
            Output = output,
            TrainedParameters = context.Host.DescriptionOf(context.Policy).TrainedParameters,
            Device = context.Host.Device,
            Workers = context.Host.Workers,
            Seal = FolderSeal.HashOf(output),
            JudgeCheck = progress.JudgeCheck?.ToFigures(),
            ModelStep = modelStep,
        };
    }

    // Write this before the model, so that every finished stage has the file.
    private async Task WriteLastStep(long runStep)
    {
        if (!Stage.Spec.LearnsPreferences)
            return;
        IReadOnlyList<LastStepRow> rows = Stage.Spec.IsRollout
            ? [.. TripletLog.ReadLastStep(context.Folder, Stage.Name).Select(LastStepRow.Of)]
            : [.. batches.OfflineExamples(Stage.Steps - 1)
                .Zip(batches.Offline(Stage.Steps - 1), (example, pair) => LastStepRow.Of(runStep, Stage, example, pair))];
        if (rows.Count > 0)
            await LastStepRow.Write(context.Folder.LastStepOf(Recipe, Stage), rows, context.Host, context.Policy, context.InitialModel);
    }

    // The base model that an adapter's configuration names.
    private string BaseModel() => Path.GetFullPath(Recipe.BaseOf(Stage) is { } from
        ? context.Folder.OutputOf(Recipe, Recipe.StageNamed(from)) : Recipe.Model.Path ?? context.Folder.Path);
}
