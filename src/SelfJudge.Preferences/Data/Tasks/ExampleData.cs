using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>The data of a task: examples, of which some are held out, and prompts for self-play.</summary>
internal sealed class ExampleData : TrainingData
{
    private const int MostForDrafts = 64, PlacesNamed = 5;

    // A run that learns corrections repeats this many earlier examples, or as many as there are new ones.
    private const int RepeatedInSelfPlay = 32, RepeatedInSft = 400;
    private const int FewestPrompts = 32, TimesOfCorrection = 3, FewestStressed = 12;

    private readonly Recipe _recipe;
    private readonly Func<long, IReadOnlyList<Turn>> _prompt;

    /// <summary>For a learning batch, which brings its own prompts.</summary>
    public ExampleData(Recipe recipe, List<TaskExample> inherited, TrainingData batch)
    {
        _recipe = recipe;
        _prompt = batch.Prompt;
        PromptCount = batch.PromptCount;
        Examples = inherited;
    }

    /// <param name="inherited">The examples of the run that this one continues.</param>
    /// <param name="rows">The rows of the recipe's files; null to read them.</param>
    /// <exception cref="DataException">A file is wrong.</exception>
    public ExampleData(Recipe recipe, List<TaskExample>? inherited = null, TaskRows? rows = null)
    {
        _recipe = recipe;
        var task = recipe.Task!;
        rows ??= TaskRows.Read(task.Under(recipe.Rules), recipe.Data);
        Report = rows.Report;
        Rows = rows.OfExamples.ConvertAll(row => row with { Prompt = task.WithSystem(row.Prompt) });
        Corrections.CheckHashes(Rows, isContinued: inherited is not null);
        if (Rows.FindAll(Corrections.HasUnknownCheck) is [var remarked, ..] remarks)
            Report.Note($"its check is not ok ({remarks.Count} in all), so the answer counts as unchecked: write ok, "
                + "or correct the answer", remarked.Place);
        var isExample = Rows.Where(IsUsable)
            .ToLookup(row => row is { Given: not null, Author: not Authorship.Unchecked });
        var given = WorthLearning([.. isExample[true].Select(ExampleOf)], inherited ?? []);
        if (inherited is not null)
            (Examples, Added) = ExampleSets.Merge(inherited, given);
        else if (recipe.Rules.BeginsWithCorrections)
            Examples = ExampleSets.Split(ExampleSets.PreferCorrected(given), task, recipe.Seed);
        else
            Examples = ExampleSets.Split(given, task, recipe.Seed);
        if (ExampleSets.Except(given, Examples) is [var first, ..] unused)
            Report.Note($"this answer is left out ({unused.Count} in all), because its input has a corrected, newer or "
                + "held-out one", first.Place);
        var prompts = isExample[false].Concat(rows.OfPrompts.Where(IsUsable))
            .Select(row => task.WithSystem(row.Prompt)).ExceptBy(HeldOutPrompts.Select(KeyOf), KeyOf).ToList();
        // There a reviewer's sentences meet those that they replace.
        var corrected = recipe.Rules.KeepsPeoplesTexts ? Added?.FindAll(ExampleSets.IsCorrection) ?? [] : [];
        prompts.AddRange(corrected.Select(example => example.WithRow()));
        // Learning only the corrections would undo what self-play has gained.
        if (inherited is not null)
            prompts.AddRange(Learned.Except(corrected).TakeLast(FewestPrompts - prompts.Count)
                .Select(example => example.WithRow()));
        var order = new EpochOrder(prompts.Count, Seeds.Derive(recipe.Seed, "prompts"), reshuffles: true);
        // Plans ask for typical prompts even where there are none to play.
        _prompt = n => prompts.Count > 0 ? prompts[order[n]] : Examples[(int)(n % Examples.Count)].Prompt;
        PromptCount = prompts.Count;
    }

    public DataReport Report { get; } = new();

    /// <summary>All rows of the files of examples.</summary>
    public List<PromptRow> Rows { get; } = [];

    /// <summary>The same as the run fills them.</summary>
    public List<PromptRow> Sheet => field ??= !_recipe.Rules.KeepsPeoplesTexts ? Rows
        : [.. from row in ReturnedResults.Refreshed(Rows)
              select Recalled.Recall(row) with { Shape = (row.Shape ?? new()) with { IsReviewed = true } }];

    public PeoplesTexts Recalled => field ??=
        _recipe.Rules.KeepsPeoplesTexts && _recipe.Continues?.Recall != false ? new(Examples) : PeoplesTexts.None;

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

    private HashSet<string> HeldOutKeys => field ??= [.. HeldOut.Select(example => example.Key)];

    public override IReadOnlyList<PreferenceExample> PairsFor(string? principle) => [];

    public override IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle) => [];

    public override IReadOnlyList<Turn> Prompt(long n) => _prompt(n);

    public bool IsHeldOut(IReadOnlyList<Turn> prompt) => HeldOutKeys.Contains(KeyOf(prompt));

    public static TaskCard CardOf(Recipe recipe, List<TaskExample> examples)
    {
        var whole = examples.FindAll(example => !example.IsHeldOut);
        // Copies of a row would make its wording look usual.
        whole = recipe.Rules.ReadsCells ? ExampleSets.Distinct(whole) : whole;
        var learned = TaskJudge.Trimmed(recipe.Task!, whole, whole);
        var kind = recipe.Task!.Answers;
        return new(recipe.Task, recipe.Answering, TaskJudge.Fit(recipe, learned),
            kind == AnswerKind.Label ? [.. examples.Select(example => example.Answer).Distinct()] : null,
            kind == AnswerKind.Json ? AnswerShapes.SchemaOf(learned.Select(example => example.Answer)) : null,
            FamiliarInputs.Fit(examples.Select(example => example.Prompt[^1].Content), recipe.Task.Format))
        {
            Grounding = recipe.Task.Unsupported == UnsupportedText.Learn ? null
                : Grounding.Fit(TaskJudge.RowsOf(recipe.Task.Format, whole)),
            Examples =
                [.. learned.TakeLast(MostForDrafts).Select(e => new DraftExample(e.Prompt[^1].Content, e.Answer))],
        };
    }

    /// <summary>Records that differ only in case and blanks are equal.</summary>
    public static string KeyOf(IReadOnlyList<Turn> prompt) =>
        string.Join(' ', prompt.SelectMany(turn => Word.WithMarks(turn.Content)));

    private static bool IsUsable(PromptRow row) => row.Error is null && row.Prompt[^1].Content != "";

    private TaskExample ExampleOf(PromptRow row) => TaskExample.Of(row) with
    {
        Seen = _recipe.Rules.KeepsPeoplesTexts ? Corrections.HashesOf([row]).LastOrDefault() : null,
    };

    private List<TaskExample> WorthLearning(List<TaskExample> given, List<TaskExample> inherited)
    {
        var task = _recipe.Task!;
        var isTooLong = given.ToLookup(example =>
            example.Author == Authorship.Written && example.Answer.Length > task.LongestAnswer);
        if (isTooLong[true].Select(example => example.Place).ToList() is [_, ..] places)
            Report.Note($"too long to be learned ({places.Count} in all), with more than {task.LongestAnswer:N0} "
                + "characters (task.longest_answer)", string.Join(", ", places.Take(PlacesNamed)));
        List<TaskExample> kept = [.. isTooLong[false]];
        // Several wordings of one question rightly have one answer.
        if (!_recipe.Rules.LearnsSharedTextsOnce || task is not { Answers: AnswerKind.Text, From.Count: > 1 })
            return kept;
        var once = SharedTexts.Once(kept, inherited);
        if (kept.Except(once).ToList() is [var first, ..] repeated)
            Report.Note($"it repeats another row's text ({repeated.Count:N0} in all), which counts once", first.Place);
        return once;
    }

    private List<TaskExample> Taught()
    {
        var some = Added is null ? Learned : [.. Added, .. Repeated(Added.Count)];
        var own = TaskJudge.Trimmed(_recipe.Task!, ExampleSets.Distinct(Learned), some);
        own = Added is null ? TaskJudge.WithVariations(Card.Judge, own, this, _recipe.Seed) : own;
        return _recipe.Rules.KeepsPeoplesTexts && _recipe.Continues is not null ? [.. own, .. Stressed(own)] : own;
    }

    // New corrections are learned several times. A later batch gives up to half of its replay to all corrections.
    private IEnumerable<TaskExample> Stressed(List<TaskExample> others)
    {
        var corrected = (Added ?? Learned).FindAll(ExampleSets.IsCorrection);
        var times = Added is null ? others.Count / Math.Max(corrected.Count, FewestStressed) : TimesOfCorrection - 1;
        return Enumerable.Repeat(corrected, times).SelectMany(all => all);
    }

    private IEnumerable<TaskExample> Repeated(int added)
    {
        var earlier = Learned[..^added];
        new CounterRandom(Seeds.Derive(_recipe.Seed, "repeated")).Shuffle(earlier);
        var repeated = _recipe.Stages[0].Spec.IsRollout ? RepeatedInSelfPlay : RepeatedInSft;
        return earlier.Take(Math.Max(repeated, added));
    }
}
