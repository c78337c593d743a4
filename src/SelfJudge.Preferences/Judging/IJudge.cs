using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Judging;

/// <summary>
/// Compares the completions of one prompt, many pairs at once. <see cref="PairwiseJudge"/> adapts a judge that compares two responses, and
/// <see cref="PointwiseJudge"/> is the base of judges that grade each response separately.
/// </summary>
public interface IJudge
{
    /// <param name="pairs">The pairs of completions to compare, by index.</param>
    /// <param name="cohort">If given, a judge on a device joins the batch of this cohort.</param>
    Task<Judgments> Compare(Candidates candidates, IReadOnlyList<(int First, int Second)> pairs, Cohort? cohort,
        CancellationToken cancellation);
}

/// <summary>What a judge gives besides the winner of a pair.</summary>
[Flags]
public enum JudgeAbilities
{
    None = 0,

    /// <summary>How probable it is that the winner is the better one. Priors and soft labels need it.</summary>
    Probabilities = 1,

    /// <summary>Whether its verdict holds in both orders. The judge alarm needs it.</summary>
    SwapConsistency = 2,

    /// <summary>A score for a single completion, which can serve as a reward.</summary>
    Scores = 4,

    All = Probabilities | SwapConsistency | Scores,
}

/// <summary>A prompt and the texts of its completions.</summary>
public sealed record Candidates(IReadOnlyList<Turn> Prompt, IReadOnlyList<string> Texts)
{
    /// <summary>
    /// The same as token ids. They are given only to a judge that is also the reference model, which then reports their
    /// log-probabilities if it grades.
    /// </summary>
    public SampledIds? Ids { get; init; }
}

/// <summary>A prompt and its completions as the policy sampled them.</summary>
public sealed record SampledIds(int[] Prompt, IReadOnlyList<int[]> Completions);

/// <summary>A judge's results for a list of pairs.</summary>
/// <param name="Pairs">One judgment for each pair that it was asked about.</param>
public sealed record Judgments(IReadOnlyList<PairJudgment> Pairs)
{
    /// <summary>The grades of all candidates, from which every other pair follows; null if the judge only compares.</summary>
    public IReadOnlyList<Grade>? Grades { get; init; }

    /// <summary>The verdicts. An answer that names neither response prefers neither.</summary>
    public IReadOnlyList<Verdict> Verdicts => [.. Pairs.Select(p => p.Verdict ?? Verdict.Unreadable)];

    /// <summary>The judgment of two candidates, for a win rate. If one has no score, there is no verdict.</summary>
    internal PairJudgment OfTwo => Grades?.Any(grade => grade.IsMissing) == true ? new PairJudgment(null, [])
        : Pairs[0] with { GradeOfBoth = Pairs[0].Verdict is { Judgments: [] } ? Grades?[0].Values.Average() : null };

    /// <summary>The judgments that follow from the grades of all candidates.</summary>
    public static Judgments Of(Candidates candidates, IReadOnlyList<Grade> grades, IReadOnlyList<(int First, int Second)> pairs)
    {
        Verdict Decide((int First, int Second) pair) =>
            candidates.Texts[pair.First] == candidates.Texts[pair.Second] ? Verdict.Identical
            : grades[pair.First].Against(grades[pair.Second]);
        return new Judgments([.. pairs.Select(pair => new PairJudgment(Decide(pair)))]) { Grades = grades };
    }
}
