using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Continuing;

/// <summary>Copies all that a run needs of an earlier one, which may be pruned or deleted from then on.</summary>
internal sealed class Takeover(RunFolder folder, Recipe recipe)
{
    private const int ShownPrompts = 3;

    /// <summary>The run that must have ended first; null if there is none, or it has been taken over.</summary>
    public RunFolder? Awaited =>
        recipe.Continues is { } continues && !File.Exists(folder.Lineage) ? new(continues.Run) : null;

    /// <exception cref="RunFolderException">The earlier run lacks a model, or left another than was planned.</exception>
    public void Copy(TrainingData data)
    {
        if (recipe.Judge.Probe.From is { } from && ProbeFile.Find(folder.Path) is null)
            CopyProbe(from);
        if (Awaited is not { } run)
            return;
        var earlier = run.LoadRecipe();
        foreach (var name in NeededModels())
            if (name == recipe.Continues!.Policy && HasRejectedItsFirstAdapter(run, earlier))
                CopyEmptyAdapter(run, earlier, folder.OutputOf(recipe, recipe.StageNamed(name)));
            else
                CopyModel(SourceOf(name, run, earlier), folder.OutputOf(recipe, recipe.StageNamed(name)));
        if (recipe.ProbeReader is not null)
        {
            CopyProbe(run.Path);
            if (JudgeLabels.Find(run, earlier) is { } pairs)
                ProbePairs.Write(folder, pairs);
        }
        if (recipe.Task is not null)
            TaskLogs.Write(folder, TaskLogs.ReadExamples(run) is [_, ..] examples ? examples
                : throw new RunFolderException($"this run needs the examples in {run.Examples}: put that file back"));
        if (recipe.Rules.InheritsHistory)
            Inheritance.After(run, earlier).Write(folder);
        // Other graders may need columns that only this run's own data has.
        if (recipe.CanBeRejected && !HasOtherGraders(earlier))
            YardstickPrompts.After(run, earlier, recipe.Rules)?.Write(folder);
        var line = Lineage.Find(run);
        var figures = new RunFigures(run, earlier);
        var prompts = line?.Prompts ?? [.. RunResult.Load(run.Result).Examples.Select(example => example.Prompt)
            .Concat(Enumerable.Range(0, ShownPrompts).Select(n => data.Prompt(n)[^1].Content))
            .Distinct().Take(ShownPrompts)];
        // Last, because it marks the takeover as complete.
        new Lineage(prompts, line?.Runs() ?? [figures.Entry([])], figures.Kl).Write(folder);
    }

    private bool HasOtherGraders(Recipe earlier) => recipe.Judge.Graders.Count > 0
        && RecipeFile.RenderValue(recipe.Judge.Graders) != RecipeFile.RenderValue(earlier.Judge.Graders);

    private static bool HasRejectedItsFirstAdapter(RunFolder run, Recipe earlier) =>
        earlier is { CanBeRejected: true, Stages: [{ Adapter: not null, From: { } start }] }
        && HandedOverModel.StageOf(run, earlier)?.Name == start;

    // This run was planned to go on with an adapter, so it gets one that changes nothing yet.
    private void CopyEmptyAdapter(RunFolder run, Recipe earlier, string target)
    {
        var stage = earlier.Stages[0];
        var model = ModelFolder.ReadConfig(HandedOverModel.FolderOf(run, earlier));
        var config = StageSpec.ToLora(stage.Adapter)!.For(model);
        var weights = ParameterLayout.Of(model, config).Parameters
            .Select(part => new NamedArray(part.Name, part.Shape, LoraAdapter.InitialValues(part, recipe.Seed)));
        Directory.CreateDirectory(folder.Stages);
        AdapterFolder.Write(target, config, folder.InStages(recipe.StageNamed(stage.From!)), [.. weights]);
    }

    private IEnumerable<string> NeededModels()
    {
        var stage = recipe.Stages[0];
        JudgeRef?[] judges = [recipe.JudgeOf(stage), recipe.Evaluation is null ? null : recipe.EvaluationJudge()];
        return recipe.WithBases([recipe.Continues!.Policy, stage.From, recipe.Evaluation?.Baseline,
            .. recipe.Evaluation?.Rejection ?? [], .. judges.OfType<JudgeRef.Stage>().Select(judge => judge.Of)])
            .Where(name => name != stage.Name);
    }

    private string SourceOf(string name, RunFolder run, Recipe earlier)
    {
        var planned = recipe.StageNamed(name);
        var found = name == recipe.Continues!.Policy ? HandedOverModel.StageOf(run, earlier)
            : earlier.AllStages.FirstOrDefault(stage => stage.Name == name);
        if (found is null || earlier.Model.Path != recipe.Model.Path || Base(earlier, found) != Base(recipe, planned))
            throw new RunFolderException($"run {run.Name} left no trained model of the kind that this run continues: "
                + $"'show {run.Path}' says what it kept. Align that model anew");
        return run.OutputOf(earlier, found);

        static string? Base(Recipe of, StageRecipe stage) => of.AdapterOf(stage) is null ? "" : of.BaseOf(stage);
    }

    private static void CopyModel(string source, string target)
    {
        if (!Directory.Exists(source))
            throw new RunFolderException($"this run needs the model in {source}, which is gone: put it back");
        if (FolderSeal.HashOf(source) is not null)
            FolderSeal.Check(source);
        ModelContents.Copy(source, target);
    }

    private void CopyProbe(string source)
    {
        var probe = ProbeFile.Find(source)
            ?? throw new RunFolderException($"this run is judged by the {ProbeFile.Name} of {source}: put it there");
        ProbeFile.Write(folder.Path, probe.WithLatestRules() with
        {
            RelevanceWeight = recipe.Judge.Probe.Relevance,
            LikelihoodWeight = recipe.Judge.Probe.Likelihood,
        });
    }
}
