using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Keys and values of sequences that are being generated, in blocks (PagedAttention, Kwon et al. 2023). Each sequence has a slot, which
/// takes blocks as it grows and returns them when it ends. Samples of one prompt share the blocks that the prompt fills.
/// Where a model has recurrent blocks, each slot also has their state.
/// </summary>
public sealed class KvCache(DecoderConfig config, Device device, IKernels kernels) : IDisposable
{
    private const int BlockTokens = CachedLayer.BlockTokens;

    /// <summary>From this size on, a cache's memory is worth returning to the system.</summary>
    internal const long LargeBytes = 256 << 20;

    private readonly CachedLayer?[] _layers = new CachedLayer?[config.NumHiddenLayers];
    private readonly List<(int[] Blocks, int Length)> _slots = [];
    private readonly Dictionary<int, RecurrentState> _states = []; // by slot
    private readonly Stack<int> _freeSlots = [];
    private readonly List<int> _users = []; // by block
    private readonly PriorityQueue<int, int> _freeBlocks = new();

    /// <summary>The number of allocated blocks.</summary>
    public int Blocks => _users.Count;

    /// <summary>The cache allocates ahead of its need, but not beyond this many blocks.</summary>
    public long ExpectedBlocks { get; set; } = long.MaxValue;

    /// <summary>Whether the cache is so large that it should be freed when generation is idle.</summary>
    public bool IsLarge => BytesOf(config, Blocks, BlockTokens) >= LargeBytes;

    /// <summary>The bytes of all layers' keys and values for a number of sequences, each with the given token capacity.</summary>
    public static long BytesOf(DecoderConfig config, long slots, long capacity) =>
        2L * sizeof(float) * config.AttentionLayers.Sum(layer => (long)config.HeadsOf(layer).KeyValueWidth) * slots * capacity;

    /// <summary>
    /// The number of blocks that a prompt's samples share, and the number that each sample adds if it reaches its token limit. A recurrent
    /// state counts as the equivalent number of blocks.
    /// </summary>
    public static (int Shared, int Own) BlocksOf(DecoderConfig config, int prompt, int newTokens) => (prompt / BlockTokens,
        BlocksFor((int)Math.Min(config.MaxPositionEmbeddings, (long)prompt + newTokens)) - prompt / BlockTokens + StateBlocks(config));

    public CachedLayer Layer(int index) => _layers[index]!;

    /// <summary>How many tokens a slot holds.</summary>
    public int Length(int slot) => _slots[slot].Length;

    /// <summary>Reserves empty slots.</summary>
    public int[] Take(int count)
    {
        var slots = new int[count];
        for (var i = 0; i < count; i++)
            if (!_freeSlots.TryPop(out slots[i]))
            {
                slots[i] = _slots.Count;
                _slots.Add(([], 0));
            }
        return slots;
    }

    public void GiveBack(int slot)
    {
        Truncate(slot, 0);
        if (_states.Remove(slot, out var state))
            state.Dispose();
        _freeSlots.Push(slot);
    }

    /// <summary>Forks a slot into empty slots. Full blocks are shared; the last block, which each slot extends, is copied.</summary>
    public void Fork(int source, int[] targets)
    {
        var (blocks, length) = _slots[source];
        var full = blocks[..(length / BlockTokens)];
        foreach (var block in full)
            _users[block] += targets.Length;
        foreach (var target in targets)
        {
            _slots[target] = (full, 0);
            Extend(target, length);
            if (_states.TryGetValue(source, out var state))
                StateOf(target).CopyFrom(state);
        }
        if (full.Length == blocks.Length)
            return;
        var copies = Array.ConvertAll(targets, target => _slots[target].Blocks[^1]);
        foreach (var layer in _layers.OfType<CachedLayer>())
            kernels.CopyBlock(layer, blocks[^1], copies);
    }

    public void Dispose()
    {
        foreach (var layer in _layers)
            Free(layer);
        foreach (var state in _states.Values)
            state.Dispose();
    }

    /// <summary>The size of one sequence's recurrent state, in blocks.</summary>
    internal static int StateBlocks(DecoderConfig config) =>
        config.Recurrent is null ? 0 : (int)Math.Ceiling((double)RecurrentState.BytesOf(config) / BytesOf(config, 1, BlockTokens));

    internal RecurrentState StateOf(int slot) => _states.TryGetValue(slot, out var state) ? state : _states[slot] = new RecurrentState();

    /// <summary>Keeps only a slot's first tokens. A recurrent state cannot be taken back, and stays as it is.</summary>
    internal void Truncate(int slot, int length)
    {
        var blocks = _slots[slot].Blocks;
        foreach (var block in blocks.AsSpan(BlocksFor(length)))
            if (--_users[block] == 0)
                _freeBlocks.Enqueue(block, block);
        _slots[slot] = (blocks[..BlocksFor(length)], length);
    }

    /// <summary>Makes a slot longer, and returns its blocks in order.</summary>
    internal int[] Extend(int slot, int tokens)
    {
        var (blocks, length) = _slots[slot];
        var (held, needed) = (blocks.Length, BlocksFor(length + tokens));
        if (needed - held > _freeBlocks.Count)
            Grow((int)Math.Max(Blocks + needed - held - _freeBlocks.Count, Math.Min(ExpectedBlocks, Blocks * 3L / 2)));
        Array.Resize(ref blocks, needed);
        for (var i = held; i < needed; i++)
            _users[blocks[i] = _freeBlocks.Dequeue()] = 1;
        _slots[slot] = (blocks, length + tokens);
        return blocks;
    }

    /// <summary>Appends tokens to a slot on a CPU, from rows that are as in <see cref="HeldRows"/>.</summary>
    internal void Append(int slot, Func<int, Tensor> rowsOfLayer, int[] rows)
    {
        var first = Length(slot);
        var blocks = Extend(slot, rows.Length);
        for (var i = 0; i < _layers.Length; i++)
            BlockRows.Copy(Layer(i), blocks, first, rowsOfLayer(i), rows, intoBlocks: true);
    }

    /// <summary>Copies a slot's tokens, from one of them on, into such rows.</summary>
    internal void CopyOut(int slot, int first, Func<int, Tensor> rowsOfLayer, int[] rows)
    {
        for (var i = 0; i < _layers.Length && rows.Length > 0; i++)
            BlockRows.Copy(Layer(i), _slots[slot].Blocks, first, rowsOfLayer(i), rows, intoBlocks: false);
    }

    /// <summary>A copy of one layer's keys and values of some of a slot's tokens, as such rows.</summary>
    internal Tensor Rows(int slot, int layer, int first, int count)
    {
        var rows = Ops.Empty(device, ScalarType.Float32, count, 2 * config.HeadsOf(layer).KeyValueWidth);
        BlockRows.Copy(Layer(layer), _slots[slot].Blocks, first, rows, [.. Enumerable.Range(0, count)],
            intoBlocks: false);
        return rows;
    }

    private static int BlocksFor(int tokens) => (int)((tokens + BlockTokens - 1L) / BlockTokens);

    // Layer by layer, so that only one layer is ever there twice.
    private void Grow(int blocks)
    {
        foreach (var i in config.AttentionLayers)
        {
            var old = _layers[i];
            var heads = config.HeadsOf(i).KeyValueHeads;
            var dim = config.HeadsOf(i).HeadDim;
            using (Ops.Scope())
            {
                Tensor keys = Ops.Zeros(device, blocks, heads, dim, BlockTokens);
                Tensor values = Ops.Zeros(device, blocks, heads, BlockTokens, dim);
                if (old is not null)
                {
                    Ops.CopyInto(keys.narrow(0, 0, Blocks), old.Keys);
                    Ops.CopyInto(values.narrow(0, 0, Blocks), old.Values);
                }
                _layers[i] = new CachedLayer(Ops.Keep(keys), Ops.Keep(values));
            }
            Free(old);
        }
        for (var block = Blocks; block < blocks; block++)
        {
            _users.Add(0);
            _freeBlocks.Enqueue(block, block);
        }
    }

    private void Free(CachedLayer? layer)
    {
        layer?.Keys.Dispose();
        layer?.Values.Dispose();
        if (IsLarge)
            NativeHeap.GiveBack();
    }
}
