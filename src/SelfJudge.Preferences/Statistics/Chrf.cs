using System.Text;

namespace SelfJudge.Preferences.Statistics;

/// <summary>chrF (Popović 2015), as sacreBLEU computes it for a sentence with its default settings.</summary>
internal static class Chrf
{
    private const int LongestRun = 6;
    private const double RecallWeight = 4; // β²

    /// <summary>From 0, for no character in common, to 1.</summary>
    public static double Of(string answer, string reference)
    {
        var orders = (from length in Enumerable.Range(1, LongestRun)
                      let given = Runs(answer, length)
                      let wanted = Runs(reference, length)
                      where given.Count > 0 && wanted.Count > 0
                      let shared = (double)given.Sum(run => Math.Min(run.Value, wanted.GetValueOrDefault(run.Key)))
                      select (Precision: shared / given.Values.Sum(), Recall: shared / wanted.Values.Sum()))
            .DefaultIfEmpty().ToList();
        var precision = orders.Average(order => order.Precision);
        var recall = orders.Average(order => order.Recall);
        return precision == 0 ? 0 : (1 + RecallWeight) * precision * recall / (RecallWeight * precision + recall);
    }

    private static Dictionary<string, int> Runs(string text, int length)
    {
        string[] characters = [.. text.EnumerateRunes().Where(c => !Rune.IsWhiteSpace(c)).Select(c => $"{c}")];
        return characters.Skip(length - 1).Select((_, start) => string.Join("", characters, start, length))
            .CountBy(run => run).ToDictionary();
    }
}
