namespace SelfJudge.Preferences.Judging;

/// <summary>Diagnostics of a judge, computed from a set of its verdicts.</summary>
/// <param name="Judged">Pairs that were judged; identical pairs are not.</param>
/// <param name="SwapConsistency">Share of judgments whose two orders agree; one half is chance.</param>
/// <param name="PositionBias">Mean of p_A / (p_A + p_B) over both orders, minus one half. Positive favours the first position.</param>
/// <param name="TieRate">Share of verdicts without a winner.</param>
/// <param name="JudgeMass">Mean of p_A + p_B; far below 1, the model does not know that it is asked for a judge token.</param>
public sealed record JudgeHealth(int Judged, double SwapConsistency, double PositionBias, double TieRate, double JudgeMass)
{
    public static JudgeHealth Of(IEnumerable<Verdict> verdicts)
    {
        // In one pass that keeps nothing: verdicts may come from a file that is larger than memory.
        var (judged, judgments, ties, agreeing, shareOfA, mass) = (0, 0.0, 0.0, 0.0, 0.0, 0.0);
        foreach (var verdict in verdicts.Where(v => v.Judgments.Count > 0))
        {
            judged++;
            ties += verdict.Winner == 0 ? 1 : 0;
            foreach (var judgment in verdict.Judgments)
            {
                judgments++;
                agreeing += judgment.OrdersAgree ? 1 : 0;
                shareOfA += (ShareOfA(judgment.Forward) + ShareOfA(judgment.Swapped)) / 2;
                mass += judgment.JudgeMass;
            }
        }
        return new JudgeHealth(judged, agreeing / judgments, shareOfA / judgments - 0.5, ties / judged, mass / judgments);
    }

    private static double ShareOfA(JudgeProbabilities p) => p.A + p.B > 0 ? p.A / (p.A + p.B) : 0.5;
}
