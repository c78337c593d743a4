using System.Runtime.CompilerServices;
using SelfJudge.Modeling.Kernels;

namespace SelfJudge.Modeling.Decoders;

/// <summary>Rotary frequencies θ^(−2i/d), i in 0..d/2, after the scaling that a checkpoint names.</summary>
public static class RotaryFrequencies
{
    /// <summary>The frequencies of all layers that have no local rotary base.</summary>
    /// <param name="isLong">Whether sequences exceed the model's context length, for which LongRoPE has other factors.</param>
    public static double[] Compute(DecoderConfig config, bool isLong = false)
    {
        var frequencies = Plain(config.Sharing?.GlobalHeadDim ?? config.RotaryDim, config.RopeTheta);
        if (config.RopeScaling is { Type: "proportional" } part)
            return [.. frequencies.Select((frequency, i) => i < (int)(part.Share * frequencies.Length) ? frequency / part.Factor : 0)];
        if (config.RopeScaling is { Type: "yarn" } yarn)
            return Yarn(frequencies, yarn, config.RopeTheta);
        return config.RopeScaling is { ShortFactors: { } near, LongFactors: { } far }
            ? [.. frequencies.Zip(isLong ? far : near, (frequency, factor) => frequency / factor)]
            : Array.ConvertAll(frequencies, frequency => Scale(frequency, config.RopeScaling));
    }

    /// <summary>The table of each layer; null for one that does not rotate.</summary>
    internal static RotaryTable?[] Tables(DecoderConfig config, int positions)
    {
        var global = new RotaryTable(Compute(config, positions > config.MaxPositionEmbeddings), positions, config.RopeScaling?.Magnitude
            ?? 1);
        var local = config.LocalRopeTheta is { } theta ? new RotaryTable(Plain(config.RotaryDim, theta), positions) : global;
        return [.. Enumerable.Range(0, config.NumHiddenLayers).Select(layer =>
            config.RotatedLayers?[layer] == false ? null : config.HeadsOf(layer).Window is null ? global : local)];
    }

    private static double[] Plain(int dim, double theta) => [.. Enumerable.Range(0, dim / 2).Select(i => Math.Pow(theta, -2.0 * i / dim))];

    // YaRN (Peng et al. 2023). Between the last frequency that is left alone and the first that is divided, the two are mixed by index.
    private static double[] Yarn(double[] frequencies, RopeScaling yarn, double theta)
    {
        double IndexOf(double turns) =>
            frequencies.Length * Math.Log(yarn.OriginalMaxPositionEmbeddings / (2 * Math.PI * turns)) / Math.Log(theta);
        var first = Math.Max(0, Math.Floor(IndexOf(yarn.BetaFast)));
        var last = Math.Min(2 * frequencies.Length - 1, Math.Ceiling(IndexOf(yarn.BetaSlow)));
        var width = first == last ? 0.001 : last - first;
        return [.. frequencies.Select((frequency, i) =>
            double.Lerp(frequency, frequency / yarn.Factor, Math.Clamp((i - first) / width, 0, 1)))];
    }

    // Type llama3: wavelengths far beyond the original context are stretched by the factor, short ones are left alone,
    // those between are interpolated (the formula of the Llama 3.1 reference code).
    private static double Scale(double frequency, RopeScaling? scaling)
    {
        if (scaling is null)
            return frequency;
        if (scaling.Type == "linear")
            return frequency / scaling.Factor;
        var wavelength = 2 * Math.PI / frequency;
        var turns = scaling.OriginalMaxPositionEmbeddings / wavelength;
        if (turns < scaling.LowFreqFactor)
            return frequency / scaling.Factor;
        if (turns > scaling.HighFreqFactor)
            return frequency;
        var smooth = (turns - scaling.LowFreqFactor) / (scaling.HighFreqFactor - scaling.LowFreqFactor);
        return (1 - smooth) * frequency / scaling.Factor + smooth * frequency;
    }

    [Obsolete("Kept for compiled programs. Use the overload with isLong."), OverloadResolutionPriority(-1)]
    public static double[] Compute(DecoderConfig config) => Compute(config, isLong: false);
}
