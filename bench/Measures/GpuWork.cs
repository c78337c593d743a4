using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Randomness;
using SelfJudge.World;

namespace SelfJudge.Bench.Measures;

/// <summary>A Llama of random weights, by the keys of its <c>config.json</c>.</summary>
internal sealed record LlamaShape(int VocabSize, int HiddenSize, int IntermediateSize, int NumHiddenLayers, int NumAttentionHeads,
    int NumKeyValueHeads);

/// <summary>One piece of work for a GPU. It runs in a process of its own, because an allocator keeps what earlier work took.</summary>
/// <param name="Kind"><see cref="Sampling"/>, <see cref="Dpo"/>, <see cref="Jsft"/> or <see cref="Judging"/>.</param>
/// <param name="Sequences">Of DPO, the pairs.</param>
/// <param name="Tokens">Of each sequence, after its prompt.</param>
internal sealed record GpuWork(string Kind, LlamaShape Shape, int Sequences, int Prompt, int Tokens, string Device = "cuda:0")
{
    public const string Command = "gpu-work", Sampling = "sampling", Dpo = "dpo", Jsft = "jsft", Judging = "judging";

    private const int BatchTokens = 8192;

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };
    private static readonly LoraConfig Lora = new(8, 16, ["q_proj", "v_proj"]);

    /// <summary>Whether sampling replays CUDA graphs.</summary>
    public bool Graphs { get; init; }

    /// <summary>Among how many adapters the sampled sequences are divided.</summary>
    public int Adapters { get; init; } = 1;

    private DecoderConfig Config => new()
    {
        VocabSize = Shape.VocabSize,
        HiddenSize = Shape.HiddenSize,
        IntermediateSize = Shape.IntermediateSize,
        NumHiddenLayers = Shape.NumHiddenLayers,
        NumAttentionHeads = Shape.NumAttentionHeads,
        NumKeyValueHeads = Shape.NumKeyValueHeads,
        HeadDim = Shape.HiddenSize / Shape.NumAttentionHeads,
        MaxPositionEmbeddings = 512,
    };

    /// <summary>Does the work of <see cref="ToJson"/> in this process, and prints microseconds and bytes of the device's memory.</summary>
    public static async Task Run(string json)
    {
        var work = JsonSerializer.Deserialize<GpuWork>(json, Json)!;
        var before = work.UsedBytes();
        using var host = new ModelHost(new ModelHostOptions
        {
            Device = work.Device,
            Dtype = WeightDtype.BFloat16,
            Kernels = TorchKernels.Instance,
            UsesCudaGraphs = work.Graphs,
            Workers = 1,
            MaxForwardTokens = BatchTokens,
        });
        await host.LoadAsync("base", new(null, new InitialModel(work.Config, 1, WorldTokenizer.Create()), null, "world"), default);
        var optimizer = new OptimizerOptions(MaxTokensPerBatch: BatchTokens, GradientCheckpointing: true);
        await using var training = await host.OpenTrainingAsync(new("policy 0", "base", "base", Lora, 1, optimizer), default);
        for (var i = 1; i < work.Adapters; i++)
            await (await host.OpenTrainingAsync(new($"policy {i}", "base", "base", Lora, 1, optimizer), default)).DisposeAsync();
        var seconds = await Rounds.Alternate(3, () => Rounds.Seconds(() => work.Do(host, training)));
        Console.WriteLine($"{(long)(Rounds.Median(seconds[0]) * 1e6)} {work.UsedBytes() - before}");
    }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>What <c>plan</c> computes for the device, for a DPO step.</summary>
    public long PlannedBytes() => StageMemory.Peak(new StageLoad
    {
        Config = Config,
        Lora = Lora,
        FrozenBytes = 2,
        GradientCheckpointing = true,
        MaxTokensPerBatch = BatchTokens,
        Trained = [.. Enumerable.Repeat(2 * (Prompt + Tokens), Sequences)],
    }).Where(item => item.OnDevice).Sum(item => item.Bytes);

    // Each ends with a result on the host, so the device has finished when it returns.
    private Task Do(ModelHost host, IPolicyTraining training)
    {
        var random = new CounterRandom(1);
        int[] Ids(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Below(Shape.VocabSize))];
        var all = Enumerable.Range(0, Sequences);
        return Kind switch
        {
            Sampling => Task.WhenAll(all.Select(i => host.SampleAsync($"policy {i % Adapters}",
                new SamplePrompt(Ids(Prompt), [(ulong)i], new() { MaxNewTokens = Tokens }), Adapters == 1 ? new(Kind, Sequences, i) : null,
                default))),
            Dpo => training.StepAsync(new PreferenceObjective([.. all.Select(_ =>
                new PreferencePair(Ids(Prompt), Ids(Tokens), Ids(Tokens)))], new PreferenceLoss()), 1e-5),
            Jsft => training.StepAsync(new SupervisedObjective([.. all.Select(_ =>
                new SupervisedExample(Ids(Tokens), [.. Enumerable.Repeat(TokenPart.Response, Tokens)]))], new PartWeights(1)), 1e-5),
            _ => host.JudgeAsync("base", [.. all.Select(_ => new EncodedJudgePrompt(Ids(Prompt), 1, 2))], null, default),
        };
    }

    // The allocator gives nothing back, so what a GPU has in use at the end is its peak.
    private long UsedBytes()
    {
        if (Device == TorchDevices.Cpu)
            return ProcessMemory.Peak ?? 0;
        using var smi = Process.Start(new ProcessStartInfo("nvidia-smi", ["--query-gpu=memory.used", "--format=csv,noheader,nounits"])
        {
            RedirectStandardOutput = true,
        })!;
        // Of all GPUs, since nvidia-smi does not number them as CUDA does.
        return smi.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Sum(mebibytes => long.Parse(mebibytes, CultureInfo.InvariantCulture) << 20);
    }
}
