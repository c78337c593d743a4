using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Native;

namespace SelfJudge.Modeling.Hosting;

/// <summary>The prefix caches of a host on a CPU: one for each shape of model. Any worker may ask for one.</summary>
/// <param name="trains">Whether the host has a model that is trained.</param>
internal sealed class HostPrefixes(ModelHostOptions options, Func<bool> trains)
{
    // Without a stated size, a cache holds so many tokens, within this part of the free memory.
    private const int UsualTokens = 32_768, PartOfFreeMemory = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (PrefixCache Cache, bool IsOfTraining)> _caches = [];

    /// <summary>Tokens that are held.</summary>
    public int Count => _caches.Values.Sum(held => held.Cache.Count);

    /// <summary>Null for a model with recurrent blocks: their state cannot be had from the tokens that a cache holds.</summary>
    public PrefixCache? Of(DecoderConfig config)
    {
        if (config.Recurrent is not null)
            return null;
        lock (_lock)
        {
            if (!_caches.TryGetValue(ShapeOf(config), out var held))
                _caches[ShapeOf(config)] = held = (new PrefixCache(config, BytesFor(config)), trains());
            return held.Cache;
        }
    }

    /// <summary>Forgets all tokens, because weights may change.</summary>
    public void Clear()
    {
        // Their memory stays: the system would hand it out anew for each step, page by page, which took up to half of the judging's time.
        foreach (var (cache, _) in _caches.Values)
            cache.Clear();
    }

    /// <summary>Frees the caches that none of these models can use, and those whose size is no longer right.</summary>
    public void KeepOnlyFor(IEnumerable<DecoderConfig> models)
    {
        var shapes = models.Select(ShapeOf).ToHashSet();
        foreach (var (shape, held) in _caches.Where(c => !shapes.Contains(c.Key) || c.Value.IsOfTraining != trains()).ToList())
        {
            held.Cache.Dispose();
            _caches.Remove(shape);
        }
    }

    public void Release() => KeepOnlyFor([]);

    // A long batch fills any cache with prompts that never return, so a small model's must not outgrow its weights.
    internal static long UsualBytes(DecoderConfig config, long freeBytes)
    {
        var weights = ParameterLayout.Of(config).Size * sizeof(float);
        return Math.Min(KvCache.BytesOf(config, 1, UsualTokens), Math.Min(weights, freeBytes / PartOfFreeMemory));
    }

    private static string ShapeOf(DecoderConfig config) =>
        string.Join(' ', config.AttentionLayers.Select(layer => config.HeadsOf(layer).KeyValueWidth));

    // Training's memory is planned, and each of its steps empties the cache anyway.
    private long BytesFor(DecoderConfig config) => options.StatesPrefixCacheBytes || trains() ? options.PrefixCacheBytes
        : Math.Max(options.PrefixCacheBytes, UsualBytes(config, SystemMemory.Available ?? 0));
}
