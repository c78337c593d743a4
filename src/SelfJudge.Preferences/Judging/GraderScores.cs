using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Preferences.Judging;

/// <summary>The graders' scores of one prompt's completions. As a judge, it reuses them without calling the graders again.</summary>
/// <param name="scores">The scores from each grader.</param>
public sealed class GraderScores(IReadOnlyList<(string Name, double Weight)> graders, IReadOnlyList<IReadOnlyList<double?>> scores)
    : PointwiseJudge
{
    /// <summary>The name of a metric that is present in every step whose samples were judged by graders.</summary>
    public const string Unscored = "rewards/unscored";

    /// <summary>The share of a step's prompts whose samples all got the same score, or none.</summary>
    internal const string Equal = "rewards/equal";

    /// <summary>Each completion's weighted sum. As in TRL, a missing score adds nothing. Null if no grader gave one.</summary>
    public IReadOnlyList<double?> Totals { get; } = [.. Enumerable.Range(0, scores[0].Count).Select(i =>
        scores.Any(given => given[i] is not null) ? graders.Zip(scores, (term, given) => term.Weight * given[i]).Sum() : null)];

    /// <summary>The totals. A missing one is replaced by the mean of the others, so it cannot eliminate the best completion.</summary>
    public IReadOnlyList<double> Rewards => [.. Totals.Select(total => total ?? Totals.Average() ?? 0)];

    internal bool Differ => Totals.OfType<double>().Distinct().Count() > 1;

    /// <summary>What each grader gave one completion.</summary>
    internal Dictionary<string, double?> Of(int completion) =>
        graders.Zip(scores, (term, given) => (term.Name, given[completion])).ToDictionary();

    /// <summary>Each grader's mean under TRL's name, the mean total, and the share of completions without any score.</summary>
    public IEnumerable<KeyValuePair<string, double>> Figures()
    {
        foreach (var (term, given) in graders.Zip(scores))
            if (given.Average() is { } mean)
                yield return new($"rewards/{term.Name}/mean", mean);
        if (Totals.Average() is { } score)
            yield return new("rewards/score", score);
        yield return new(Unscored, Totals.Average(total => total is null ? 1.0 : 0));
    }

    public override Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<Grade>>(
            [.. Rewards.Zip(Totals, (reward, total) => new Grade([reward]) { IsMissing = total is null })]);
}
