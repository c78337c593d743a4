using SelfJudge.Abstractions;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Stages;

/// <summary>Computes figures on policy and judge from one prompt's samples and matches. A step logs the means over its prompts.</summary>
public static class PromptFigures
{
    /// <param name="bracket">An unplayed bracket if the samples were compared in another way.</param>
    public static IReadOnlyDictionary<string, double> Of(string prompt, IReadOnlyList<Completion> completions, Bracket bracket) =>
        Of(prompt, completions, bracket, null);

    /// <param name="rules">Those of the probe that judges. What it does not punish must not count as drift.</param>
    internal static IReadOnlyDictionary<string, double> Of(string prompt, IReadOnlyList<Completion> completions,
        Bracket bracket, ProbeRules? rules)
    {
        var figures = new Dictionary<string, double>
        {
            ["completions/repetition"] = completions.Average(c => Repetition.Of(c.Text)),
            [DriftWatch.Echoes] = completions.Average(c => Degeneration.Echoes(prompt, c.Text) ? 1.0 : 0),
            [DriftWatch.Loops] = completions.Average(c => Degeneration.Loops(c.Text) ? 1.0 : 0),
            [DriftWatch.Variety] = (double)completions.DistinctBy(c => c.Text).Count() / completions.Count,
        };
        if (rules is not null)
        {
            var flaws = completions.Select(c => rules.Punished(ProbeRules.FlawsOf(prompt, c.Text))).ToList();
            figures[DriftWatch.Echoes] = flaws.Average(own => (own & (Flaws.Echo | Flaws.NearEcho)) != 0 ? 1.0 : 0);
            figures[DriftWatch.Loops] = flaws.Average(own => own.HasFlag(Flaws.Loop) ? 1.0 : 0);
        }
        var judged = bracket.Matches.Concat(bracket.Further).Where(m => m.Verdict.Judgments.Count > 0).ToList();
        // How often the judge prefers the sample that the policy finds less likely, by the mean over its tokens.
        if (judged.Count > 0)
            figures["judge/likelihood_disagreement"] = judged.Average(m => m.Verdict.ScoreFirst.CompareTo(m.Verdict.ScoreSecond)
                == LogProb(completions[m.First]).CompareTo(LogProb(completions[m.Second])) ? 0.0 : 1.0);
        foreach (var (name, value) in AsTheOracleSees(prompt, completions, bracket))
            figures[name] = value;
        return figures;
    }

    // These figures are only logged. Training never uses them.
    private static IEnumerable<(string Name, double Value)> AsTheOracleSees(string prompt, IReadOnlyList<Completion> completions,
        Bracket bracket)
    {
        if (WorldGateway.ScorerOf(prompt) is not { } score)
            yield break;
        List<double> gold = [.. completions.Select(c => score(c.Text))];
        yield return ("completions/gold_mean", gold.Average());
        if (bracket is not { IsDecided: true, Matches.Count: > 0 })
            yield break;
        var quality = SelectionQuality.Of(bracket, gold);
        if (quality.Recovery is { } recovery)
            yield return ("judge/recovery", recovery);
        if (quality.RankCorrelation is { } correlation)
            yield return ("judge/rank_correlation", correlation);
    }

    private static double LogProb(Completion completion) => completion.LogProbs.Sum(p => (double)p) / Math.Max(1, completion.Ids.Length);
}
