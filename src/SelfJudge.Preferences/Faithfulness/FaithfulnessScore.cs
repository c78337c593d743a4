using System.Text.Json.Serialization;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Scores an answer by how faithful it is to its record.</summary>
/// <param name="Habits">The counts of revision 6.</param>
internal sealed record FaithfulnessScore(FaithfulnessRecipe Weights, WritingHabits? Habits) : IJudgeWeights
{
    /// <summary>The counts travel with every request to a judge, so they come from no more examples.</summary>
    public const int MostExamples = 500;

    private const int SubjectsNamed = 4;

    /// <summary>The counts of later revisions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CellHabits? Cells { get; init; }

    /// <summary>False if words cannot tell. Likelihood then decides alone.</summary>
    [JsonIgnore]
    public bool ChecksFacts => Habits is not null || Cells is not null;

    /// <summary>Whether a faulty text can be written again sentence by sentence.</summary>
    [JsonIgnore]
    public bool Rewrites => Cells?.Sentences is not null;

    JudgeForm IJudgeWeights.Form => JudgeForm.Faithfulness;

    /// <param name="format">That of the examples' records; null for the counts of revision 6.</param>
    public static FaithfulnessScore Fit(FaithfulnessRecipe weights, RecordFormat? format,
        IEnumerable<Description> examples)
    {
        var latest = examples.TakeLast(MostExamples).ToList();
        return format is null ? new(weights, WritingHabits.Fit(latest))
            : new(weights, null) { Cells = CellHabits.Fit(format, latest.ConvertAll(example => example.In(format))) };
    }

    /// <summary>
    /// Tests the counts on examples that they were not fitted on. They must prefer a person's text to half of it, and
    /// to the text of another record.
    /// </summary>
    public static bool Suits(IReadOnlyList<Description> examples, RecordFormat? format = null)
    {
        const int Folds = 4, MostTried = 200;
        var costs = new FaithfulnessRecipe();
        var tried = examples.Take(MostTried).ToList();
        var outcomes = (from fold in Enumerable.Range(0, Folds)
                        let judge = Fit(costs, format, tried.Where((_, i) => i % Folds != fold))
                        from example in tried.Index()
                        where example.Index % Folds == fold
                        let own = example.Item.Text
                        let other = tried[(example.Index + tried.Count / 2) % tried.Count].Text
                        select Array.ConvertAll([own, own[..(own.Length / 2)], other],
                            text => judge.FaultsOf(example.Item.Prompt, text, false).Sum(costs.CostOf))).ToList();
        return outcomes.Count(cost => cost[0] < cost[1]) >= 0.5 * outcomes.Count
            && outcomes.Count(cost => cost[0] < cost[2]) >= 0.8 * outcomes.Count;
    }

    /// <summary>The likely ones of some faults in a few words; null if there are none.</summary>
    public static string? Describe(IEnumerable<Fault> faults)
    {
        var likely = faults.Where(fault => fault.IsLikely).ToList();
        // The right value of a wrong cell is always missing, which need not be said.
        var wrong = likely.FindAll(fault => fault.Kind == FaultKind.Contradicted).ConvertAll(fault => fault.Subject);
        var kinds = from fault in likely
                    where fault.Kind != FaultKind.Missing || !wrong.Contains(fault.Subject)
                    orderby fault.Kind
                    group fault by fault.Kind into kind
                    select Describe(kind.Key, string.Join(", ", Named(kind).Take(SubjectsNamed)));
        return string.Join("; ", kinds) is [_, ..] text ? text : null;
    }

    public List<Fault> FaultsOf(string prompt, string answer, bool isCutOff)
    {
        var faults = Cells?.FaultsOf(prompt, answer) ?? Habits?.FaultsOf(new(prompt, answer)) ?? [];
        return isCutOff ? [.. faults, Fault.CutOff] : faults;
    }

    /// <param name="likelihood">The answer's mean log-probability per token.</param>
    public Grade GradeOf(List<Fault> faults, double likelihood) =>
        new([Weights.Likelihood * likelihood - faults.Sum(Weights.CostOf)]) { Remark = Describe(faults) };

    // Such as: height, colour in “is not tall or pink”.
    private static IEnumerable<string> Named(IEnumerable<Fault> faults) =>
        from fault in faults
        group fault.Subject by (fault.Quote, Unquoted: fault.Quote is null ? fault.Subject : null) into alike
        let subjects = string.Join(", ", alike.Distinct())
        select alike.Key.Unquoted ?? $"{subjects}{(subjects == "" ? "" : " in ")}“{alike.Key.Quote}”";

    private static string Describe(FaultKind kind, string subjects) => kind switch
    {
        FaultKind.Missing => $"missing: {subjects}",
        FaultKind.Contradicted => $"wrong: {subjects}",
        FaultKind.Unsupported => $"not in the row: {subjects}",
        FaultKind.Repeated => $"repeated: {subjects}",
        FaultKind.Phrasing => $"unusual wording: {subjects}",
        FaultKind.Replaced => $"corrected in another row: {subjects}",
        FaultKind.Copied => "copies the row",
        _ => "cut off",
    };
}
