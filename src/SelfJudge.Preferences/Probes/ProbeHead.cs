using System.Runtime.Intrinsics;

namespace SelfJudge.Preferences.Probes;

/// <summary>Where in an answer a hidden state is taken.</summary>
internal enum Pooling { Mean, Last, Question }

/// <summary>The hidden state after so many layers, scaled to length 1 at each token, and pooled.</summary>
internal readonly record struct Feature(int Layer, Pooling Pooling)
{
    private static readonly double[] Depths = [0.2, 0.33, 0.47, 0.6, 0.73];

    /// <summary>What a probe on a model of so many layers chooses from. Low layers have not taken in the question.</summary>
    public static Feature[] All(int layers) =>
    [
        .. Depths.Select(share => Math.Max(1, (int)Math.Round(share * layers))).Distinct()
            .SelectMany(layer => Enum.GetValues<Pooling>().Select(pooling => new Feature(layer, pooling)))
            .Where(feature => feature.Pooling != Pooling.Question || feature.Layer > 0.4 * layers),
    ];
}

/// <summary>What a reader gives for one answer.</summary>
/// <param name="LogProb">The answer's log-probability; null if it was not asked for.</param>
internal sealed record AnswerStates(IReadOnlyDictionary<Feature, float[]> States, double? LogProb, int Tokens)
{
    public double LogProbPerToken => (LogProb ?? 0) / Math.Max(1, Tokens);
}

/// <summary>A linear function of hidden states.</summary>
/// <param name="Weights">One vector for each feature.</param>
internal sealed record ProbeHead(Feature[] Features, float[][] Weights, double Bias = 0)
{
    public double Score(AnswerStates answer) => Bias + Features.Zip(Weights).Sum(term => Dot(answer.States[term.First], term.Second));

    public ProbeHead Times(double factor) =>
        new(Features, Array.ConvertAll(Weights, own => Array.ConvertAll(own, weight => (float)(weight * factor))), Bias * factor);

    /// <summary>A dot product in eight lanes on every processor, so that its bits do not depend on the width of vectors.</summary>
    public static double Dot(ReadOnlySpan<float> left, ReadOnlySpan<float> right)
    {
        const int Lanes = 8;
        var sums = Vector256<float>.Zero;
        var at = 0;
        for (; at + Lanes <= left.Length; at += Lanes)
            sums += Vector256.Create(left[at..]) * Vector256.Create(right[at..]);
        var sum = 0.0;
        for (var lane = 0; lane < Lanes; lane++)
            sum += sums[lane];
        for (; at < left.Length; at++)
            sum += left[at] * right[at];
        return sum;
    }
}
