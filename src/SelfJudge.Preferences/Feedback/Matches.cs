using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Feedback;

/// <summary>
/// Decides matches among the completions of one prompt. A judge that grades is asked once, however many rounds follow.
/// </summary>
/// <param name="priors">Each completion's likelihood prior, added to its log-odds, in nats; null if the judge decides alone.</param>
public sealed class Matches(IJudge judge, Candidates candidates, IReadOnlyList<double>? priors, Cohort? cohort)
{
    // Short of 1, so that the log-odds are a number.
    private const double Sure = 0.999;

    private IReadOnlyList<Grade>? _grades;

    public IReadOnlyList<string> Texts => candidates.Texts;

    /// <summary>The completions that never finished thinking. They lose to any finished one, regardless of the judge.</summary>
    public IReadOnlyList<int> Unanswered { get; init; } = [];

    /// <summary>The indices of the completions that never finished thinking, given each one's text after its thoughts.</summary>
    public static int[] UnansweredOf(IEnumerable<string?> answers) => [.. answers.Index().Where(a => a.Item is "").Select(a => a.Index)];

    /// <summary>Whether every round must be requested, even one without pairs, because a cohort waits for all its members.</summary>
    public bool IsInCohort => cohort is not null;

    /// <param name="round">Names the device batch that the prompts of a cohort form for these matches; null if there is only one.</param>
    public async Task<IReadOnlyList<Verdict>> Play(IReadOnlyList<Pairing> pairs, string? round, CancellationToken cancellation)
    {
        List<(int, int)> asked = [.. pairs.Select(p => (p.First, p.Second))];
        var judgments = _grades is not null ? Judgments.Of(candidates, _grades, asked)
            : await judge.Compare(candidates, asked, round is null ? cohort : cohort?.For(round), cancellation);
        _grades = judgments.Grades;
        return [.. judgments.Verdicts.Zip(pairs, Decide)];
    }

    private Verdict Decide(Verdict judged, Pairing pair) => (Unanswered.Contains(pair.First), Unanswered.Contains(pair.Second)) switch
    {
        (true, true) => Verdict.Identical,
        (false, true) => new Verdict(1, 1, 0, Sure, 1 - Sure, []),
        (true, false) => new Verdict(2, 0, 1, 1 - Sure, Sure, []),
        _ => priors is null ? judged : judged.With(priors[pair.First] - priors[pair.Second]),
    };
}
