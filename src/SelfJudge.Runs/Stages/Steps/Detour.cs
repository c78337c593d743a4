using System.Numerics.Tensors;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Runs.Stages.Steps;

/// <summary>
/// Follows a greedy answer to one place, draws any other token there, and is greedy again. The result is what the
/// model would answer if it changed that one decision.
/// </summary>
/// <param name="path">The greedy tokens to follow, and last the one to avoid.</param>
internal sealed class Detour(int[] path, SamplingOptions options) : ITokenChooser
{
    private int _drawn;

    /// <summary>
    /// Different places, as far as there are enough. The last is one, because answers often end too soon.
    /// </summary>
    /// <param name="logProbs">Those of the greedy tokens. A place is likelier if the model was unsure there.</param>
    public static int[] Places(float[] logProbs, int count, CounterRandom random)
    {
        // Weighted sampling without replacement (Efraimidis and Spirakis). The root keeps firm habits open to change.
        var others = from token in logProbs.SkipLast(1).Index()
                     let weight = Math.Sqrt(Math.Max(1e-6, 1 - Math.Exp(token.Item)))
                     orderby Math.Log(random.Uniform()) / weight descending
                     select token.Index;
        var places = others.ToList();
        places.Insert(Math.Min(1, places.Count), logProbs.Length - 1);
        return [.. Enumerable.Range(0, count).Select(i => places[i % places.Count])];
    }

    public int? Choose(ReadOnlySpan<float> logits, double uniform)
    {
        if (++_drawn != path.Length)
            return _drawn < path.Length ? path[_drawn - 1] : TensorPrimitives.IndexOfMax(logits);
        var others = logits.ToArray();
        others[path[^1]] = float.NegativeInfinity;
        return new TokenSampler().Draw(others, options, uniform).Token;
    }
}
