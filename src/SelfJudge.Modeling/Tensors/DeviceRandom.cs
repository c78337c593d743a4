using SelfJudge.Preferences.Randomness;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tensors;

/// <summary>Random numbers made on a tensor's own device. A GPU would wait many seconds for a host to draw a large model.</summary>
internal static class DeviceRandom
{
    /// <summary>Fills a flat tensor as <see cref="CounterRandom.FillNormal"/> fills an array.</summary>
    public static void FillNormal(Tensor target, ulong seed, float deviation)
    {
        var script = Script.Of(Script.Source("random"));
        foreach (var (start, length) in Ops.Blocks(target.NumberOfElements))
        {
            using var scope = Ops.Scope();
            script.Call("fill_normal", target.narrow(0, start, length), Ops.FromArray([(int)(seed >> 32), (int)seed], target.device),
                checked((int)start), deviation);
        }
    }
}
