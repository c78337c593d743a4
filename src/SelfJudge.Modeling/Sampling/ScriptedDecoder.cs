using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Decodes for a GPU, which otherwise waits for the host most of the time. One native call makes several steps and draws their tokens on
/// the device. It uploads one small tensor and downloads another. Samples fill the first slots of the cache without gaps. Each
/// may have another adapter on the model's weights.
/// </summary>
/// <param name="recorder">What records steps so that they are replayed; null if nothing does.</param>
internal sealed class ScriptedDecoder(DecoderModel model, Func<IGraphRecorder>? recorder) : IBatchDecoder
{
    private const int BlockTokens = CachedLayer.BlockTokens;

    /// <summary>Answers of up to this many tokens get their memory at once. Most of those with a higher limit end long before it.</summary>
    private const int TokensAhead = 1024;

    private static readonly string Functions = Script.Source("decoding");

    private readonly StepGraphs? _graphs = recorder is null ? null : new(recorder);
    private readonly SlotCache _cache = new(model.Weights);
    private readonly List<ActiveSample?> _slots = [];
    private Tensor[] _angles = [];
    private StepScript? _step;
    private Script? _script;

    public long BlockBytes { get; } = KvCache.BytesOf(model.Config, 1, BlockTokens) / sizeof(float) * model.Weights.Buffer.Flat.ElementSize;

    public long Blocks => (long)_cache.Slots * _cache.Capacity / BlockTokens;

    public long ExpectedBlocks { get; set; } = long.MaxValue;

    public CacheNeed Need => Samples.Aggregate(new CacheNeed(0, 0), (need, sample) => need.With((0, BlocksFor(sample.Limit)), 1));

    private IEnumerable<ActiveSample> Samples => _slots.OfType<ActiveSample>();

    private Tensor Weights => model.Weights.Buffer.Flat;

    public void Seat(IReadOnlyList<ActiveSample[]> prompts)
    {
        CloseGaps();
        foreach (var sample in prompts.SelectMany(samples => samples))
        {
            sample.Slot = _slots.Count;
            _slots.Add(sample);
        }
        FitScript();
        MakeRoom(Samples.Max(sample => sample.Length));
    }

    public Tensor Prefill(IReadOnlyList<ActiveSample[]> prompts, PackedBatch batch, int[]? rows)
    {
        var hidden = prompts[0][0].Model.Hidden(batch, _cache, [.. prompts.Select(samples => samples[0].Slot)], rows);
        _cache.Copy([.. prompts.SelectMany(samples => samples[1..].Select(sample => (samples[0].Slot, sample.Slot)))],
            prompts.Max(samples => samples[0].Length));
        return hidden;
    }

    public void DrawFirst(IReadOnlyList<ActiveSample[]> prompts, Tensor logits)
    {
        var draws = new DeviceDraws([.. prompts.SelectMany(samples => samples)], 1, model.Config.VocabSize);
        var rows = Ops.FromArray([.. prompts.SelectMany((samples, i) => Enumerable.Repeat(i, samples.Length))], logits.device);
        draws.Deliver(_script!.Call("draw_first", Ops.Rows(logits, rows), draws.State(logits.device), draws.Alternatives, draws.IsGreedy));
    }

    // A step takes a GPU about as long for all samples as for a few.
    public int Extend(IReadOnlyList<ActiveSample> samples, int most)
    {
        CloseGaps();
        FitScript();
        // The scales of several adapters are uploaded for each call, which a graph cannot do.
        var graphs = _step!.Adapters.Count == 1 ? _graphs : null;
        var steps = Math.Min(graphs is null ? most : Math.Min(most, StepGraphs.MostSteps), Samples.Max(s => s.Limit - s.Length));
        var held = Samples.Max(sample => Math.Min(sample.Length + steps, sample.Limit)) - 1;
        MakeRoom(held);
        using var scope = Ops.Scope();
        var draws = new DeviceDraws([.. Samples], steps, model.Config.VocabSize);
        draws.Deliver(graphs?.Run(draws, held, _cache, (shape, state, drawn) => Call("step_in_place", shape, state, drawn))
            ?? Call("decode", new(_slots.Count, BlocksFor(held) * BlockTokens, draws.Alternatives, draws.IsGreedy),
                draws.State(Weights.device)));
        return steps;
    }

    public void Release(ActiveSample sample) => _slots[sample.Slot] = null;

    public void Dispose()
    {
        _graphs?.Dispose();
        _cache.Dispose();
        Array.ForEach(_angles, angles => angles.Dispose());
    }

    private static int BlocksFor(int tokens) => (tokens + BlockTokens - 1) / BlockTokens;

    private Tensor Call(string function, StepShape shape, params Tensor[] tensors) => _script!.Call(function,
    [
        .. tensors, shape.Alternatives, shape.IsGreedy, shape.Seen, _step!.Weights([.. Samples.Select(sample => sample.Model.Adapter)]),
        _cache.Layers, _angles, Math.Min(shape.Seen, model.Config.MaxPositionEmbeddings) - 1,
    ]);

    // The script is for the adapters of the present samples. Sets of adapters with the same targets have the same text, and share its code.
    private void FitScript()
    {
        var adapters = Samples.Select(sample => sample.Model.Adapter).Distinct().ToList();
        if (_step is not null && adapters.ToHashSet().SetEquals(_step.Adapters))
            return;
        _graphs?.Forget();
        _step = model.ScriptOfStep(adapters);
        _script = Script.Of(string.Join('\n', TorchKernels.Source, _step.Source, Functions));
    }

    // The last samples move into the slots of those that have ended.
    private void CloseGaps()
    {
        var count = Samples.Count();
        var moves = _slots.Skip(count).OfType<ActiveSample>().Zip(Enumerable.Range(0, count).Where(slot => _slots[slot] is null)).ToList();
        _cache.Copy(moves.ConvertAll(move => (move.First.Slot, move.Second)), moves.Max(move => move.First.Length - 1 as int?) ?? 0);
        foreach (var (sample, slot) in moves)
            (_slots[slot], sample.Slot) = (sample, slot);
        _slots.RemoveRange(count, _slots.Count - count);
    }

    private void MakeRoom(int tokens)
    {
        if (_slots.Count <= _cache.Slots && tokens <= _cache.Capacity)
            return;
        var wanted = BlocksFor(Samples.Max(sample => Math.Min(sample.Limit, sample.Length + TokensAhead)));
        _graphs?.Forget();
        _cache.Resize(_slots.Count, BlockTokens * Math.Max(BlocksFor(tokens), (int)Math.Min(wanted, ExpectedBlocks / _slots.Count)));
        using var scope = Ops.Scope();
        Array.ForEach(_angles, angles => angles.Dispose());
        _angles = [.. _step!.Tables.Select(table =>
            Ops.Keep(TorchKernels.Angles(table, [.. Enumerable.Range(0, Math.Min(_cache.Capacity, table.Positions))], Weights)))];
    }
}
