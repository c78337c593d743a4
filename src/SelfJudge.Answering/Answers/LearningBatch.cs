using System.IO.Hashing;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Answering.Graders;
using SelfJudge.Answering.Models;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Answering.Answers;

/// <summary>A run that answers a batch of prompts and learns from their tournaments, seen as a batch.</summary>
internal sealed class LearningBatch(RunFolder folder, Recipe recipe) : IResultSource
{
    public RunFolder Folder => folder;

    public Recipe Recipe => recipe;

    /// <summary>The prompts that are answered for good. A step without a checkpoint may still be repeated.</summary>
    public int Answered => File.Exists(folder.Result) ? recipe.Batch!.Prompts : (int)Math.Min(recipe.Batch!.Prompts,
        (Directory.Exists(folder.Checkpoints) ? new CheckpointStore(folder.Checkpoints, 0).NewestStep ?? 0 : 0) * OfStep);

    public int Done => Answered is var answered && answered < Asked.Count ? Asked[answered] : Total;

    public int Total => JsonLines.CountWhole(folder.BatchPrompts);

    // The indexes of the rows that get an answer.
    private List<int> Asked => field ??=
        BatchData.AskedRows(folder).Select(row => row - 1).ToList() is var rows && rows.Count == recipe.Batch!.Prompts
            ? rows : throw new InvalidDataException($"{folder.BatchPrompts} lacks some of its prompts: put it back");

    private string VersionColumn => field ??= ResultColumns.Free(ResultColumns.Version,
        [.. Places().SelectMany(row => InputTable.RowOf(row.Prompt).EnumerateObject().Select(c => c.Name)).Distinct()]);

    private ExampleData? Data => recipe.Task is null ? null : field ??= (ExampleData)DataCatalog.Load(recipe, folder);

    private TaskCard? Card => Data?.Card;

    private int OfStep => recipe.Stages[0].Prompts;

    /// <summary>Null if the run is no learning batch.</summary>
    public static LearningBatch? Of(RunFolder? run) =>
        run is not null && File.Exists(run.BatchPrompts) ? new(run, run.LoadRecipe()) : null;

    /// <summary>Checks the prompts, makes the run's folder and starts it, for consoles, programs and pages.</summary>
    /// <param name="check">May refuse the recipe before anything is written.</param>
    /// <exception cref="UserError">The earlier run has nothing to learn from, or the choices do not fit it.</exception>
    public static async Task<T> Start<T>(Continuation earlier, RunFolder folder, PromptFile prompts,
        LearningChoices choices, Action<Recipe> check, Func<Recipe, Task<T>> begin)
    {
        var (batch, rows) = Plan(earlier, folder, prompts, choices);
        check(batch.Recipe);
        return await SubmittedRun.Start(folder, batch.Recipe, Store, begin);

        void Store() => JsonLines.Write(folder.BatchPrompts, rows, PromptResult.Json);
    }

    private static (LearningBatch Batch, IEnumerable<BatchPrompt> Rows) Plan(Continuation earlier, RunFolder folder,
        PromptFile prompts, LearningChoices choices)
    {
        if (!earlier.HasJudge)
            throw earlier.Earlier.Task is null ? NoJudge(earlier.Run.Name)
                : new UserError($"{earlier.Run.Name} cannot judge answers of this kind: leave out --learn, or align "
                    + "the original model again with a --grader");
        var next = choices.AppliedTo(earlier.Next(needsWinner: true), earlier.Run.Name);
        var sampling = earlier.Earlier.Answering.With(choices.Sampling);
        var stage = next.Stages[0];
        // Only its template and length are used, so the earlier run need not have its weights yet.
        var model = new SubmittedModel(folder.Name, RunModels.Chain("", next, folder, null), [], sampling)
            .GradedBy(next.Judge.Graders);
        prompts.Taught = next.Task?.Under(next.Rules);
        prompts.Check(() => model);
        var rows = prompts.Read(model);
        GraderSet.CheckRows(next.Judge.Graders.IntersectBy(next.TrainingGraders(), g => g.Name), BatchPrompt.Asked(rows));
        var count = BatchPrompt.Asked(rows).Count();
        if (next.Task is not null && rows.Any(row => row is { Given: not null, Origin: CellOrigin.Input }))
            Notes.Say($"note: filled cells are kept. To teach new ones, use 'align --model {earlier.Run.Name} --data'");
        var recipe = next with
        {
            Batch = new()
            {
                Name = NamedModel.ShortName(prompts.Name),
                Prompts = count,
                MaxNewTokens = sampling.MaxNewTokens,
            },
            Stages = [stage with { Steps = 1 + (count - 1) / stage.Prompts }],
        };
        recipe = RecipeFile.With(recipe, $"continuing {earlier.Run.Name}", []);
        earlier.Check(recipe);
        return (new LearningBatch(folder, recipe), rows);
    }

    public static UserError NoJudge(string model) =>
        new($"a batch teaches a run that has a judge, and {model} is none. Make one with 'align --model {model}' and "
            + "--data, --teacher or --grader, and name that run. An adapter needs 'convert --merge' first");

    /// <summary>Each row of the file, with the step that answers it and its place there.</summary>
    public IEnumerable<(int Index, BatchPrompt Prompt, int Step, int Place)> Places(int from = 0)
    {
        var asked = from == 0 ? 0 : Asked.Count(row => row < from);
        foreach (var (i, prompt) in JsonLines.Read<BatchPrompt>(folder.BatchPrompts, PromptResult.Json, from).Index())
        {
            yield return (from + i, prompt, 1 + asked / OfStep, asked % OfStep);
            asked += prompt.IsAsked ? 1 : 0;
        }
    }

    /// <summary>The rows that are done, in the order of the file.</summary>
    /// <exception cref="InvalidDataException">An answer has been lost.</exception>
    public IEnumerable<(BatchPrompt Prompt, PromptResult Result)> Results(int from = 0)
    {
        var job = $"{XxHash64.HashToUInt64(File.ReadAllBytes(folder.Recipe)):x16}";
        using var played = TournamentLog.Read(folder, Asked.Count(row => row < from)).GetEnumerator();
        foreach (var (index, prompt, step, place) in Places(from).Take(Done - from))
            if (!prompt.IsAsked)
                yield return (prompt, PromptResult.Unanswered(job, index, prompt));
            else if (played.MoveNext() && (played.Current.Step, played.Current.PromptIndex) == (step, place))
                yield return Data?.Recalled.Find(prompt.ToTurns()) is { } text
                    ? (prompt.Recalling(text), PromptResult.Unanswered(job, index, prompt.Recalling(text)))
                    : (prompt, ResultOf(job, index, prompt, played.Current).Reviewed(Card));
            else
                throw new InvalidDataException($"{folder.Tournaments} lacks the answer of row {index}: put it back");
    }

    public IAsyncEnumerable<(BatchPrompt Prompt, PromptResult Result)> Read(int from = 0) =>
        Results(from).Select(row => (Versioned(row.Prompt, row.Result.PolicyVersion), row.Result)).ToAsyncEnumerable();

    public ValueTask<TaskCard?> FindCard() => new(Answered > 0 ? Card : null);

    public IAsyncEnumerable<BatchPrompt> Prompts()
    {
        var done = Done;
        var waiting = Places(done).Select(row => Versioned(row.Prompt, 0));
        return Read().Take(done).Select(row => row.Prompt).Concat(waiting.ToAsyncEnumerable());
    }

    private BatchPrompt Versioned(BatchPrompt prompt, long? version)
    {
        var cells = JsonObject.Create(InputTable.RowOf(prompt))!;
        cells[VersionColumn] = version;
        return prompt with { Columns = JsonSerializer.SerializeToElement(cells) };
    }

    private static PromptResult ResultOf(string job, int index, BatchPrompt prompt, TournamentRow row)
    {
        var bracket = row.Bracket!;
        var winner = row.Samples[bracket.Champion];
        var samples = row.Samples.Select(CompletionResult.Of);
        return new(index, job, prompt.Turns, winner.Text, bracket.Champion, [.. samples], bracket.Seeding,
            [.. bracket.Matches.Select(MatchResult.Of)])
        {
            Id = prompt.Id,
            PromptCut = prompt.IsCut,
            PolicyVersion = winner.PolicyVersion,
            Step = row.Step,
        };
    }
}
