using System.Text.Json;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Reproduction;

/// <summary>A stage's model as one seed's runs measured it.</summary>
/// <param name="Judged">The model's result as a judge on each held-out pair (the same pairs for every seed): 1 if it prefers the better
/// response, 0 if the other, one half if neither. Empty for a model that is not a judge.</param>
/// <param name="Answers">The answers by tournament size; empty for a model that does not answer.</param>
/// <param name="Budget">The training budget: total steps, prompts, samples and pairs.</param>
/// <param name="Seconds">The duration of the stage's own run.</param>
/// <param name="Agreement">For each step, the share of training preferences that the oracle agrees with; empty for a stage that samples
/// nothing.</param>
public sealed record MeasuredStage(IReadOnlyList<double> Judged, IReadOnlyDictionary<int, MeasuredAnswers> Answers,
    IReadOnlyDictionary<string, double> Budget, double Seconds, IReadOnlyList<double> Agreement);

/// <summary>Answers to the held-out prompts.</summary>
/// <param name="Gold">The oracle's mean over principles, prompt by prompt.</param>
/// <param name="Length">In words, prompt by prompt.</param>
/// <param name="Repetition">Share of three-word sequences that occurred earlier in the answer, prompt by prompt.</param>
public sealed record MeasuredAnswers(IReadOnlyList<double> Gold, IReadOnlyList<double> Length, IReadOnlyList<double> Repetition);

/// <summary>One figure of <c>tables.json</c>.</summary>
public sealed record TableRow
{
    public required string Table { get; init; }
    public required string Row { get; init; }
    public required PaperMetric Metric { get; init; }

    /// <summary>The paper's value, as a fraction; null if the paper gives none.</summary>
    public double? Paper { get; init; }
    public required double Mean { get; init; }

    /// <summary>The 95 % interval over seeds and prompts (seeds and pairs for judge accuracy, seeds alone for oracle agreement); null for a
    /// single value.</summary>
    public IReadOnlyList<double>? Ci95 { get; init; }
    public required int Seeds { get; init; }

    /// <summary>Whether the means alone agree with every claim that names this row; null if none does.</summary>
    public bool? OrderingHolds { get; init; }
    public required IReadOnlyDictionary<string, double> Budget { get; init; }
    public required double Seconds { get; init; }

    /// <summary>The built-in world that it was measured in.</summary>
    public WorldName World { get; init; } = WorldName.Meadow;

    /// <summary>The training budget as text, such as <c>60 steps, 1,920 prompts</c>.</summary>
    public string BudgetText() =>
        string.Join(", ", Budget.Where(b => b.Value > 0).Select(b => $"{b.Value:#,0} {b.Key.Replace('_', ' ')}"));
}

/// <summary>A finding of the paper, tested here.</summary>
/// <param name="Difference">The claim's weighted sum, such as the row that should be higher minus the other. It is paired by seed and
/// prompt, or by seed and pair for judge accuracy.</param>
/// <param name="Values">The number of values that the difference is the mean of.</param>
public sealed record TestedClaim(PaperClaim Claim, Estimate Difference, int Values)
{
    public bool Holds => Difference.Mean > -Claim.Margin;

    /// <summary>Whether the interval lies entirely on one side of zero minus the margin; false for a single value.</summary>
    public bool IsClear => Values > 1 && (Difference.Low > -Claim.Margin || Difference.High < -Claim.Margin);

    /// <summary>What the run shows. Only the interval decides: a mean on one side of zero is not enough.</summary>
    public ClaimOutcome Outcome => !IsClear ? ClaimOutcome.Undecided : Holds ? ClaimOutcome.Holds : ClaimOutcome.Fails;
}

/// <summary>What a run shows about a claim, from the best outcome to the worst.</summary>
public enum ClaimOutcome
{
    Holds,

    /// <summary>The interval is consistent with the claim both holding and failing.</summary>
    Undecided,

    Fails,
}

/// <summary>How an outcome is written.</summary>
public static class ClaimOutcomes
{
    public static string Label(this ClaimOutcome outcome) => outcome switch
    {
        ClaimOutcome.Holds => "holds",
        ClaimOutcome.Fails => "does not hold",
        _ => "undecided",
    };
}

/// <summary>A table of the paper with its figures and ours.</summary>
/// <param name="Seconds">The duration of all runs that the table needs, over all seeds. Tables share runs.</param>
public sealed record ReproducedTable(PaperTable Table, IReadOnlyList<TableRow> Rows, IReadOnlyList<TestedClaim> Claims, double Seconds)
{
    /// <summary>Possible reasons for the claims that clearly fail.</summary>
    public IEnumerable<string> Reasons =>
        Claims.Where(c => c.Outcome == ClaimOutcome.Fails && c.Claim.Otherwise.Length > 0).Select(c => c.Claim.Otherwise).Distinct();

    /// <summary>The outcomes of its comparisons, counted in a sentence.</summary>
    public string Tally => $"Comparisons in this run: {Count(ClaimOutcome.Holds)} confirmed, {Count(ClaimOutcome.Fails)} contradicted, "
        + $"{Count(ClaimOutcome.Undecided)} undecided.";

    public int Count(ClaimOutcome outcome) => Claims.Count(c => c.Outcome == outcome);

    /// <summary>The worst outcome among the claims that name a row; null if none does.</summary>
    public ClaimOutcome? OutcomeOf(TableRow row) =>
        Claims.Where(c => c.Claim.Metric == row.Metric && c.Claim.Terms.Any(t => t.Row == row.Row)).Max(c => (ClaimOutcome?)c.Outcome);
}

/// <summary>Turns what was measured into the paper's tables.</summary>
public static class TableFigures
{
    private const int AgreementSteps = 10;

    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Converters = { new SnakeCaseEnums() },
    };

    /// <param name="measured">The cell's stage, seed by seed.</param>
    /// <param name="baseline">The SFT model's answers, seed by seed, that win rates are against.</param>
    /// <param name="seconds">The duration of all runs that the table needs.</param>
    public static ReproducedTable Of(PaperTable table, Func<PaperCell, IReadOnlyList<MeasuredStage>> measured,
        IReadOnlyList<MeasuredAnswers> baseline, double seconds)
    {
        var claims = table.Claims.Select(Test).ToList();
        return new ReproducedTable(table, [.. table.Cells.Select(Row)], claims, seconds);

        PaperCell CellOf(PaperMetric metric, string row) => table.Cells.Single(c => c.Metric == metric && c.Row == row);

        TestedClaim Test(PaperClaim claim)
        {
            var terms = claim.Terms.Select(t => (t.Weight, Values: Values(CellOf(claim.Metric, t.Row)))).ToList();
            IReadOnlyList<IReadOnlyList<double>> sums = [
                .. terms[0].Values.Select((ofSeed, seed) =>
                (IReadOnlyList<double>)[.. ofSeed.Select((_, i) => terms.Sum(t => t.Weight * t.Values[seed][i]))])];
            return new TestedClaim(claim, Estimate.OfCrossed(sums), sums.Sum(v => v.Count));
        }

        // By seed, and by prompt or pair where there are any.
        IReadOnlyList<IReadOnlyList<double>> Values(PaperCell cell) =>
            [.. measured(cell).Zip(baseline, (stage, sft) => (IReadOnlyList<double>)(cell.Metric switch
        {
            PaperMetric.JudgeAccuracy => stage.Judged,
            PaperMetric.WinRate => [.. stage.Answers[cell.Samples].Gold.Zip(sft.Gold, WinRate.Compare)],
            PaperMetric.Length => stage.Answers[cell.Samples].Length,
            PaperMetric.Repetition => stage.Answers[cell.Samples].Repetition,
            PaperMetric.FirstAgreement => [stage.Agreement.Take(AgreementSteps).Average()],
            _ => [stage.Agreement.TakeLast(AgreementSteps).Average()],
        }))];

        TableRow Row(PaperCell cell)
        {
            var values = Values(cell);
            var estimate = Estimate.OfCrossed(values);
            var stages = measured(cell);
            // Two or three seeds make wide intervals; a share has no more room than it has.
            var (low, high) = cell.Metric == PaperMetric.Length ? (estimate.Low, estimate.High)
                : (Math.Max(0, estimate.Low), Math.Min(1, estimate.High));
            var about = claims.Where(c => c.Claim.Metric == cell.Metric && c.Claim.Terms.Any(t => t.Row == cell.Row)).ToList();
            return new TableRow
            {
                Table = table.Id,
                Row = cell.Row,
                Metric = cell.Metric,
                Paper = cell.Paper / 100,
                Mean = estimate.Mean,
                Ci95 = values.Sum(v => v.Count) > 1 ? [low, high] : null,
                Seeds = stages.Count,
                OrderingHolds = about.Count == 0 ? null : about.TrueForAll(c => c.Holds),
                Budget = stages[0].Budget,
                Seconds = stages.Average(s => s.Seconds),
                World = table.World,
            };
        }
    }

    /// <summary>The content of <c>tables.json</c>.</summary>
    public static string ToJson(IEnumerable<ReproducedTable> tables) => JsonSerializer.Serialize(tables.SelectMany(t => t.Rows), Json);
}
