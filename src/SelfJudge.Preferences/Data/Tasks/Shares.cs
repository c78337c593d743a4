namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>The measures by which a sheet is surveyed.</summary>
internal static class Shares
{
    private const int SampleSize = 200;

    /// <summary>The share of some items that pass a test; 0 if there are none.</summary>
    public static double Share<T>(this IEnumerable<T> items, Func<T, bool> passes) =>
        items.Select(item => passes(item) ? 1 : 0).DefaultIfEmpty().Average();

    /// <summary>Enough items to measure a share, from all parts of a list.</summary>
    public static List<T> Sample<T>(this List<T> items) => items.Count <= SampleSize ? items
        : [.. Enumerable.Range(0, SampleSize).Select(n => items[(int)((long)n * items.Count / SampleSize)])];
}
