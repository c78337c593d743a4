using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Workers;

namespace SelfJudge.Modeling.Planning;

/// <summary>The largest workload that a training stage puts on a host.</summary>
public sealed record StageLoad
{
    public required DecoderConfig Config { get; init; }

    /// <summary>The adapter that is trained; null where all weights are.</summary>
    public LoraConfig? Lora { get; init; }

    /// <summary>Bytes of an element of the frozen base weights: 4 for float32, 2 for bfloat16.</summary>
    public int FrozenBytes { get; init; } = 4;

    /// <summary>Whether frozen matrices have a copy in eight bits.</summary>
    public bool HasEightBits { get; init; }

    /// <summary>The base weights that are held quantized; null where none are.</summary>
    public QuantizedSize? Quantized { get; init; }

    /// <summary>Whether the device is a CPU; a GPU otherwise.</summary>
    public bool IsCpu { get; init; }

    /// <summary>Workers among which a batch is divided, each with a gradient of its own.</summary>
    public int Workers { get; init; } = 1;

    /// <summary>Whether the workers train as one, with one gradient and the activations of one batch.</summary>
    public bool SharePasses { get; init; }

    public bool GradientCheckpointing { get; init; }

    /// <summary>Whether a GPU trains all weights in the type of frozen ones, with float32 master weights.</summary>
    public bool MixedPrecision { get; init; }

    /// <summary>Whether a GPU that trains all weights leaves master weights and moments in the host's memory.</summary>
    public bool Offload { get; init; }

    /// <summary>Whether the stage needs its base weights only for initialisation, so that offloading frees them.</summary>
    public bool OnlyStartsFromBase { get; init; }

    /// <summary>Packed tokens that a worker passes forward and backward at once, unless one item is longer.</summary>
    public int MaxTokensPerBatch { get; init; } = 4096;

    /// <summary>The tokens in each training item of a step. An item is a sequence, or a pair with its prompt counted twice.</summary>
    public IReadOnlyList<int> Trained { get; init; } = [];

    /// <summary>Tokens of the prompts that are sampled; none where the stage samples nothing.</summary>
    public IReadOnlyList<int> Prompts { get; init; } = [];

    /// <summary>Samples of each prompt.</summary>
    public int Samples { get; init; }

    /// <summary>The longest answer in tokens.</summary>
    public int MaxNewTokens { get; init; }

    /// <summary>Tokens of the judge prompts of a step.</summary>
    public IReadOnlyList<int> Judged { get; init; } = [];

    /// <summary>As <see cref="ModelHostOptions.MaxForwardTokens"/>.</summary>
    public int MaxForwardTokens { get; init; } = new ModelHostOptions().MaxForwardTokens;

    /// <summary>As <see cref="ModelHostOptions.PrefixCacheBytes"/>.</summary>
    public long PrefixCacheBytes { get; init; } = new ModelHostOptions().PrefixCacheBytes;

    /// <summary>As <see cref="ModelHostOptions.MaxActiveSequences"/>, per worker.</summary>
    public int MaxActiveSequences { get; init; } = new ModelHostOptions().MaxActiveSequences;

    /// <summary>The number of gradient buffers, which is also the number of batches trained on at once.</summary>
    public int Trainers => SharePasses ? 1 : Workers;

    internal bool Offloads => Offload && Lora is null && !IsCpu;

    /// <summary>Bytes of an element of what is trained, as the policy computes with it.</summary>
    internal int WorkingBytes => MixedPrecision && Lora is null && !IsCpu ? FrozenBytes : ModelMemory.FloatBytes;

    public long TrainedParameters => Lora is null ? ModelMemory.Parameters(Config) : ModelMemory.Parameters(Config, Lora);
}

/// <summary>Bytes for one purpose.</summary>
/// <param name="OnDevice">Whether the bytes are in device memory rather than host memory.</param>
public sealed record MemoryItem(string Role, long Bytes, bool OnDevice = true);

/// <summary>The memory of a stage by role.</summary>
public static class StageMemory
{
    public const string Base = "base weights", Policy = "policy weights", Adapter = "adapter", Gradients = "gradients",
        Optimizer = "optimizer state", Masters = "master weights",
        Cache = "key-value cache", Activations = "activations", Checkpoint = "checkpoint in writing", Reserve = "CUDA and its allocator";

    /// <summary>
    /// The memory held throughout the stage: base weights (also the reference and the judge), the policy's weights or adapter, a gradient
    /// per worker, AdamW's two moments, and master weights if the policy's are below float32 or the optimizer is offloaded.
    /// </summary>
    public static IReadOnlyList<MemoryItem> Held(StageLoad load)
    {
        var trained = ModelMemory.FloatBytes * load.TrainedParameters;
        var frozen = ModelMemory.Parameters(load.Config) - (load.Quantized?.Parameters ?? 0);
        var eightBits = load.HasEightBits ? frozen + frozen * ModelMemory.FloatBytes / EightBitProduct.Block : 0;
        return
        [
            .. load is { Offloads: true, OnlyStartsFromBase: true } ? []
                : new[] { new MemoryItem(Base, load.FrozenBytes * frozen + eightBits + (load.Quantized?.Bytes ?? 0)) },
            new(load.Lora is null ? Policy : Adapter, load.WorkingBytes * load.TrainedParameters),
            new(Gradients, load.Trainers * trained),
            new(Optimizer, 2 * trained, !load.Offloads),
            .. load.Offloads || load.WorkingBytes < ModelMemory.FloatBytes ? [new(Masters, trained, !load.Offloads)]
                : Array.Empty<MemoryItem>(),
        ];
    }

    /// <summary>
    /// The stage's peak memory: the held items, the key-value cache if every answer reaches its limit, the largest activations among
    /// training, judging and prefill (which run in turn), and a host copy of the trained state for writing a checkpoint. On a CPU, packed
    /// matrix copies add to judging and prefill but are freed before a step, and the prefix cache adds to all three.
    /// </summary>
    public static IReadOnlyList<MemoryItem> Peak(StageLoad load)
    {
        var cache = load.Prompts.Count == 0 ? 0 : CacheBytes(load) + SampledBytes(load);
        var activations = Math.Max(TrainingBytes(load), ForwardBytes(load) + PackedBytes(load)) + PrefixBytes(load);
        return
        [
            .. Held(load),
            .. cache == 0 ? [] : new[] { new MemoryItem(Cache, cache) },
            new(Activations, activations),
            .. load.IsCpu ? [] : new[] { new MemoryItem(Reserve, GpuMemory.Reserve(activations)) },
            new(Checkpoint, 3 * ModelMemory.FloatBytes * load.TrainedParameters, OnDevice: false),
        ];
    }

    /// <summary>The largest packed batch of each worker, in tokens.</summary>
    public static IReadOnlyList<long> PackedTokens(IReadOnlyList<int> lengths, int workers, int maxTokens) =>
        [.. WorkShares.Balance(lengths, workers)
            .Select(share => WorkShares.Batches(share, i => lengths[i], maxTokens).Max(batch => (long?)batch.Sum(i => (long)lengths[i]))
            ?? 0)];

    /// <summary>
    /// The largest packed batch of each worker, in tokens, for sequences that may share prefixes. The sharing is not known in advance, so
    /// this assumes the worst case, in which nothing is shared.
    /// </summary>
    public static IReadOnlyList<long> SharedTokens(IReadOnlyList<int> lengths, int workers, int maxTokens)
    {
        long total = lengths.Sum(n => (long)n), longest = lengths.DefaultIfEmpty().Max();
        var most = Math.Min(Math.Max(maxTokens, longest), total / workers + longest); // see WorkShares.Balance
        return [.. Enumerable.Range(0, workers).Select(i => Math.Clamp(total - i * most, 0, most))];
    }

    /// <summary>Sequences that all workers together generate at once.</summary>
    public static int ActiveSequences(StageLoad load) => ActivePrompts(load).Count() * load.Samples;

    private static long TrainingBytes(StageLoad load) =>
        PackedTokens(load.Trained, load.Trainers, load.MaxTokensPerBatch)
            .Sum(t => load.IsCpu ? ModelMemory.Training(load.Config, load.Lora, t, load.GradientCheckpointing)
                : new GpuMemory(load).Training(t));

    private static long ForwardBytes(StageLoad load) =>
        new[] { SharedTokens(load.Judged, load.Workers, load.MaxForwardTokens),
            PackedTokens(load.Prompts, load.Workers, load.MaxForwardTokens) }.Max(batches =>
            batches.Sum(t => load.IsCpu ? ModelMemory.Forward(load.Config, load.Lora, t)
                : Math.Max(new GpuMemory(load).Forward(t), new GpuMemory(load).Draws(ActiveSequences(load)))));

    private static long PackedBytes(StageLoad load) =>
        load is { IsCpu: true, Prompts.Count: > 0 } and not { HasEightBits: true, Lora: not null }
        ? ModelMemory.Packed(load.Config, load.Lora, isNarrow: load.Lora is not null && load.FrozenBytes < ModelMemory.FloatBytes,
            load.Lora is null ? null : load.Quantized) : 0;

    private static long PrefixBytes(StageLoad load) =>
        load.IsCpu ? ModelMemory.PrefixCache(load.Config, load.Judged.Sum(n => (long)n), load.PrefixCacheBytes) : 0;

    private static long SampledBytes(StageLoad load)
    {
        if (load is not { IsCpu: true, HasEightBits: false, Lora: { } lora })
            return 0;
        var below = lora.For(load.Config).LayersBelow(load.Config);
        var tokens = load.Prompts.Sum(prompt => prompt + (long)load.Samples * load.MaxNewTokens);
        var each = TraceLayout.Of(load.Config, below, isLearned: true)?.TokenBytes ?? 0;
        return each * Math.Min(tokens, TraceCache.MostTokens);
    }

    private static long CacheBytes(StageLoad load) => (load.IsCpu ? null : new GpuMemory(load).Cache([.. ActivePrompts(load)]))
        ?? ActivePrompts(load).Sum(prompt => ModelMemory.Samples(load.Config, prompt, load.Samples, load.MaxNewTokens));

    // The longest prompts of each worker, as many as it samples at once.
    private static IEnumerable<int> ActivePrompts(StageLoad load) => WorkShares.Balance(load.Prompts, load.Workers).SelectMany(share =>
        share.Select(i => load.Prompts[i]).OrderDescending().Take(Math.Max(1, load.MaxActiveSequences / Math.Max(1, load.Samples))));
}
