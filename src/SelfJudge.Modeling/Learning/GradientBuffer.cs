using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>A worker's gradient of what is trained of a model: of its adapter if it has one, else of its base weights. It is
/// float32, whatever they are.</summary>
internal sealed class GradientBuffer(DecoderModel model) : IDisposable
{
    /// <summary>The gradient of the base weights; null if they are frozen.</summary>
    public DecoderWeights? Base { get; } = model.Adapter is null ? new(model.Config, model.Weights.Buffer.Flat.device) : null;

    /// <summary>The gradient of the adapter; null if there is none.</summary>
    public LoraAdapter? Adapter { get; } = model.Adapter?.NewLike();

    public FlatBuffer Buffer => Adapter?.Buffer ?? Base!.Buffer;

    /// <summary>The gradient of the scalar head.</summary>
    public Tensor Score => Adapter?.Score ?? Base?.Score ?? throw new InvalidOperationException("the model has no scalar head to train");

    public void Clear()
    {
        using var scope = Ops.Scope();
        Ops.Zero(Buffer.Flat);
    }

    public void Dispose()
    {
        Base?.Dispose();
        Adapter?.Dispose();
    }
}
