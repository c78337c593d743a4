using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Aligning;

/// <summary>The recipe with which <c>align</c> continues a run.</summary>
internal sealed class ContinuedRecipe(Continuation earlier, bool hasPairs, bool hasTeacher, bool hasGraders)
{
    private readonly Recipe _next = earlier.Next(needsWinner: false);

    public Continuation Earlier => earlier;

    private StageRecipe Stage => _next.Stages[0];

    /// <exception cref="UserError">Nobody would tell this run when the earlier one has ended.</exception>
    public static void CheckCanWait(RunFolder run, ClusterAddress? cluster)
    {
        if (cluster is not null || File.Exists(run.Result) || RunHolder.Of(run) is { IsCluster: false })
            return;
        throw new UserError($"run {run.Name} has no model yet: " + (RunHolder.Of(run) is null
            ? $"finish it with '{PastedCommand.Of("resume", run.Path)}'"
            : "it is in a cluster, so add --detach or --cluster to wait for it there"));
    }

    /// <summary>Why the command asks for a new run from the earlier one's weights; null if it continues it.</summary>
    public string? FindObstacle(RecipeOverrides settings)
    {
        var isProbed = _next.IsProbed(Stage);
        var form = _next.FittedFormOf(Stage) ?? _next.FormOf(Stage);
        if (int.TryParse(settings.Value("revision"), out var revision) && !new RevisionRules(revision).ContinuesRuns)
            return $"revision {revision} continues no run";
        if (settings.Find(s => s.Stage is not (null or "0") && s.Stage != Stage.Name) is { } other)
            return $"--set {other.Path} is not for its stage, {Stage.Name}";
        if (settings.Value("judge.form") is { } named && !named.Equals($"{form}", StringComparison.OrdinalIgnoreCase))
            return "its judge has another form";
        if (hasTeacher && !isProbed && (!form.GivesScores() || !_next.JudgeOf(Stage).IsOwn))
            return "its judge cannot learn labels";
        // From full weights a new run can make a judge that learns them.
        return hasPairs && !isProbed && earlier.Earlier.AdapterOf(earlier.Last) is null
            ? "its judge cannot learn more pairs" : null;
    }

    /// <param name="files">The new data. Without any, the run takes the earlier one's.</param>
    public Recipe Read(IReadOnlyList<string> files, RecipeOverrides settings)
    {
        var before = earlier.Earlier;
        if (files.Count == 0 && before.Batch is not null)
            throw new UserError($"{earlier.Run.Name} learned from a batch: give the next prompts with --prompts");
        var recipe = _next with
        {
            Data = files.Count == 0 ? before.Data : RunRecipe.DataOf(files) with { World = before.Data.World },
            Stages = [hasTeacher ? Stage with { Judge = null } : Stage],
            Evaluation = files.Count == 0 && before.Evaluation is null ? null : Evaluation(),
        };
        // Without a history, only the same seed holds out the same prompts.
        if (files.Count == 0 && settings.Rules is { InheritsHistory: false })
            recipe = recipe with { Seed = before.Seed };
        // The probe has learned the earlier run's pairs already.
        if (files.Count == 0 && recipe.ProbeReader is not null)
            recipe = recipe with { Judge = recipe.Judge with { Probe = recipe.Judge.Probe with { Pairs = 0 } } };
        recipe = RecipeFile.With(recipe, $"continuing {earlier.Run.Name}", settings);
        earlier.Check(recipe);
        return recipe;
    }

    /// <exception cref="UserError">The run would learn nothing.</exception>
    public void Announce(Recipe recipe)
    {
        var stage = recipe.Stages[0];
        if (stage.Kl == 0 && !hasPairs && !hasTeacher)
            throw new UserError($"at a distance of 0, {earlier.Run.Name} learns nothing: give --kl 5, or more labels");
        foreach (var line in earlier.Describe(recipe))
            Notes.Say(line);
        if (!hasTeacher && recipe.JudgeOf(stage) != _next.JudgeOf(Stage))
            RunRecipe.Warn($"this judge takes the place of the one that {earlier.Run.Name} learned from");
        if (hasPairs && !recipe.IsProbed(stage))
            RunRecipe.Warn("only a probe learns more pairs. These give their prompts, and check the judge");
    }

    // The new model is compared with the one that it continues.
    private EvaluationRecipe Evaluation()
    {
        var before = earlier.Earlier;
        var own = Stage.Judge == JudgeRef.Policy.Word ? _next.Continues!.Policy : Stage.Judge;
        return (before.Evaluation ?? new()) with
        {
            Baseline = _next.Continues!.Policy,
            Judge = hasGraders || hasTeacher ? null
                : before.EvaluationJudge() is JudgeRef.Folder or JudgeRef.Endpoint ? before.Evaluation?.Judge : own,
            Split = HeldOutSplit.Test,
            Rejection = [],
        };
    }
}
