using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>A prompt with a person's answer.</summary>
/// <param name="Place">Its file and row.</param>
/// <param name="Row">That row as graders get it.</param>
internal sealed record TaskExample(IReadOnlyList<Turn> Prompt, string Answer, string Place, string? Row,
    bool IsHeldOut = false)
{
    public Description ToDescription() => new(Prompt[^1].Content, Answer);

    public IReadOnlyList<Turn> WithRow() => [.. Prompt.SkipLast(1), Prompt[^1] with { Row = Row }];
}

/// <summary>The data of a task: examples, of which some are held out, and prompts for self-play.</summary>
internal sealed class ExampleData : TrainingData
{
    private const int MostHeldOut = 200, MostForDrafts = 64;

    // A run that learns corrections repeats this many earlier examples, or as many as there are new ones.
    private const int RepeatedInSelfPlay = 32, RepeatedInSft = 400;
    private const int FewestPrompts = 32;

    private readonly Recipe _recipe;
    private readonly Func<long, IReadOnlyList<Turn>> _prompt;

    /// <summary>For a learning batch, which brings its own prompts.</summary>
    public ExampleData(Recipe recipe, List<TaskExample> inherited, TrainingData batch)
    {
        _recipe = recipe;
        _prompt = batch.Prompt;
        PromptCount = batch.PromptCount;
        var played = Enumerable.Range(0, PromptCount ?? 0).Select(n => KeyOf(batch.Prompt(n))).ToHashSet();
        Examples = inherited.ConvertAll(e => e with { IsHeldOut = e.IsHeldOut && !played.Contains(KeyOf(e.Prompt)) });
    }

    /// <summary>Reads a recipe's files.</summary>
    /// <param name="inherited">The examples of the run that this one continues.</param>
    /// <exception cref="DataException">A file is wrong.</exception>
    public ExampleData(Recipe recipe, List<TaskExample>? inherited = null)
    {
        _recipe = recipe;
        var data = recipe.Data;
        var files = data.Sources.Select(source => source.Path).Prepend(data.Pairs).OfType<string>();
        Rows = [.. files.SelectMany(file => TaskRows.Examples(file, recipe.Task!, data, Report))];
        Corrections.CheckHashes(Rows, isContinued: inherited is not null);
        var isExample = Rows.Where(IsUsable)
            .ToLookup(row => row is { Given: not null, Author: not Authorship.Unchecked });
        List<TaskExample> given =
            [.. isExample[true].Select(row => new TaskExample(row.Prompt, row.Given!, row.Place, row.Prompt[^1].Row))];
        Added = inherited is null ? null : [.. given.ExceptBy(inherited.Select(ContentOf), ContentOf)];
        Examples = inherited is null ? Split(given) : Merge(inherited, Added!);
        var more = data.Prompts is null ? [] : TaskRows.Prompts(data.Prompts, recipe.Task!, Report, null, true);
        var prompts = isExample[false].Concat(more.Where(IsUsable))
            .Select(row => row.Prompt).ExceptBy(HeldOutPrompts.Select(KeyOf), KeyOf).ToList();
        // Learning only the corrections would undo what self-play has gained.
        if (inherited is not null)
            prompts.AddRange(Learned.TakeLast(FewestPrompts - prompts.Count).Select(example => example.WithRow()));
        var order = new EpochOrder(prompts.Count, Seeds.Derive(recipe.Seed, "prompts"), reshuffles: true);
        // Plans ask for typical prompts even where there are none to play.
        _prompt = n => prompts.Count > 0 ? prompts[order[n]] : Examples[(int)(n % Examples.Count)].Prompt;
        PromptCount = prompts.Count;
    }

    public DataReport Report { get; } = new();

    /// <summary>All rows of the files of examples.</summary>
    public List<PromptRow> Rows { get; } = [];

    public List<TaskExample> Examples { get; }

    /// <summary>The examples that the continued run did not have; null unless this run learns corrections.</summary>
    public List<TaskExample>? Added { get; }

    public List<TaskExample> Learned => Examples.FindAll(example => !example.IsHeldOut);

    public List<TaskExample> HeldOut => Examples.FindAll(example => example.IsHeldOut);

    public TaskCard Card => field ??= CardOf(_recipe, Examples);

    public override int? PromptCount { get; }

    public override IReadOnlyList<PreferenceExample> Answers => field ??=
        Taught().ConvertAll(example => new PreferenceExample(example.Prompt, example.Answer, "") { IsAnswer = true });

    public override IReadOnlyList<IReadOnlyList<Turn>> HeldOutPrompts => HeldOut.ConvertAll(e => e.WithRow());

    public override IReadOnlyList<PreferenceExample> Pairs => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairs => [];

    public override IReadOnlyCollection<string> Principles => [];

    public override IReadOnlyList<PreferenceExample> PairsFor(string? principle) => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle) => [];

    public override IReadOnlyList<Turn> Prompt(long n) => _prompt(n);

    public static TaskCard CardOf(Recipe recipe, List<TaskExample> examples)
    {
        var learned = examples.FindAll(example => !example.IsHeldOut);
        var habits = recipe.ChecksFaithfulness ? WritingHabits.Fit(learned.Select(e => e.ToDescription())) : null;
        var kind = recipe.Task!.Answers;
        return new(recipe.Task, recipe.Answering, new(recipe.Judge.Faithfulness, habits),
            kind == AnswerKind.Label ? [.. examples.Select(example => example.Answer).Distinct()] : null,
            kind == AnswerKind.Json ? AnswerShapes.SchemaOf(learned.Select(example => example.Answer)) : null,
            FamiliarInputs.Fit(examples.Select(example => example.Prompt[^1].Content)))
        {
            Examples =
                [.. learned.TakeLast(MostForDrafts).Select(e => new DraftExample(e.Prompt[^1].Content, e.Answer))],
        };
    }

    /// <summary>Records that differ only in case and blanks are equal.</summary>
    public static string KeyOf(IReadOnlyList<Turn> prompt) =>
        string.Join(' ', prompt.SelectMany(turn => Word.WithMarks(turn.Content)));

    private static bool IsUsable(PromptRow row) => row.Error is null && row.Prompt[^1].Content != "";

    private static (string Input, string Answer) ContentOf(TaskExample e) => (KeyOf(e.Prompt), e.Answer);

    // A correction replaces earlier examples of its input, and is always learned.
    private static List<TaskExample> Merge(List<TaskExample> inherited, List<TaskExample> added)
    {
        var replaced = added.Select(example => KeyOf(example.Prompt)).ToHashSet();
        return [.. inherited.Where(example => !replaced.Contains(KeyOf(example.Prompt))), .. added];
    }

    private List<TaskExample> Taught()
    {
        if (Added is null)
            return Learned;
        var earlier = Learned[..^Added.Count];
        new CounterRandom(Seeds.Derive(_recipe.Seed, "repeated")).Shuffle(earlier);
        var repeated = _recipe.Stages[0].Spec.IsRollout ? RepeatedInSelfPlay : RepeatedInSft;
        return [.. Added, .. earlier.Take(Math.Max(repeated, Added.Count))];
    }

    private List<TaskExample> Split(List<TaskExample> examples)
    {
        var records = examples.GroupBy(example => KeyOf(example.Prompt)).ToList();
        var shuffled = CounterRandom.Permutation(records.Count, Seeds.Derive(_recipe.Seed, "split"))
            .Select(i => records[i]);
        // Labels are held out by their shares, and each keeps an example to be learned from.
        if (_recipe.Task!.Answers == AnswerKind.Label)
            shuffled = from label in shuffled.GroupBy(record => record.First().Answer)
                       from record in label.Skip(1).Index()
                       orderby (record.Index + 1.0) / label.Count()
                       select record.Item;
        var count = Math.Min(MostHeldOut, (int)Math.Round(_recipe.Task.HeldOut * records.Count));
        var heldOut = shuffled.Take(count).Select(record => record.Key).ToHashSet();
        return examples.ConvertAll(example => example with { IsHeldOut = heldOut.Contains(KeyOf(example.Prompt)) });
    }
}
