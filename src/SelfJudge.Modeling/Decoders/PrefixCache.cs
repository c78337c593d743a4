using System.Security.Cryptography;
using System.Text;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Keys and values of sequences that models of one shape have read or written, so that a sequence that begins like an earlier one is
/// computed from where it departs from it. Each token has a place, found by the place of the token before it. When room is needed, the
/// tokens that were used longest ago are dropped. Valid while the weights are.
/// </summary>
public sealed class PrefixCache : IDisposable
{
    // Where a token has no place; and what stands before a sequence's first, unless a model is named.
    private const int Nowhere = -1, Start = -2;

    // Finding the oldest tokens sorts all of them, so at least this part is dropped at once.
    private const int DroppedPart = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<(int Before, int Token), int> _places = [];
    private readonly Dictionary<DecoderModel, int> _starts = [];
    private readonly List<Entry> _entries = []; // by place
    private readonly Queue<int> _free = [];
    private readonly Tensor[] _layers;
    private long _now;

    /// <param name="maxBytes">Memory for keys and values; it is taken as it fills.</param>
    /// <exception cref="ArgumentException">The model has recurrent blocks, which cannot go on from keys and values.</exception>
    public PrefixCache(DecoderConfig config, long maxBytes)
    {
        if (config.Recurrent is not null)
            throw new ArgumentException("a model with recurrent blocks has no prefix cache: read its sequences whole");
        Capacity = (int)Math.Min(int.MaxValue, maxBytes / KvCache.BytesOf(config, 1, 1));
        using var scope = Ops.Scope();
        _layers = [.. config.AttentionLayers.Select(layer =>
            Ops.Keep(Ops.Empty(Ops.Cpu, ScalarType.Float32, Capacity, 2 * config.HeadsOf(layer).KeyValueWidth)))];
    }

    /// <summary>Tokens that there is room for.</summary>
    public int Capacity { get; }

    /// <summary>Tokens that are held, or will be when what was placed last is computed.</summary>
    public int Count => _places.Count;

    /// <summary>[tokens, 2·key and value width] The keys and values of a layer.</summary>
    internal Tensor Layer(int index) => _layers[index];

    /// <summary>
    /// Where the keys and values of sequences are, and where those are to be put that are not there yet: in the sequences' own
    /// order. They are to be computed before the cache is used again; if that fails, the cache is to be cleared.
    /// </summary>
    public CachedPrefix[] Place(IReadOnlyList<ReadOnlyMemory<int>> sequences, PrefixOrder order) => Place(Start, sequences, order);

    public void Clear()
    {
        _places.Clear();
        _starts.Clear();
        _entries.Clear();
        _free.Clear();
    }

    public void Dispose()
    {
        foreach (var layer in _layers)
            layer.Dispose();
    }

    /// <summary>A salt as four ids that no token has. They take places as tokens do, so salts cannot fill the memory.</summary>
    internal static int[] SaltOf(string? salt) => salt is null ? []
        : [.. SHA256.HashData(Encoding.UTF8.GetBytes(salt)).Chunk(8).Select(part => BitConverter.ToInt32(part) | int.MinValue)];

    /// <summary>The same for one of several models that share the cache.</summary>
    internal CachedPrefix[] Place(DecoderModel model, IReadOnlyList<ReadOnlyMemory<int>> sequences, PrefixOrder order) =>
        Place(StartOf(model), sequences, order);

    /// <summary>Appends to a slot, which has a beginning of some tokens, as many more as are held. Any thread may call it.</summary>
    internal void Recall(DecoderModel model, ReadOnlySpan<int> tokens, KvCache cache, int slot, ReadOnlySpan<int> salt = default)
    {
        lock (_lock)
        {
            var places = Find(StartOf(model), [.. salt, .. tokens]);
            if (salt.Length + cache.Length(slot) is var known && places.Count > known)
                cache.Append(slot, Layer, [.. places.Skip(known)]);
        }
    }

    /// <summary>Takes over what it lacks of the first tokens of a slot. Any thread may call it.</summary>
    internal void Keep(DecoderModel model, ReadOnlySpan<int> tokens, KvCache cache, int slot, ReadOnlySpan<int> salt = default)
    {
        lock (_lock)
        {
            var start = StartOf(model);
            tokens = (int[])[.. salt, .. tokens];
            var places = Find(start, tokens);
            var known = places.Count;
            MakeRoom(tokens.Length - known);
            while (places.Count < tokens.Length && Count < Capacity)
                places.Add(PlaceOf(places.Count == 0 ? start : places[^1], tokens[places.Count], places.Count, mayGrow: true));
            cache.CopyOut(slot, Math.Max(0, known - salt.Length), Layer, [.. places.Skip(Math.Max(known, salt.Length))]);
        }
    }

    private int StartOf(DecoderModel model) =>
        _starts.TryGetValue(model, out var start) ? start : _starts[model] = Start - 1 - _starts.Count;

    // The places of the longest beginning that is held.
    private List<int> Find(int start, ReadOnlySpan<int> tokens)
    {
        _now++;
        var places = new List<int>();
        for (int t = 0, at = start; t < tokens.Length && (at = PlaceOf(at, tokens[t], t, mayGrow: false)) != Nowhere; t++)
            places.Add(at);
        return places;
    }

    private CachedPrefix[] Place(int start, IReadOnlyList<ReadOnlyMemory<int>> sequences, PrefixOrder order)
    {
        _now++;
        var distinct = order.Lengths.Sum() - order.Shared.Sum();
        if (distinct > Capacity - Count)
            MakeRoom(distinct - Walk(start, sequences, order, mayGrow: false).Found);
        return Walk(start, sequences, order, mayGrow: true).Prefixes;
    }

    private (CachedPrefix[] Prefixes, int Found) Walk(int start, IReadOnlyList<ReadOnlyMemory<int>> sequences, PrefixOrder order,
        bool mayGrow)
    {
        var prefixes = new CachedPrefix[order.Count];
        var found = 0;
        var path = new int[order.Lengths.DefaultIfEmpty().Max()]; // places of the sequence's tokens, of which it shares the first
        for (var k = 0; k < order.Count; k++)
        {
            var sequence = sequences[order.Items[k]].Span;
            var places = new int[sequence.Length];
            var held = 0;
            for (var t = 0; t < sequence.Length; t++)
            {
                var isShared = t < order.Shared[k];
                if (!isShared)
                    path[t] = PlaceOf(t == 0 ? start : path[t - 1], sequence[t], t, mayGrow);
                var isHeld = path[t] != Nowhere && _entries[path[t]].Placed < _now;
                held += isHeld ? 1 : 0;
                found += isHeld && !isShared ? 1 : 0;
                places[t] = isHeld || !isShared ? path[t] : Nowhere; // what it shares is put by the sequence before it
            }
            if (held == sequence.Length)
                places[--held] = Nowhere; // the last token is read: it is computed again
            prefixes[order.Items[k]] = new CachedPrefix(held, places);
        }
        return (prefixes, found);
    }

    private int PlaceOf(int before, int token, int position, bool mayGrow)
    {
        if (before == Nowhere)
            return Nowhere;
        if (_places.TryGetValue((before, token), out var place))
        {
            _entries[place] = _entries[place] with { Used = _now };
            return place;
        }
        if (!mayGrow || Count == Capacity)
            return Nowhere;
        if (!_free.TryDequeue(out place))
        {
            place = _entries.Count;
            _entries.Add(default);
        }
        _entries[place] = new Entry(before, token, position, _now, _now);
        _places.Add((before, token), place);
        return place;
    }

    // A token is used whenever one after it is, so sequences are dropped from their ends. What is in use now stays.
    private void MakeRoom(int tokens)
    {
        var lacking = tokens - (Capacity - Count);
        if (lacking <= 0)
            return;
        int[] places = [.. _places.Values.Where(place => _entries[place].Used < _now)];
        Array.Sort(Array.ConvertAll(places, place => (_entries[place].Used, -_entries[place].Position)), places);
        // In order, because places that follow each other are read together.
        foreach (var place in places.Take(Math.Max(lacking, Capacity / DroppedPart)).Order())
        {
            _places.Remove((_entries[place].Before, _entries[place].Token));
            _free.Enqueue(place);
        }
    }

    private readonly record struct Entry(int Before, int Token, int Position, long Placed, long Used);
}

/// <summary>What a <see cref="PrefixCache"/> has of a sequence.</summary>
/// <param name="Held">The number of its first tokens that need not be computed; never all.</param>
/// <param name="Places">Of every token, where its keys and values are or are to be put; −1 is nowhere.</param>
public sealed record CachedPrefix(int Held, int[] Places);

/// <summary>A cache and what it has of each of some sequences.</summary>
public sealed record CachedPrefixes(PrefixCache Cache, IReadOnlyList<CachedPrefix> Of);

/// <summary>What the sequences of a packed batch take from a cache, and what they put there.</summary>
/// <param name="Offsets">[sequences + 1] Where in <paramref name="Held"/> each sequence's begin.</param>
/// <param name="Held">Places of tokens between those that a sequence shares with the one before it and its own.</param>
/// <param name="Computed">Packed rows whose keys and values are put into the cache.</param>
/// <param name="Places">Where they are put.</param>
public sealed record PackedPrefixes(PrefixCache Cache, int[] Offsets, int[] Held, int[] Computed, int[] Places);
