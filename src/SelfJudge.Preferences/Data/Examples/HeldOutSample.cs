using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Preferences.Data;

/// <summary>Draws a sample of a run's held-out pairs.</summary>
public static class HeldOutSample
{
    /// <summary>A seeded sample of at most <paramref name="count"/> pairs, in their original order; all pairs if they fit.</summary>
    public static IReadOnlyList<PreferenceExample> Of(IReadOnlyList<PreferenceExample> pairs, int count, ulong seed) =>
        pairs.Count <= count ? pairs
        : new IndexedList<PreferenceExample>(i => pairs[i], [.. CounterRandom.Permutation(pairs.Count, seed).Take(count).Order()]);
}
