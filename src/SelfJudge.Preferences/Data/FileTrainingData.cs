using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>
/// Prompts and pairs from files. One prompt in ten is held out, with all its pairs. The rows are read once into a temporary file
/// (<see cref="SpilledList{T}"/>), so memory holds only a few bytes per row, however long its texts are. The lists read from that file at
/// each access, and are safe to use from any thread.
/// </summary>
public sealed class FileTrainingData : TrainingData
{
    private const int HeldOutEvery = 10;

    private readonly SpilledList<PreferenceExample> _pairs = SpilledRows.Pairs(); // As read; every list of pairs is a view of it.
    private readonly IReadOnlyList<IReadOnlyList<Turn>> _prompts;
    private readonly Dictionary<string, IReadOnlyList<PreferenceExample>> _byPrinciple, _heldOutByPrinciple;
    private readonly ulong _seed;
    private readonly PromptHistory _history;
    private Tuple<long, int[]>? _order; // A reference, so that calls from several threads see a whole one.

    public FileTrainingData(DataRecipe recipe, ulong seed, int revision = Revisions.Latest)
        : this(recipe, seed, revision, withRows: false)
    {
    }

    /// <param name="withRows">Whether each prompt keeps its <see cref="Turn.Row"/>, for graders.</param>
    public FileTrainingData(DataRecipe recipe, ulong seed, int revision, bool withRows)
        : this(recipe, seed, revision, withRows, new PromptHistory())
    {
    }

    /// <param name="history">Its prompts keep their side of the split, and those used least come first.</param>
    internal FileTrainingData(DataRecipe recipe, ulong seed, int revision, bool withRows, PromptHistory history)
    {
        _seed = seed;
        _history = history;
        var rows = new List<(UInt128 Key, string? Principle, double Weight, bool IsAnswer)>();
        var sources = recipe.Pairs is null ? recipe.Sources : [new DataSource { Path = recipe.Pairs }];
        var beside = new DataReport();
        HasOnlyPrompts = sources.All(s => (s.Columns ?? recipe.Columns)?.NamesOnlyPrompts
            ?? PreferenceFiles.HoldsOnlyPrompts(s.Path, revision, recipe.ReadsAsBefore));
        foreach (var source in sources)
            foreach (var pair in HasOnlyPrompts ? Unanswered(source, recipe, revision, withRows)
                : PreferenceFiles.StreamPairs(source.Path, seed, Report, recipe.MaxMalformed, source.Columns ?? recipe.Columns, revision,
                    withRows, recipe.ReadsAsBefore))
            {
                _pairs.Add(pair);
                rows.Add((Key(pair.Prompt), pair.Principle, source.Weight, pair.IsAnswer));
            }
        var heldOut = HeldOut([.. rows.Select(r => r.Key).Distinct().Where(key => !history.Knows(key))], seed);
        heldOut.UnionWith(history.HeldOut);
        var chance = new CounterRandom(Seeds.Derive(seed, "weights"));
        List<int> training = [], withheld = [], answers = [];
        for (var i = 0; i < rows.Count; i++)
            if (heldOut.Contains(rows[i].Key))
                withheld.Add(i);
            else
                training.AddRange(Enumerable.Repeat(i, Copies(rows[i].Weight, chance)));
        foreach (var extra in recipe.ExtraAnswers is null ? []
            : PreferenceFiles.StreamPairs(recipe.ExtraAnswers, seed, beside, recipe.MaxMalformed, null, revision,
                withRows: false, recipe.ReadsAsBefore))
            if (extra.Principle is null && !heldOut.Contains(Key(extra.Prompt)))
            {
                answers.Add(_pairs.Count);
                _pairs.Add(extra);
            }
        IndexedList<IReadOnlyList<Turn>> PromptsAt(IEnumerable<int> places) => PromptsOf([.. places.DistinctBy(i => rows[i].Key)]);
        Dictionary<string, IReadOnlyList<PreferenceExample>> ByPrinciple(IEnumerable<int> places) =>
            places.Where(i => rows[i].Principle is not null).GroupBy(i => rows[i].Principle!)
                .ToDictionary(g => g.Key, IReadOnlyList<PreferenceExample> (g) => At([.. g]));
        List<int> overall = [.. training.Where(i => rows[i].Principle is null)];
        Pairs = At([.. overall.Where(i => !rows[i].IsAnswer)]);
        List<int> answered = HasOnlyPrompts ? [] : overall;
        Answers = answers.Count == 0 && Pairs.Count == answered.Count ? Pairs : At([.. answered, .. answers]);
        _byPrinciple = ByPrinciple(training);
        HeldOutPairs = At([.. withheld.Where(i => rows[i].Principle is null && !rows[i].IsAnswer)]);
        _heldOutByPrinciple = ByPrinciple(withheld);
        HeldOutPrompts = PromptsAt(withheld);
        HeldOutAnswers = At([.. withheld.Where(i => rows[i].IsAnswer && !HasOnlyPrompts)]);
        var prompts = sources.Count == 0 ? Report : new DataReport();
        _prompts = recipe.Prompts is null ? PromptsAt(overall)
            : Training(PreferenceFiles.StreamPrompts(recipe.Prompts, prompts, recipe.MaxMalformed,
                revision, withRows, asBefore: recipe.ReadsAsBefore), heldOut, recipe.Prompts);
        Report.NoteAll(beside);
        Report.NoteAll(prompts);
    }

    /// <summary>The report on the rows of pairs, or on the rows of prompts if there are no pairs.</summary>
    public DataReport Report { get; } = new();

    internal override bool HasOnlyPrompts { get; }

    internal IReadOnlyList<PreferenceExample> HeldOutAnswers { get; }

    public override IReadOnlyList<PreferenceExample> Pairs { get; }
    public override IReadOnlyList<PreferenceExample> Answers { get; }
    public override IReadOnlyList<PreferenceExample> HeldOutPairs { get; }
    public override int? PromptCount => _prompts.Count;
    public override IReadOnlyList<IReadOnlyList<Turn>> HeldOutPrompts { get; }

    public override IReadOnlyCollection<string> Principles => [.. _byPrinciple.Keys.Order(StringComparer.Ordinal)];

    public override IReadOnlyList<PreferenceExample> PairsFor(string? principle) =>
        principle is null ? Pairs : _byPrinciple.GetValueOrDefault(principle, []);

    public override IReadOnlyList<PreferenceExample> HeldOutPairsFor(string principle) =>
        _heldOutByPrinciple.GetValueOrDefault(principle, []);

    /// <summary>Yields every prompt once per epoch, reshuffled for each epoch.</summary>
    public override IReadOnlyList<Turn> Prompt(long n)
    {
        var (epoch, place) = Math.DivRem(n, _prompts.Count);
        var order = _order;
        if (order?.Item1 != epoch)
            _order = order = Tuple.Create(epoch, OrderOf(epoch));
        return _prompts[order.Item2[(int)place]];
    }

    internal override PromptHistory Split()
    {
        HashSet<UInt128> heldOut = [.. HeldOutPrompts.Select(Key)];
        var training = _pairs.Select(pair => pair.Prompt).Concat(_prompts).Select(Key).Except(heldOut);
        return new() { HeldOut = heldOut, Uses = training.ToDictionary(key => key, _ => 0) };
    }

    private int[] OrderOf(long epoch)
    {
        var shuffled = CounterRandom.Permutation(_prompts.Count, Seeds.Derive(_seed, epoch));
        return _history.Uses.Count == 0 ? shuffled
            : [.. shuffled.OrderBy(i => _history.Uses.GetValueOrDefault(Key(_prompts[i])))];
    }

    // Prompts that are named where pairs would be are held out and weighted as pairs are.
    private IEnumerable<PreferenceExample> Unanswered(DataSource source, DataRecipe recipe, int revision, bool withRows) =>
        PreferenceFiles.StreamPrompts(source.Path, Report, recipe.MaxMalformed, revision, withRows,
                source.Columns ?? recipe.Columns, recipe.ReadsAsBefore)
            .Select(prompt => new PreferenceExample(prompt, "", "") { IsAnswer = true });

    // Separate methods, so that the lambdas do not capture the constructor's locals.
    private IndexedList<PreferenceExample> At(int[] places) => new(i => _pairs[i], places);

    private IndexedList<IReadOnlyList<Turn>> PromptsOf(int[] places) => new(i => _pairs[i].Prompt, places);

    private static HashSet<UInt128> HeldOut(List<UInt128> keys, ulong seed) =>
        [.. CounterRandom.Permutation(keys.Count, Seeds.Derive(seed, "split")).Where((_, i) => i % HeldOutEvery == 0).Select(i => keys[i])];

    // A file of prompts may hold some of those that the pairs' data holds out.
    private static SpilledList<IReadOnlyList<Turn>> Training(IEnumerable<IReadOnlyList<Turn>> prompts, HashSet<UInt128> heldOut,
        string file)
    {
        var kept = SpilledRows.Prompts(prompts.Where(p => !heldOut.Contains(Key(p))));
        return kept.Count > 0 ? kept
            : throw new DataException(
            $"{file}: all its prompts are held out for evaluation; give it other prompts, or leave data.prompts out");
    }

    private static int Copies(double weight, CounterRandom chance) => (int)weight + (weight % 1 > 0 && chance.Chance(weight % 1) ? 1 : 0);

    private static UInt128 Key(IReadOnlyList<Turn> prompt) => PromptHistory.KeyOf(prompt);
}
