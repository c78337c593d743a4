using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Drafts the recipe of a run that continues a task with corrected results or more examples.</summary>
/// <param name="withSettings">Applies what the user has chosen.</param>
internal sealed class CorrectionDraft(Continuation earlier, DataRecipe files, Func<Recipe, Recipe> withSettings)
{
    private const int Replayed = 2, MostSelfPlaySteps = 64, Epochs = 5, EnoughSftSteps = 400;

    private string Name => earlier.Run.Name;

    public (Recipe Recipe, ExampleData Data) Make()
    {
        if (!File.Exists(earlier.Run.Result))
            throw new UserError($"run {Name} has no model yet: wait for it, or resume it");
        if (!File.Exists(earlier.Run.Examples))
            throw new UserError($"the new run needs the examples in {earlier.Run.Examples}: put that file back");
        var draft = withSettings(earlier.Next(needsWinner: true) with { Data = files });
        var data = TaskFit.Read(draft);
        Announce(data);
        var limit = Math.Max(draft.Sampling.MaxNewTokens, TaskFit.TokensFor(draft, data.Examples));
        var recipe = withSettings(draft with
        {
            Sampling = draft.Sampling with { MaxNewTokens = limit },
            Stages = [Sized(draft.Stages[0], data)],
        });
        return (recipe, data);
    }

    private void Announce(ExampleData data)
    {
        if (Corrections.Describe(data.Rows) is { } found)
            Notes.Tell($"found: {found}");
        DataNotes.PrintSkipped(data.Report);
        if (data.Added is not [_, ..] added)
            throw new UserError($"{files.Pairs ?? files.Sources[0].Path} has no new example: correct some of the "
                + "model's answers, or write ok in their column check");
        var before = TaskLogs.ReadExamples(earlier.Run);
        var replaced = before.Count + added.Count - data.Examples.Count;
        Notes.Tell($"continuing {Name}, which stays as it is: {Amounts.Count(added.Count, "new example")} beside its "
            + $"{before.Count}" + (replaced > 0 ? $", replacing {replaced}" : ""));
        if (data.Card.Labels?.Except(before.Select(example => example.Answer)).ToList() is [_, ..] labels)
            Notes.Say($"warning: these labels are new, so check their spelling: {string.Join(", ", labels)}");
    }

    // Every new example is learned at least once.
    private static StageRecipe Sized(StageRecipe stage, ExampleData data)
    {
        static int Steps(int items, int ofStep) => (items + ofStep - 1) / ofStep;
        if (stage.Spec.IsRollout)
        {
            var pass = Math.Min(MostSelfPlaySteps, Steps(data.PromptCount!.Value, stage.Prompts));
            return stage with { Replay = Replayed, Steps = Math.Max(pass, Steps(data.Answers.Count, Replayed)) };
        }
        var epoch = Steps(data.Answers.Count, stage.PolicyExamples);
        return stage with { Steps = Math.Clamp(EnoughSftSteps, epoch, Epochs * epoch) };
    }
}
