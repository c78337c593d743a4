using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Drafts the recipe of a run that continues a task with corrected results or more examples.</summary>
internal sealed class CorrectionPlanner(Continuation earlier, AlignOptions options, RecipeOverrides settings,
    List<string> files)
{
    private const int Replayed = 2, MostSelfPlaySteps = 64, Epochs = 5, EnoughSftSteps = 400;

    private string Name => earlier.Run.Name;

    public PlanDraft Draft()
    {
        CheckOptions();
        var draft = WithSettings(earlier.Next(needsWinner: true) with { Data = RunRecipe.DataOf(files) });
        var data = TaskFit.Read(draft);
        Announce(data);
        var limit = Math.Max(draft.Sampling.MaxNewTokens, TaskFit.TokensFor(draft, data.Examples));
        var recipe = WithSettings(draft with
        {
            Sampling = draft.Sampling with { MaxNewTokens = limit },
            Stages = [Sized(draft.Stages[0], data)],
        });
        return new(recipe, data);
    }

    private Recipe WithSettings(Recipe recipe) =>
        RunRecipe.Resolve(RecipeFile.With(recipe, $"continuing {Name}", settings), isPlan: false);

    private void CheckOptions()
    {
        var task = earlier.Earlier.Task!;
        if (options.Data.Count == 0)
            throw new UserError($"{Name} has learned from examples: give it corrections with --data, or new rows with "
                + "'submit ROWS --learn NEW'");
        if (!File.Exists(earlier.Run.Result))
            throw new UserError($"run {Name} has no model yet: wait for it, or resume it");
        if (!File.Exists(earlier.Run.Examples))
            throw new UserError($"the new run needs the examples in {earlier.Run.Examples}: put that file back");
        var changed = options switch
        {
            { Fill: { } fill } when !TaskRecipe.Columns.Equals(fill, task.Fill) => "--fill",
            { System: { } system } when system != task.System => "--system",
            { Columns: not null } when task.Fill is not null => "--columns",
            { From: [_, ..] } => "--from",
            { WholeTexts: true } when task.Unsupported != UnsupportedText.Learn => "--whole-texts",
            { Graders: [_, ..] } => "--grader",
            { TopLayers: true } => "--top-layers",
            _ => TaskPlanner.OptionOfPreferences(options),
        };
        if (changed is not null)
            throw new UserError($"{changed}: {Name} keeps its task, so leave this out, or align the original model");
        if (task.Fill is null && files.Find(file => !TaskRows.HoldsExamples(file, options.Columns)) is { } other)
            throw new UserError($"{other} holds no examples: give {Name} its corrected results, or prompts with "
                + "single answers");
    }

    private void Announce(ExampleData data)
    {
        if (Corrections.Describe(data.Rows) is { } found)
            Notes.Tell($"found: {found}");
        DataNotes.PrintSkipped(data.Report);
        if (data.Added is not [_, ..] added)
            throw new UserError($"{files[0]} has no new example: correct some of the model's answers, or write ok in "
                + "their column check");
        var before = TaskLogs.ReadExamples(earlier.Run);
        var replaced = before.Count + added.Count - data.Examples.Count;
        Notes.Tell($"continuing {Name}, which stays as it is: {Amounts.Count(added.Count, "new example")} beside its "
            + $"{before.Count}" + (replaced > 0 ? $", replacing {replaced}" : ""));
        if (data.Card.Labels?.Except(before.Select(example => example.Answer)).ToList() is [_, ..] labels)
            RunRecipe.Warn($"these labels are new, so check their spelling: {string.Join(", ", labels)}");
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
