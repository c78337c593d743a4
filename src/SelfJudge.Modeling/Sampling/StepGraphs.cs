using System.Numerics;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>What decides the operations of a decoding step.</summary>
/// <param name="Seen">The tokens of each slot that attention reads.</param>
internal readonly record struct StepShape(int Rows, int Seen, int Alternatives, bool IsGreedy);

/// <summary>
/// Decoding steps that are recorded once and then replayed, so that the host launches one graph instead of hundreds of kernels. A graph
/// has fixed shapes and addresses. Rows and lengths are therefore rounded up to a few sizes, and each graph keeps its own input and output.
/// </summary>
internal sealed class StepGraphs(Func<IGraphRecorder> newRecorder) : IDisposable
{
    /// <summary>The steps of one call for which a graph's input has uniform numbers.</summary>
    public const int MostSteps = 8;

    private const int FewestRows = 8, SeenUnit = 128, MostGraphs = 64;

    private readonly Dictionary<StepShape, Graph> _graphs = [];
    private IGraphRecorder? _recorder;

    /// <summary>Makes the steps of some draws. Returns what <see cref="DeviceDraws.Deliver"/> takes.</summary>
    /// <param name="held">The most tokens that a slot holds after them.</param>
    /// <param name="step">Advances a state by one token in place, and writes what it draws to the other tensor.</param>
    public Tensor Run(DeviceDraws draws, int held, SlotCache cache, Action<StepShape, Tensor, Tensor> step)
    {
        // The added rows write into slots that are free.
        var shape = new StepShape(Math.Min(cache.Slots, Math.Max(FewestRows, (int)BitOperations.RoundUpToPowerOf2((uint)draws.Samples))),
            Math.Min(cache.Capacity, (held + SeenUnit - 1) / SeenUnit * SeenUnit), draws.Alternatives, draws.IsGreedy);
        var graph = GraphOf(shape, cache.Device);
        Ops.CopyInto(graph.State, draws.State(cache.Device, shape.Rows, MostSteps));
        var drawn = Ops.Empty(cache.Device, ScalarType.Float64, draws.Steps, draws.Samples, 1 + shape.Alternatives, 2);
        for (var i = 0; i < draws.Steps; i++)
        {
            if (graph.Replay is { } replay)
                replay();
            else
                graph.Replay = (_recorder ??= newRecorder()).Record(() =>
                {
                    using var scope = Ops.Scope();
                    step(shape, graph.State, graph.Drawn);
                });
            Ops.CopyInto(drawn.narrow(0, i, 1), graph.Drawn.narrow(1, 0, draws.Samples));
        }
        return drawn;
    }

    /// <summary>Drops all graphs. Call it before a tensor that they read moves.</summary>
    public void Forget()
    {
        _recorder?.Dispose();
        _recorder = null;
        foreach (var graph in _graphs.Values)
        {
            graph.State.Dispose();
            graph.Drawn.Dispose();
        }
        _graphs.Clear();
    }

    public void Dispose() => Forget();

    private Graph GraphOf(StepShape shape, Device device)
    {
        if (_graphs.TryGetValue(shape, out var graph))
            return graph;
        if (_graphs.Count == MostGraphs)
            Forget();
        return _graphs[shape] = new(Ops.KeptZeros(device, ScalarType.Float64, shape.Rows, DeviceDraws.Settings + MostSteps),
            Ops.KeptZeros(device, ScalarType.Float64, 1, shape.Rows, 1 + shape.Alternatives, 2));
    }

    private sealed record Graph(Tensor State, Tensor Drawn)
    {
        public Action? Replay { get; set; }
    }
}
