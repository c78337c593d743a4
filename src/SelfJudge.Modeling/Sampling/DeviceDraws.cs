using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>The draws of some steps on a device: what <c>decoding.torchscript</c> is told of the samples, and what it answers.</summary>
internal sealed class DeviceDraws(ActiveSample[] samples, int steps, int vocabulary)
{
    /// <summary>Columns of <see cref="State(Device)"/> before the uniform numbers.</summary>
    public const int Settings = 5;

    public int Samples => samples.Length;

    public int Steps => steps;

    /// <summary>The most alternatives that a sample asks for.</summary>
    public int Alternatives { get; } = Math.Min(vocabulary, samples.Max(sample => sample.Alternatives));

    public bool IsGreedy => Array.TrueForAll(samples, sample => sample.Options.Temperature == 0);

    /// <summary>The script's <c>state</c>. Its uniform numbers are those that a CPU would draw with.</summary>
    public Tensor State(Device device) => State(device, samples.Length, steps);

    /// <summary>The same in a larger shape. The added rows draw greedily after token 0 at position 0.</summary>
    public Tensor State(Device device, int rows, int uniforms) => Ops.FromArray([.. Enumerable.Range(0, rows).SelectMany(row =>
        row < samples.Length ? StateOf(samples[row], uniforms) : [0, 0, 1, 1, 1, .. new double[uniforms]])], device).view(rows, -1);

    /// <summary>Gives each sample its tokens, up to the one that ends it.</summary>
    /// <param name="drawn">[steps, samples, 1 + alternatives, 2]</param>
    /// <exception cref="ArithmeticException">The logits held no finite maximum.</exception>
    public void Deliver(Tensor drawn)
    {
        var numbers = Ops.ToDoubles(drawn);
        ScoredToken Token(int at) => new((int)numbers[2 * at], (float)numbers[2 * at + 1], []);
        for (var draw = 0; draw < steps * samples.Length; draw++)
        {
            var (sample, at) = (samples[draw % samples.Length], draw * (1 + Alternatives));
            if (sample.IsDone)
                continue;
            var (token, logProb, _) = Token(at);
            sample.Add(token, float.IsNaN(logProb) ? throw TokenSampler.NoMaximum() : logProb,
                [.. Enumerable.Range(at + 1, Math.Min(Alternatives, sample.Alternatives)).Select(Token)]);
        }
    }

    private double[] StateOf(ActiveSample sample, int uniforms)
    {
        var options = sample.Options;
        var topK = options.Temperature == 0 ? 1 : options.TopK == 0 ? vocabulary : Math.Min(options.TopK, vocabulary);
        return [sample.Last, sample.Length - 1, TokenSampler.Sharpness(options.Temperature), topK, options.TopP,
            .. Enumerable.Range(0, uniforms).Select(sample.Uniform)];
    }
}
