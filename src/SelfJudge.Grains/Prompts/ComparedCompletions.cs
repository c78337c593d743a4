using SelfJudge.Abstractions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Grains.Prompts;

/// <summary>The result of comparing a prompt's completions: preferences or rewards.</summary>
/// <param name="Identical">Comparisons of identical completions, which make no preference.</param>
/// <param name="Verdicts">The verdicts of all judged pairs.</param>
/// <param name="Inconsistent">Comparisons that make no preference because their orders disagree.</param>
internal sealed record ComparedCompletions(Bracket Bracket, IReadOnlyList<Triplet> Triplets, int Identical, IReadOnlyList<Verdict> Verdicts,
    IReadOnlyList<RewardedCompletion> Rewarded, int Inconsistent = 0)
{
    /// <summary>What each completion's likelihood added to the judge's log-odds of it, in nats; null where the judge decided
    /// alone.</summary>
    public IReadOnlyList<double>? Priors { get; init; }

    /// <summary>What graders said; null if the judge is of another kind.</summary>
    public GraderScores? Scores { get; init; }

    /// <summary>What a step logs of the scores.</summary>
    public Dictionary<string, double> Figures { get; init; } = [];

    /// <summary>As <see cref="TripletBatch.Scored"/>.</summary>
    public List<ScoredCompletion>? Scored { get; init; }

    /// <summary>Adds the scores of graders. Nothing is learned from a completion that none of them scored.</summary>
    public ComparedCompletions With(GraderScores scores, SampleResponse sampled)
    {
        var unscored = sampled.Completions.Where((_, i) => scores.Totals[i] is null).ToHashSet<object>(ReferenceEqualityComparer.Instance);
        return this with
        {
            Scores = scores,
            Triplets = [.. Triplets.Where(triplet => !unscored.Contains(triplet.Chosen) && !unscored.Contains(triplet.Rejected))],
            Rewarded = [.. Rewarded.Where(rewarded => !unscored.Contains(rewarded.Completion))],
        };
    }

    /// <summary>Turns the matches that a pattern selects from a played bracket into preferences.</summary>
    /// <param name="requireAgreement">Keeps only the matches on which both orders agree.</param>
    public static ComparedCompletions Of(Bracket bracket, TripletPattern pattern, bool requireAgreement, SampleResponse sampled,
        string prompt)
    {
        List<Match> played = [.. bracket.Matches, .. bracket.Further];
        var (preferences, inconsistent) = TripletSelection.From(bracket, pattern, requireAgreement);
        var triplets = preferences.Select(p =>
        {
            var verdict = played[p.Match].Verdict;
            var firstWon = verdict.Winner == 1;
            return new Triplet
            {
                Match = p.Match,
                PromptIds = sampled.PromptIds,
                Chosen = sampled.Completions[p.Chosen],
                Rejected = sampled.Completions[p.Rejected],
                ChosenScore = firstWon ? verdict.ScoreFirst : verdict.ScoreSecond,
                RejectedScore = firstWon ? verdict.ScoreSecond : verdict.ScoreFirst,
                OrdersAgree = verdict.OrdersAgree,
                Prompt = prompt,
                Prior = firstWon ? verdict.Prior : -verdict.Prior,
                ReferenceChosen = firstWon ? verdict.LogProbFirst : verdict.LogProbSecond,
                ReferenceRejected = firstWon ? verdict.LogProbSecond : verdict.LogProbFirst,
            };
        }).ToList();
        var judged = Judged(played.Select(m => m.Verdict));
        return new ComparedCompletions(bracket, triplets,
            played.Count(m => sampled.Completions[m.First].Text == sampled.Completions[m.Second].Text),
            judged, [], inconsistent);
    }

    /// <summary>The preference of statistical rejection sampling; none where the two are identical.</summary>
    /// <param name="requireAgreement">Keeps the preference only if both orders agree.</param>
    public static ComparedCompletions Of(RejectionSelection selection, bool requireAgreement, SampleResponse sampled, string prompt)
    {
        Completion accepted = sampled.Completions[selection.Accepted], rejected = sampled.Completions[selection.Rejected];
        var isIdentical = accepted.Text == rejected.Text;
        var isDropped = !isIdentical && requireAgreement && !selection.OrdersAgree;
        return new ComparedCompletions(Unplayed(sampled), isIdentical || isDropped || !selection.IsPreference ? [] :
            [new Triplet
            {
                Match = 0,
                PromptIds = sampled.PromptIds,
                Chosen = accepted,
                Rejected = rejected,
                ChosenScore = selection.Scores[selection.Accepted],
                RejectedScore = selection.Scores[selection.Rejected],
                OrdersAgree = selection.OrdersAgree,
                Prompt = prompt,
            }],
            isIdentical ? 1 : 0, Judged(selection.Verdicts), [], isDropped ? 1 : 0);
    }

    /// <summary>Rewards by comparison: each completion's share of wins.</summary>
    /// <param name="requireAgreement">A match whose orders disagree is a tie.</param>
    public static ComparedCompletions Of(IReadOnlyList<(Pairing Pair, Verdict Verdict)> matches, bool requireAgreement,
        SampleResponse sampled, string prompt)
    {
        var counted = requireAgreement ? InconsistentPairs.Tie : InconsistentPairs.Mean;
        var shares = WinShares.Of(sampled.Completions.Count, matches.Select(m => (m.Pair, m.Verdict.Under(counted))));
        return Of(shares, [.. matches.Select(m => m.Verdict)], sampled, prompt) with
        {
            Identical = matches.Count(m => sampled.Completions[m.Pair.First].Text == sampled.Completions[m.Pair.Second].Text),
            Inconsistent = requireAgreement ? matches.Count(m => !m.Verdict.OrdersAgree) : 0,
        };
    }

    /// <summary>Rewards, one for each completion.</summary>
    public static ComparedCompletions Of(IReadOnlyList<double> rewards, IReadOnlyList<Verdict> verdicts, SampleResponse sampled,
        string prompt) =>
        new(Unplayed(sampled), [], 0, Judged(verdicts),
            [.. sampled.Completions.Zip(rewards, (c, r) => new RewardedCompletion(sampled.PromptIds, c, r, prompt))]);

    private static List<Verdict> Judged(IEnumerable<Verdict> verdicts) => [.. verdicts.Where(v => v.Judgments.Count > 0)];

    private static Bracket Unplayed(SampleResponse sampled) => Bracket.Of(sampled.Completions.Count, 0);
}
