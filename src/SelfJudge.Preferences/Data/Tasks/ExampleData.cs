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
    private const int MostHeldOut = 200;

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
    /// <exception cref="DataException">A file is wrong.</exception>
    public ExampleData(Recipe recipe)
    {
        _recipe = recipe;
        var data = recipe.Data;
        var files = data.Sources.Select(source => source.Path).Prepend(data.Pairs).OfType<string>();
        Rows = [.. files.SelectMany(file => TaskRows.Examples(file, recipe.Task!, data, Report))];
        var usable = Rows.FindAll(row => row.Prompt[^1].Content != "");
        Examples = Split([.. from row in usable
                             where row.Given is not null
                             select new TaskExample(row.Prompt, row.Given!, row.Place, row.Prompt[^1].Row)]);
        var more = data.Prompts is null ? [] : TaskRows.Prompts(data.Prompts, recipe.Task!, Report, null, true);
        var prompts = usable.Where(row => row.Given is null).Concat(more.Where(row => row.Prompt[^1].Content != ""))
            .Select(row => row.Prompt).ExceptBy(HeldOutPrompts.Select(KeyOf), KeyOf).ToList();
        var order = new EpochOrder(prompts.Count, Seeds.Derive(recipe.Seed, "prompts"), reshuffles: true);
        // Plans ask for typical prompts even where there are none to play.
        _prompt = n => prompts.Count > 0 ? prompts[order[n]] : Examples[(int)(n % Examples.Count)].Prompt;
        PromptCount = prompts.Count;
    }

    public DataReport Report { get; } = new();

    /// <summary>All rows of the files of examples.</summary>
    public List<PromptRow> Rows { get; } = [];

    public List<TaskExample> Examples { get; }

    public List<TaskExample> Learned => Examples.FindAll(example => !example.IsHeldOut);

    public List<TaskExample> HeldOut => Examples.FindAll(example => example.IsHeldOut);

    public TaskCard Card => field ??= new(_recipe.Task!, _recipe.Answering,
        new(_recipe.Judge.Faithfulness,
            _recipe.ChecksFaithfulness ? WritingHabits.Fit(Learned.Select(example => example.ToDescription())) : null),
        _recipe.Task!.Answers == AnswerKind.Label ? [.. Examples.Select(example => example.Answer).Distinct()] : null,
        _recipe.Task.Answers == AnswerKind.Json ? AnswerShapes.SchemaOf(Learned.Select(e => e.Answer)) : null);

    public override int? PromptCount { get; }

    public override IReadOnlyList<PreferenceExample> Answers => field ??=
        Learned.ConvertAll(example => new PreferenceExample(example.Prompt, example.Answer, "") { IsAnswer = true });

    public override IReadOnlyList<IReadOnlyList<Turn>> HeldOutPrompts => HeldOut.ConvertAll(e => e.WithRow());

    public override IReadOnlyList<PreferenceExample> Pairs => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairs => [];

    public override IReadOnlyCollection<string> Principles => [];

    public override IReadOnlyList<PreferenceExample> PairsFor(string? principle) => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle) => [];

    public override IReadOnlyList<Turn> Prompt(long n) => _prompt(n);

    /// <summary>Records that differ only in case and blanks are equal.</summary>
    public static string KeyOf(IReadOnlyList<Turn> prompt) =>
        string.Join(' ', prompt.SelectMany(turn => Word.WithMarks(turn.Content)));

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
