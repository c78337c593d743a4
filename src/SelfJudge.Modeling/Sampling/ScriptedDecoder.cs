using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Decodes for a GPU, which otherwise waits for the host most of the time. One native call makes several steps and draws their tokens on
/// the device. It uploads one small tensor and downloads another. Samples fill the first slots of the cache without gaps.
/// </summary>
internal sealed class ScriptedDecoder(DecoderModel model, StepScript step) : IBatchDecoder
{
    private const int BlockTokens = CachedLayer.BlockTokens;

    /// <summary>Answers of up to this many tokens get their memory at once. Most of those with a higher limit end long before it.</summary>
    private const int TokensAhead = 1024;

    private readonly Script _script = Script.Of(string.Join('\n', TorchKernels.Source, step.Source, Script.Source("decoding")));
    private readonly SlotCache _cache = new(model.Weights);
    private readonly List<ActiveSample?> _slots = [];
    private Tensor[] _angles = [];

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
        MakeRoom(Samples.Max(sample => sample.Length));
    }

    public Tensor Prefill(IReadOnlyList<ActiveSample[]> prompts, PackedBatch batch, int[]? rows)
    {
        var hidden = model.Hidden(batch, _cache, [.. prompts.Select(samples => samples[0].Slot)], rows);
        _cache.Copy([.. prompts.SelectMany(samples => samples[1..].Select(sample => (samples[0].Slot, sample.Slot)))],
            prompts.Max(samples => samples[0].Length));
        return hidden;
    }

    public void DrawFirst(IReadOnlyList<ActiveSample[]> prompts, Tensor logits)
    {
        var draws = new DeviceDraws([.. prompts.SelectMany(samples => samples)], 1, model.Config.VocabSize);
        var rows = Ops.FromArray([.. prompts.SelectMany((samples, i) => Enumerable.Repeat(i, samples.Length))], logits.device);
        draws.Deliver(_script.Call("draw_first", Ops.Rows(logits, rows), draws.State(logits.device), draws.Alternatives, draws.IsGreedy));
    }

    // A step takes a GPU about as long for all samples as for a few.
    public int Extend(IReadOnlyList<ActiveSample> samples, int most)
    {
        CloseGaps();
        var steps = Math.Min(most, Samples.Max(sample => sample.Limit - sample.Length));
        var held = Samples.Max(sample => Math.Min(sample.Length + steps, sample.Limit)) - 1;
        MakeRoom(held);
        using var scope = Ops.Scope();
        var draws = new DeviceDraws([.. Samples], steps, model.Config.VocabSize);
        draws.Deliver(_script.Call("decode", draws.State(Weights.device), draws.Alternatives, draws.IsGreedy, BlocksFor(held) * BlockTokens,
            step.Weights(), _cache.Layers, _angles, held - 1));
        return steps;
    }

    public void Release(ActiveSample sample) => _slots[sample.Slot] = null;

    public void Dispose()
    {
        _cache.Dispose();
        Array.ForEach(_angles, angles => angles.Dispose());
    }

    private static int BlocksFor(int tokens) => (tokens + BlockTokens - 1) / BlockTokens;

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
        _cache.Resize(_slots.Count, BlockTokens * Math.Max(BlocksFor(tokens), (int)Math.Min(wanted, ExpectedBlocks / _slots.Count)));
        using var scope = Ops.Scope();
        Array.ForEach(_angles, angles => angles.Dispose());
        _angles = [.. step.Tables.Select(table =>
            Ops.Keep(TorchKernels.Angles(table, [.. Enumerable.Range(0, Math.Min(_cache.Capacity, table.Positions))], Weights)))];
    }
}
