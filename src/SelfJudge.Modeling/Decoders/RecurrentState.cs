using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>What the recurrent blocks of a model remember of one sequence that is being generated, in float32.</summary>
internal sealed class RecurrentState : IDisposable
{
    private readonly Dictionary<string, Tensor> _parts = [];

    /// <summary>Bytes of one sequence's.</summary>
    public static long BytesOf(DecoderConfig config) =>
        config.Recurrent is null ? 0 : sizeof(float) * Layer.All(config).SelectMany(layer => layer.Blocks).Sum(block => block.StateFloats);

    /// <summary>A block's part, which begins as zeros. The block changes it in place.</summary>
    /// <param name="name">Unique in the model.</param>
    public Tensor Of(string name, Device device, params ReadOnlySpan<long> shape) =>
        _parts.TryGetValue(name, out var part) ? part : _parts[name] = Ops.KeptZeros(device, ScalarType.Float32, shape);

    /// <summary>Makes an empty state a copy of another.</summary>
    public void CopyFrom(RecurrentState source)
    {
        using var scope = Ops.Scope();
        foreach (var (name, part) in source._parts)
            _parts.Add(name, Ops.Keep(Ops.Copy(part)));
    }

    public void Dispose()
    {
        foreach (var part in _parts.Values)
            part.Dispose();
    }
}
