namespace SelfJudge.Preferences.Statistics;

/// <summary>Measures the agreement of two rankings of the same items.</summary>
public static class RankCorrelation
{
    /// <summary>
    /// Kendall's τ-b, from −1 to 1: (C − D) / √((C + D + T₁)(C + D + T₂)), with C concordant pairs, D discordant ones, T₁ tied only in the
    /// first ranking and T₂ only in the second. Null if either ranking ties all items.
    /// </summary>
    public static double? Kendall(IReadOnlyList<double> first, IReadOnlyList<double> second)
    {
        long agreeing = 0, opposed = 0, tiedByFirst = 0, tiedBySecond = 0;
        for (var i = 0; i < first.Count; i++)
            for (var j = 0; j < i; j++)
                switch (WinRate.Compare(first[i], first[j]), WinRate.Compare(second[i], second[j]))
                {
                    case (0.5, 0.5):
                        break;
                    case (0.5, _):
                        tiedByFirst++;
                        break;
                    case (_, 0.5):
                        tiedBySecond++;
                        break;
                    case var (a, b) when a == b:
                        agreeing++;
                        break;
                    default:
                        opposed++;
                        break;
                }
        var told = agreeing + opposed;
        return told + tiedByFirst == 0 || told + tiedBySecond == 0 ? null
            : (agreeing - opposed) / Math.Sqrt((double)(told + tiedByFirst) * (told + tiedBySecond));
    }
}
