using System.Numerics.Tensors;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>An adapter as read from its folder, for merging it into a model a block at a time.</summary>
internal sealed class AdapterDeltas
{
    private readonly Dictionary<string, Delta> _deltas;

    /// <param name="strength">Multiplies B, so that the adapter's configuration stays valid even at 0.</param>
    public AdapterDeltas(string folder, DecoderConfig model, double strength = 1)
    {
        ModelFolder.CheckSeal(folder);
        Config = AdapterFolder.ConfigFor(folder, model);
        using var tensors = AdapterFolder.OpenWeights(folder, model, Config);
        Arrays = [.. ParameterLayout.Of(model, Config).Parameters.Select(p => Read(tensors, p, strength))];
        var byName = Arrays.ToDictionary(a => a.Name, StringComparer.Ordinal);
        _deltas = (from found in Projection.InLayers(model)
                   let layer = found.Layer
                   let projection = found.Projection
                   where Config.Targets(layer, projection)
                   let a = byName[TensorNames.Adapter(layer, projection, "A")].Values
                   let b = byName[TensorNames.Adapter(layer, projection, "B")].Values
                   select (TensorNames.Matrix(layer, projection), new Delta(a, b, Config.RankOf(layer, projection),
                       projection.Inputs, Config.ScaleOf(layer, projection))))
               .ToDictionary(StringComparer.Ordinal);
    }

    public LoraConfig Config { get; }

    public IReadOnlyList<NamedArray> Arrays { get; }

    /// <summary>The adapter on a device.</summary>
    public LoraAdapter Load(DecoderConfig model, TorchSharp.torch.Device device)
    {
        var adapter = new LoraAdapter(model, Config, device);
        adapter.Buffer.CopyFrom(Arrays);
        return adapter;
    }

    /// <summary>The tensors of a model, as W + scale·B·A where <paramref name="merged"/> adapts them.</summary>
    public static List<TensorSource> Sources(CheckpointTensors weights, DecoderConfig config, AdapterDeltas? merged) =>
        [.. ParameterLayout.Of(config).Parameters.Select(p => new TensorSource(p.Name, p.Shape, (first, block) =>
        {
            weights.Read(p.Name, first, block);
            merged?._deltas.GetValueOrDefault(p.Name)?.AddTo(first, block);
        }))];

    private static NamedArray Read(CheckpointTensors tensors, Parameter parameter, double strength)
    {
        var values = new float[parameter.Size];
        tensors.Read(parameter.Name, 0, values);
        if (parameter.Role == ParameterRole.AdapterUp)
            TensorPrimitives.Multiply(values, (float)strength, values);
        return new NamedArray(parameter.Name, parameter.Shape, values);
    }

    /// <summary>scale·B·A of one projection: A [rank, inputs], B [outputs, rank].</summary>
    private sealed record Delta(float[] A, float[] B, int Rank, int Inputs, float Scale)
    {
        /// <summary>Adds whole rows, from the element <paramref name="first"/> on.</summary>
        public void AddTo(long first, Span<float> rows)
        {
            for (var at = 0; at < rows.Length; at += Inputs)
            {
                var row = (int)((first + at) / Inputs);
                var target = rows.Slice(at, Inputs);
                for (var k = 0; k < Rank; k++)
                    TensorPrimitives.MultiplyAdd(A.AsSpan(k * Inputs, Inputs), Scale * B[row * Rank + k], target, target);
            }
        }
    }
}
