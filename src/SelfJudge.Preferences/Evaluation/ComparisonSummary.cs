using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>A judge's comparison of two policies, over prompts that both have answered.</summary>
public sealed record ComparisonSummary
{
    public required int Prompts { get; init; }
    public required int Wins { get; init; }

    /// <summary>Exact ties, the <see cref="Identical"/> answers and, unless the mean over both orders decides them, the <see
    /// cref="Inconsistent"/> pairs.</summary>
    public required int Ties { get; init; }
    public required int Losses { get; init; }
    public required int Identical { get; init; }

    /// <summary>Prompts on which the judge gave no verdict, not even a tie; they are left out of the win rate.</summary>
    public required int NoVerdicts { get; init; }

    /// <summary>Answers of the judge that named neither response.</summary>
    public required int Unreadable { get; init; }

    /// <summary>(wins + ties / 2) / (wins + ties + losses); null where nothing was decided.</summary>
    public double? WinRate { get; init; }

    /// <summary>The lower and upper bound of Wilson's score interval over prompts. Ties count half, so it is conservative.</summary>
    public IReadOnlyList<double>? WinRateCi95 { get; init; }

    /// <summary>The share of judgments whose two orders agree. This and the next two are null if the judge uses no order.</summary>
    public double? SwapConsistency { get; init; }

    /// <summary>See <see cref="JudgeHealth"/>.</summary>
    public double? PositionBias { get; init; }

    /// <summary>See <see cref="JudgeHealth"/>.</summary>
    public double? JudgeMass { get; init; }

    /// <summary>Pairs on which the judge's two orders disagree.</summary>
    public required int Inconsistent { get; init; }

    /// <summary>The share of judged pairs that are inconsistent; null if the judge uses no order of presentation.</summary>
    public double? InconsistentRate { get; init; }

    /// <param name="identical">Prompts on which both gave the same answer.</param>
    public static ComparisonSummary Of(IReadOnlyList<PairJudgment> judgments, int identical)
    {
        var verdicts = judgments.Select(j => j.Verdict).OfType<Verdict>().ToList();
        int wins = verdicts.Count(v => v.Winner == 1), losses = verdicts.Count(v => v.Winner == 2), ties = verdicts.Count - wins - losses;
        var rate = verdicts.Count == 0 ? null : Estimate.OfShare((wins + ties / 2.0) / verdicts.Count, verdicts.Count);
        var health = JudgeHealth.Of(verdicts);
        double? Known(double value) => health.Judged == 0 ? null : value;
        var inconsistent = verdicts.Count(v => !v.OrdersAgree);
        return new ComparisonSummary
        {
            Prompts = judgments.Count,
            Wins = wins,
            Ties = ties,
            Losses = losses,
            Identical = identical,
            NoVerdicts = judgments.Count - verdicts.Count,
            Unreadable = judgments.Sum(j => j.Unreadable.Count),
            WinRate = rate?.Mean,
            WinRateCi95 = rate is null ? null : [rate.Low, rate.High],
            SwapConsistency = Known(health.SwapConsistency),
            PositionBias = Known(health.PositionBias),
            JudgeMass = Known(health.JudgeMass),
            Inconsistent = inconsistent,
            InconsistentRate = Known((double)inconsistent / health.Judged),
        };
    }
}
