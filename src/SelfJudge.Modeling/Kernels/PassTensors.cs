using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Kernels;

/// <summary>Tensors that are the same in every layer of one pass, such as indices and rotary angles. Each is made once.</summary>
public sealed class PassTensors : IDisposable
{
    private readonly Dictionary<object, Tensor[]> _made = [];

    public void Dispose()
    {
        foreach (var tensor in _made.Values.SelectMany(tensors => tensors))
            tensor.Dispose();
    }

    internal Tensor[] Once(object key, Func<Tensor[]> make) =>
        _made.TryGetValue(key, out var tensors) ? tensors : _made[key] = Array.ConvertAll(make(), Ops.Keep);
}
