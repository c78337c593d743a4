using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting.Aligning;

/// <summary>
/// Starts the run that learns from a submitted file, for consoles, programs and pages. Corrected results get the same
/// run as from <c>align</c>, and any other file becomes a learning batch.
/// </summary>
/// <param name="check">May refuse the recipe before anything is written.</param>
internal sealed class SheetLearning(Continuation earlier, RunFolder folder, PromptFile prompts, LearningChoices choices,
    Action<Recipe> check)
{
    public Task<T> Start<T>(Func<Recipe, Task<T>> begin)
    {
        var isResults = earlier.Earlier.Task is not null && TaskRows.HoldsResults(prompts.Location);
        if (isResults && earlier.Earlier.Rules.KeepsPeoplesTexts && prompts.Named(HasCorrections))
            return StartCorrections(begin);
        if (isResults && !earlier.Earlier.Rules.KeepsPeoplesTexts)
            Notes.Say($"warning: a batch of this revision learns no corrections; 'align --model {earlier.Run.Name} "
                + $"--data {prompts.Name}' does");
        return LearningBatch.Start(earlier, folder, prompts, choices, check, begin);
    }

    /// <exception cref="UserError">The file has no new example.</exception>
    public Task<T> StartCorrections<T>(Func<Recipe, Task<T>> begin)
    {
        if (!File.Exists(prompts.Location) || choices.Sampling != new SamplingOverrides())
            throw new UserError($"{prompts.Name} has corrections: submit them as one file and without options of "
                + $"sampling, or use 'align --model {earlier.Run.Name} --data'");
        var draft = new CorrectionDraft(earlier, new() { Pairs = prompts.Location }, unchanged => unchanged);
        var planned = prompts.Named(draft.Make).Recipe;
        // The run keeps a copy, because an upload is soon deleted, and a user goes on editing.
        var copy = Path.Combine(folder.Submitted, Path.GetFileName(prompts.Location));
        var recipe = choices.AppliedTo(planned, earlier.Run.Name) with { Data = new() { Pairs = copy } };
        recipe = RecipeFile.With(recipe, $"continuing {earlier.Run.Name}", []);
        earlier.Check(recipe);
        check(recipe);
        return SubmittedRun.Start(folder, recipe, Copy, begin);

        void Copy()
        {
            Directory.CreateDirectory(folder.Submitted);
            File.Copy(prompts.Location, copy);
        }
    }

    private bool HasCorrections()
    {
        var next = earlier.Next(needsWinner: true) with { Data = new() { Pairs = prompts.Location } };
        return new ExampleData(next, TaskLogs.ReadExamples(earlier.Run)).Added is [_, ..];
    }
}
