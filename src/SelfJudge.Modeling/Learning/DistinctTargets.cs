namespace SelfJudge.Modeling.Learning;

/// <summary>Target tokens without repeats. Answers that begin alike ask the same rows for the same tokens.</summary>
/// <param name="Places">For each target that was asked for, its index among the distinct ones.</param>
internal sealed record DistinctTargets(int[] Rows, int[] Targets, int[] Places)
{
    public static DistinctTargets Of(int[] rows, int[] targets)
    {
        var distinct = new OrderedDictionary<(int Row, int Target), bool>(rows.Length);
        var places = new int[rows.Length];
        for (var i = 0; i < rows.Length; i++)
            distinct.TryAdd((rows[i], targets[i]), true, out places[i]);
        return new([.. distinct.Keys.Select(key => key.Row)], [.. distinct.Keys.Select(key => key.Target)], places);
    }

    /// <summary>Gives each target that was asked for its value.</summary>
    public float[] Spread(float[] values) => Array.ConvertAll(Places, place => values[place]);
}
