using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Hosting;

/// <summary>The type of frozen base weights. Trained weights and the optimizer's state are float32.</summary>
public enum WeightDtype
{
    /// <summary>float32 on a processor, bfloat16 on a GPU.</summary>
    Auto,

#pragma warning disable CA1720 // The name that users write.
    Float32,
#pragma warning restore CA1720

    /// <summary>Half the memory; weights of other types are rounded when they are read.</summary>
    BFloat16,

    /// <summary>bfloat16 on a CPU, with activations also rounded to bfloat16 in products. Results are off by about 3e-3.</summary>
    Rounded,

#pragma warning disable CA1720 // The name that users write.
    /// <summary>bfloat16 on a CPU, plus an eight-bit copy for sampling and judging. Training stays exact.</summary>
    Int8,
#pragma warning restore CA1720
}

/// <summary>The help text of <see cref="WeightDtype"/>.</summary>
public static class WeightDtypes
{
    /// <summary>The help text of a command-line option that selects the type.</summary>
    public const string Meaning = "The type of frozen weights. auto keeps the file's type on a CPU, which computes in float32, "
        + "and is bfloat16 on a GPU. rounded also rounds "
        + "activations to bfloat16: it needs a CPU with avx512_bf16, is faster, and changes results by about 3e-3. int8 samples and judges "
        + "in eight bits on a CPU with AVX2, which is faster and changes results slightly; training stays exact.";

    /// <summary>The note shown with results that come from rounded products.</summary>
    public const string Rounding = "activations rounded to bfloat16 in products (some 3e-3 off)";

    /// <summary>The note shown with results of a type whose products are inexact; null for the other types.</summary>
    public static string? NoteOn(WeightDtype dtype) => dtype switch
    {
        WeightDtype.Rounded => Rounding,
        WeightDtype.Int8 => "sampling and judging in eight bits",
        _ => null,
    };

    /// <summary>A warning for a GPU without bfloat16; null if the GPU supports it, or if float32 was requested.</summary>
    public static string? WarningFor(WeightDtype dtype, string device) =>
        dtype == WeightDtype.Float32 || CudaCard.Of(device) is not { HasBFloat16: false } card ? null
        : $"{device} ({card.Name}) has no bfloat16, so " + (dtype == WeightDtype.Auto
            ? "weights are held in float32; --dtype bfloat16 halves their memory, but is slow" : "it will be slow; try --dtype float32");

    /// <summary>Parses a type's name as given in an option, and checks it against the device.</summary>
    /// <exception cref="DeviceException">The device does not support the type.</exception>
    public static WeightDtype Resolve(string name, string device)
    {
        var dtype = Enum.Parse<WeightDtype>(name, ignoreCase: true);
        if (Problem(dtype, device) is { } problem)
            throw new DeviceException($"dtype {name}: {problem}");
        return dtype;
    }

    /// <summary>Whether a CPU holds matrices of 16 bits only as they are.</summary>
    internal static bool KeepsHalves(WeightDtype dtype) => dtype is WeightDtype.Auto or WeightDtype.BFloat16;

    internal static string? Problem(WeightDtype dtype, string device) => dtype switch
    {
        WeightDtype.Rounded or WeightDtype.Int8 when device != TorchDevices.Cpu =>
            "it is for a cpu; on a GPU bfloat16 rounds what enters products anyway",
        WeightDtype.Rounded when RoundedProduct.Problem is { } problem => NeedsLess(problem),
        WeightDtype.Int8 when EightBitProduct.Problem is { } problem => NeedsLess(problem),
        _ => null,
    };

    private static string NeedsLess(string problem) => $"{problem}; bfloat16 needs nothing of the kind, and its products are exact";
}

/// <summary>How a model host uses its device.</summary>
public sealed record ModelHostOptions
{
    private readonly long? _prefixCacheBytes;

    public string Name { get; init; } = "host-0";

    /// <summary><c>cpu</c>, or <c>cuda:N</c>.</summary>
    public string Device { get; init; } = TorchDevices.Cpu;

    public WeightDtype Dtype { get; init; }

    /// <summary>Gets a line of progress now and then while a large model is loaded.</summary>
    internal Action<string>? Say { get; init; }

    /// <summary>Other kernels than the device's own, to have a GPU's code run on a processor.</summary>
    internal IKernels? Kernels { get; init; }

    /// <summary>Whether a GPU replays decoding steps from CUDA graphs. It is experimental, and on if SELFJUDGE_CUDA_GRAPHS is 1.</summary>
    internal bool UsesCudaGraphs { get; init; } = Environment.GetEnvironmentVariable(CudaGraphs.Variable) == "1";

    /// <summary>Another recorder than CUDA's, to have the code around it run on a processor.</summary>
    internal Func<IGraphRecorder>? Graphs { get; init; }

    /// <summary>Workers among which a batch is divided on a CPU: its cores. A GPU has one.</summary>
    public int Workers { get; init; } = Environment.ProcessorCount;

    /// <summary>The maximum number of waiting requests; further requests are rejected.</summary>
    public int QueueCapacity { get; init; } = 8192;

    /// <summary>
    /// The maximum number of packed tokens in a worker's forward pass without gradients. On a CPU, the default keeps a layer's activations
    /// in the processor's caches; on a GPU it is larger, to keep the device busy.
    /// </summary>
    public int MaxForwardTokens { get => field > 0 ? field : Device == TorchDevices.Cpu ? 1024 : 8192; init; }

    /// <summary>
    /// The memory on a CPU for caching the keys and values of earlier sequences' prefixes. If it is not set, a host that does not train
    /// uses more than the default: enough for 32,768 tokens, up to an eighth of the free memory and the size of the
    /// model's weights in float32.
    /// </summary>
    public long PrefixCacheBytes { get => _prefixCacheBytes ?? 64 << 20; init => _prefixCacheBytes = value; }

    /// <summary>Whether sampling uses the prefix cache. A benchmark that repeats its prompts switches that off.</summary>
    internal bool CachesPrompts { get; init; } = true;

    /// <summary>The memory for the traces of samples; null is an eighth of what is free.</summary>
    internal long? TraceBytes { get; init; }

    internal bool StatesPrefixCacheBytes => _prefixCacheBytes is not null;

    /// <summary>The memory for the keys and values of all running generations. Null means half of the memory that is free when generation
    /// begins; on a GPU, half of what the models leave free.</summary>
    public long? KeyValueCacheBytes { get; init; }

    /// <summary>Sequences that a worker generates at once.</summary>
    public int MaxActiveSequences { get; init; } = 512;

    /// <summary>The number of tokens that running generations advance before other requests get a turn; fewer if they are slow.</summary>
    public int SliceTokens { get; init; } = 8;

    /// <summary>The sampling speed of a simulated device, in tokens a second. The host waits after its work to match it. This shows how
    /// a cluster of such devices would do. Null where nothing is simulated.</summary>
    public double? SimulatedSpeed { get; init; }

    /// <summary>The training speed of a simulated device, in tokens a second.</summary>
    public double? SimulatedTrainingSpeed { get; init; }

    /// <summary>How long an idle host waits for further requests after the first, so that they form one batch.</summary>
    public TimeSpan BatchWindow { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>How long the members of a cohort wait for each other while the host has nothing else to do.</summary>
    public TimeSpan CohortTimeout { get; init; } = TimeSpan.FromMinutes(2);
}
