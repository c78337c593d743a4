namespace SelfJudge.Preferences.Judging;

/// <summary>A pointwise judge's score of one completion.</summary>
/// <param name="Values">One value for each template or criterion, in nats. For a model it is the log-odds of Yes against No.</param>
public sealed record Grade(IReadOnlyList<double> Values)
{
    // A wider gap would round the loser's probability to 0, which has no logarithm.
    private const double WidestGap = 500;

    /// <summary>The principle of each value; empty if none names one.</summary>
    public IReadOnlyList<string?> Principles { get; init; } = [];

    /// <summary>The completion's log-probability under the judge's model, if it was asked for.</summary>
    public double? LogProb { get; init; }

    /// <summary>How well the completion fits its prompt, if a probe read it.</summary>
    internal double? Relevance { get; init; }

    /// <summary>What speaks against the completion, if its judge can tell.</summary>
    internal string? Remark { get; init; }

    /// <summary>Whether no grader scored the completion, so that its value only stands in for a score.</summary>
    public bool IsMissing { get; init; }

    /// <summary>
    /// The verdict of a match: each value wins with the probability σ(own − other), and several values vote. No order of presentation
    /// exists, so both orders of the verdict say the same.
    /// </summary>
    /// <exception cref="ArgumentException">The two do not have the same number of values, or one is not a number.</exception>
    public Verdict Against(Grade other)
    {
        if (Values.Count != other.Values.Count || !Values.Concat(other.Values).All(double.IsFinite))
            throw new ArgumentException("a judge must give every completion the same number of finite grades, but gave "
                + $"[{string.Join(", ", Values)}] and [{string.Join(", ", other.Values)}]");
        var verdict = Verdict.Of([.. Values
            .Select((own, i) => Judgment(Principles.ElementAtOrDefault(i), own, other.Values[i]))
            .Select(judgment => judgment with { RemarkFirst = Remark, RemarkSecond = other.Remark })]);
        return verdict with { LogProbFirst = LogProb, LogProbSecond = other.LogProb };
    }

    private static TemplateJudgment Judgment(string? principle, double first, double second)
    {
        var gap = Math.Clamp(first - second, -WidestGap, WidestGap);
        var wins = 1 / (1 + Math.Exp(-gap));
        var loses = 1 / (1 + Math.Exp(gap));
        return new TemplateJudgment(principle, new(wins, loses), new(loses, wins)) { GradeFirst = first, GradeSecond = second };
    }
}
