using SelfJudge.Abstractions;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Stages;

/// <summary>Metrics of a step's samples and verdicts, under the names that dashboards use.</summary>
public static class RolloutFigures
{
    /// <summary>
    /// The share of triplets in which the built-in world's oracle also prefers the chosen response. Pairs that the oracle scores equally do
    /// not count.
    /// </summary>
    public const string OracleAgreement = "judge/oracle_agreement";

    /// <summary>The share of the prompts with different samples on which an endpoint gave no verdict.</summary>
    internal const string Unjudged = "judge/no_verdict_ratio";

    internal static IEnumerable<KeyValuePair<string, double>> OfEndpoint(IEnumerable<TripletBatch> batches)
    {
        var asked = batches.Where(b => Math.Round(b.Figures[DriftWatch.Variety] * b.Completions.Count) > 1).ToList();
        return asked.Count == 0 ? [] : [new(Unjudged, asked.Average(b => b.Verdicts.Count == 0 ? 1.0 : 0))];
    }

    internal static IEnumerable<KeyValuePair<string, double>> Of(IReadOnlyList<TripletBatch> batches, IReadOnlyList<Triplet> trained,
        long policyVersion)
    {
        if (batches.Count == 0)
            return [];
        var completions = batches.Select(b => b.Completions).ToList();
        double samples = completions.Sum(c => c.Count), tokens = completions.Sum(c => c.Tokens), stopped = completions.Sum(c => c.Stopped);
        var matches = batches.Sum(b => b.Verdicts.Count + b.Identical);
        var rewards = batches.SelectMany(b => b.Rewarded.Select(r => r.Reward)).ToList();
        // A reward model gives no verdicts.
        var figures = new Dictionary<string, double>(rewards.Count > 0 && matches == 0 ? []
            : JudgeMetrics.Health(batches.SelectMany(b => b.Verdicts)))
        {
            ["completions/mean_length"] = tokens / samples,
            ["completions/min_length"] = completions.Min(c => c.Shortest),
            ["completions/max_length"] = completions.Max(c => c.Longest),
            ["completions/clipped_ratio"] = 1 - stopped / samples,
            ["completions/identical_ratio"] = matches == 0 ? 0 : (double)batches.Sum(b => b.Identical) / matches,
            ["val/contain_eos_token"] = stopped / samples,
            ["objective/entropy"] = completions.Sum(c => c.NegativeLogProbSum) / tokens,
            ["policy/staleness"] = trained.Count == 0 ? 0
                : trained.Max(t => policyVersion - Math.Min(t.Chosen.PolicyVersion, t.Rejected.PolicyVersion)),
        };
        if (rewards.Count > 0)
            figures["rewards/mean"] = rewards.Average();
        if (batches[0].Openings is not null)
            figures[DriftWatch.Alike] = Degeneration.Alike([.. batches.Select(b => b.Openings!)]);
        // Each mean covers only the prompts that have the figure.
        foreach (var figure in batches.SelectMany(b => b.Figures).GroupBy(f => f.Key))
            figures[figure.Key] = figure.Average(f => f.Value);
        return figures;
    }

    /// <summary>
    /// Measures the judge on the policy's own samples, which held-out pairs cannot do. The figure is only logged, and training never uses
    /// it.
    /// </summary>
    /// <param name="trained">The trained triplets. Only those on prompts of the built-in world count.</param>
    internal static IEnumerable<KeyValuePair<string, double>> AsTheOracleSees(IReadOnlyList<Triplet> trained)
    {
        var outcomes = new List<double>(trained.Count);
        foreach (var triplet in trained)
            if (WorldGateway.ScorerOf(triplet.Prompt) is { } score)
                outcomes.Add(WinRate.Compare(score(triplet.Chosen.Text), score(triplet.Rejected.Text)));
        var told = outcomes.Where(o => o != 0.5).ToList();
        return told.Count == 0 ? [] : [new(OracleAgreement, told.Average())];
    }
}
