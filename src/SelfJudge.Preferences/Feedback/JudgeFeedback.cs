using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Feedback;

/// <summary>The ways in which a judge's verdicts become feedback on the completions of one prompt.</summary>
public static class JudgeFeedback
{
    /// <summary>Plays a knock-out tournament, then judges any extra pairs that the triplet pattern needs.</summary>
    /// <param name="playing">Called with the bracket before each round.</param>
    public static async Task<Bracket> Tournament(Matches matches, ulong seed, TripletPattern pattern, int revision,
        Action<Bracket>? playing, CancellationToken cancellation)
    {
        var bracket = Bracket.Of(matches.Texts.Count, seed);
        while (!bracket.IsDecided)
            bracket = bracket.Play(await Play(bracket.NextRound), revision);
        if (TripletSelection.MostUnjudged(pattern, matches.Texts.Count) == 0)
            return bracket;
        var further = TripletSelection.Unjudged(bracket, pattern);
        return further.Count > 0 || matches.IsInCohort ? bracket.PlayFurther(further, await Play(further)) : bracket;

        Task<IReadOnlyList<Verdict>> Play(IReadOnlyList<Pairing> pairs)
        {
            playing?.Invoke(bracket);
            return matches.Play(pairs, $"round-{bracket.Round}", cancellation);
        }
    }

    /// <summary>GRPO: judges all pairs of a strategy whose pairs are known beforehand, in one request.</summary>
    public static async Task<IReadOnlyList<(Pairing Pair, Verdict Verdict)>> Group(Matches matches, ComparisonStrategy strategy,
        CancellationToken cancellation)
    {
        var pairs = WinShares.Pairings(strategy, matches.Texts.Count);
        return [.. pairs.Zip(await matches.Play(pairs, null, cancellation))];
    }

    /// <summary>RSO: compares all completions with one that is drawn at random, and accepts one of them.</summary>
    public static async Task<RejectionSelection> RejectionSampling(Matches matches, double beta, ulong seed, int revision,
        CancellationToken cancellation)
    {
        var baseline = RejectionSelection.Baseline(matches.Texts.Count, seed);
        List<Pairing> pairs = [.. Enumerable.Range(0, matches.Texts.Count).Where(i => i != baseline).Select(i => new Pairing(i, baseline))];
        return RejectionSelection.Of(matches.Texts, baseline, await matches.Play(pairs, null, cancellation), beta, seed, revision);
    }

    /// <summary>
    /// Table 3: rewards each completion by the likelihood that the judge prefers it to a blank response. With priors, the reward is the
    /// log-odds of that plus the completion's prior.
    /// </summary>
    public static async Task<(IReadOnlyList<double> Rewards, IReadOnlyList<Verdict> Verdicts)> AgainstBlank(IJudge judge,
        Candidates candidates, IReadOnlyList<double>? priors, Cohort? cohort, CancellationToken cancellation)
    {
        var blank = candidates.Texts.Count;
        var verdicts = (await judge.Compare(new Candidates(candidates.Prompt, [.. candidates.Texts, ""]),
            [.. Enumerable.Range(0, blank).Select(i => (i, blank))], cohort, cancellation)).Verdicts;
        return ([.. priors is null ? verdicts.Select(v => v.ScoreFirst) : verdicts.Zip(priors, (v, prior) => v.LogOdds + prior)], verdicts);
    }
}
