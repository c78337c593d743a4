using System.Security.Cryptography;
using System.Text;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Caches the keys and values of sequences that models of one shape have read or generated, so that a prefix shared with an earlier
/// sequence is not computed again. Each token has a place (an index in the cache), looked up by the place of the previous token. The least
/// recently used tokens are evicted when room is needed. Entries are valid until the weights change.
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

    /// <param name="maxBytes">The memory limit for keys and values. Memory is allocated as the cache fills.</param>
    /// <exception cref="ArgumentException">The model has recurrent blocks, which cannot resume from keys and values.</exception>
    public PrefixCache(DecoderConfig config, long maxBytes)
    {
        if (config.Recurrent is not null)
            throw new ArgumentException("a model with recurrent blocks has no prefix cache: read its sequences whole");
        Capacity = (int)Math.Min(int.MaxValue, maxBytes / KvCache.BytesOf(config, 1, 1));
        using var scope = Ops.Scope();
        _layers = [.. config.AttentionLayers.Select(layer =>
            Ops.Keep(Ops.Empty(Ops.Cpu, ScalarType.Float32, Capacity, 2 * config.HeadsOf(layer).KeyValueWidth)))];
    }

    /// <summary>The maximum number of tokens.</summary>
    public int Capacity { get; }

    /// <summary>The number of cached tokens, including those that are placed but not yet computed.</summary>
    public int Count => _places.Count;

    /// <summary>[tokens, 2·key and value width] The keys and values of a layer.</summary>
    internal Tensor Layer(int index) => _layers[index];

    /// <summary>
    /// Finds the cached tokens of each sequence and assigns places to the rest; results are in input order. The caller must compute the new
    /// tokens before using the cache again, and must clear the cache if that fails.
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

/// <summary>The result of looking up a sequence in a <see cref="PrefixCache"/>.</summary>
/// <param name="Held">The number of leading tokens that need not be computed; always less than the sequence's length.</param>
/// <param name="Places">For each token, the place of its keys and values in the cache; −1 if it has none.</param>
public sealed record CachedPrefix(int Held, int[] Places);

/// <summary>A cache and its lookup result for each sequence.</summary>
public sealed record CachedPrefixes(PrefixCache Cache, IReadOnlyList<CachedPrefix> Of);

/// <summary>The tokens that the sequences of a packed batch read from a cache and write to it.</summary>
/// <param name="Offsets">[sequences + 1] The start of each sequence's entries in <paramref name="Held"/>.</param>
/// <param name="Held">The places of the cached tokens between a sequence's shared prefix and its packed tokens.</param>
/// <param name="Computed">Packed rows whose keys and values are put into the cache.</param>
/// <param name="Places">The place in the cache for each of those rows.</param>
public sealed record PackedPrefixes(PrefixCache Cache, int[] Offsets, int[] Held, int[] Computed, int[] Places);
