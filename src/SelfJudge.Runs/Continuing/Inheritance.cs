using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Continuing;

/// <summary>Finds the history that a run hands on: what it inherited, and what it added.</summary>
internal static class Inheritance
{
    /// <summary>Records a run's prompts after its last step. Its data may change before it is continued.</summary>
    public static void Record(RunFolder run, Recipe recipe, TrainingData data)
    {
        if (data is ExampleData task)
            TaskLogs.Write(run, task.Examples);
        if (recipe.Data.WorldPairs > 0 || !Continuation.CanFollow(recipe))
            return;
        var prompts = OfData(run, recipe, data);
        JsonLines.Write(run.UsedPrompts, [prompts], JsonLines.Json);
        if (recipe.Task is null)
            YardstickPrompts.Record(run, recipe, data, prompts);
    }

    public static RunHistory After(RunFolder run, Recipe recipe) =>
        Add(RunHistory.Find(run) ?? Rebuild(run), run, recipe);

    // Version 0.4.0 kept no history, but its earlier runs may still be there.
    private static RunHistory Rebuild(RunFolder run)
    {
        var line = (Lineage.Find(run)?.Earlier ?? [])
            .Select(earlier => new RunFolder(RunOrigin.Locate(run, earlier.Folder)));
        return KnownRuns.WithRecipes(line.Where(earlier => File.Exists(earlier.Result)))
            .Aggregate(RunHistory.None, (history, earlier) => Add(history, earlier.Folder, earlier.Recipe));
    }

    private static RunHistory Add(RunHistory history, RunFolder run, Recipe recipe)
    {
        var drift = new RunFigures(run, recipe).KeptSteps.Aggregate(history.DriftOf(recipe),
            (state, step) => DriftWatch.Carry(state, step, recipe.PromptsAt(recipe.Stages[^1], step.StageStep)));
        return history.With(recipe, drift) with { Prompts = history.Prompts.With(PromptsOf(run, recipe)) };
    }

    private static PromptHistory PromptsOf(RunFolder run, Recipe recipe)
    {
        if (recipe.Data.WorldPairs > 0)
            return new() { Drawn = SampledSteps(run, recipe).Sum(step => (long)step.Stage.Prompts) };
        if (JsonLines.Read<PromptHistory>(run.UsedPrompts, JsonLines.Json).FirstOrDefault() is { } recorded)
            return recorded;
        return File.Exists(run.Data) && DataRecord.IsUnchanged(run)
            ? OfData(run, recipe, DataCatalog.Load(DataRecord.AsBegun(run, recipe), run)) : OfLogs(run);
    }

    private static PromptHistory OfData(RunFolder run, Recipe recipe, TrainingData data)
    {
        var sampled = from step in SampledSteps(run, recipe)
                      from place in Enumerable.Range(0, recipe.PromptsAt(step.Stage, step.Number))
                      select data.PromptOf(step.Stage, step.Number, place);
        return data.Split().With(PromptHistory.OfUsed(sampled.Concat(Labelled(run))));
    }

    private static PromptHistory OfLogs(RunFolder run)
    {
        var sampled = TournamentLog.Read(run).Select(row => row.Prompt)
            .Concat(TripletReader.Stream(run).ToBlockingEnumerable().Select(row => row.Prompt))
            .Select(prompt => prompt.Select(turn => turn.ToTurn()));
        var learned = (ProbePairs.Find(run) ?? []).Select(pair => pair.Prompt);
        var used = sampled.Concat(learned).Concat(Labelled(run)).DistinctBy(PromptHistory.KeyOf);
        var measured = AnswerRow.Read(run.Answers).Select(row => PromptHistory.KeyOf([new(Role.User, row.Question)]));
        return PromptHistory.OfUsed(used).With(new() { HeldOut = [.. measured] });
    }

    private static IEnumerable<(StageRecipe Stage, int Number)> SampledSteps(RunFolder run, Recipe recipe) =>
        from row in MetricsLog.Read(run.Metrics)
        let stage = recipe.StageNamed(row.Stage)
        where stage.Spec.IsRollout && row.StageStep <= stage.Spec.SamplingSteps(stage)
        select (stage, row.StageStep);

    private static IEnumerable<IReadOnlyList<Turn>> Labelled(RunFolder run) =>
        new LabelBook(run).Questions().Select(question => question.Prompt);
}
