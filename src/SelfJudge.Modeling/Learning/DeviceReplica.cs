using SelfJudge.Modeling.Decoders;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>Copies of a policy and its reference on a further GPU. Weights that the two share are copied once.</summary>
internal sealed class DeviceReplica : IDisposable
{
    private readonly Dictionary<DecoderWeights, DecoderWeights> _weights = [];
    private readonly List<LoraAdapter> _adapters = [];
    private readonly DecoderModel _original;

    public DeviceReplica(DecoderModel policy, DecoderModel? reference, Device device)
    {
        try
        {
            _original = policy;
            Policy = Copy(policy, device);
            Reference = reference is null ? null : Copy(reference, device);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public DecoderModel Policy { get; }
    public DecoderModel? Reference { get; }

    /// <summary>Copies what training changes again.</summary>
    public void Refresh() => Policy.Trained.CopyFrom(_original.Trained);

    public void Dispose()
    {
        foreach (var copy in _weights.Values.Concat<IDisposable>(_adapters))
            copy.Dispose();
    }

    private DecoderModel Copy(DecoderModel model, Device device)
    {
        if (!_weights.TryGetValue(model.Weights, out var weights))
        {
            _weights[model.Weights] = weights = new DecoderWeights(model.Config, device, model.Weights.Type);
            weights.Buffer.CopyFrom(model.Weights.Buffer);
        }
        if (model.Adapter is not { } adapter)
            return new DecoderModel(weights, null, model.Kernels);
        _adapters.Add(new LoraAdapter(adapter.Model, adapter.Config, device));
        _adapters[^1].Buffer.CopyFrom(adapter.Buffer);
        return new DecoderModel(weights, _adapters[^1], model.Kernels);
    }
}
