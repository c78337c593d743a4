using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Probes;
using SelfJudge.Tests.Shared;
using SelfJudge.World;

namespace SelfJudge.Modeling.Tests.Hosting;

/// <summary>Probe, reference and update from the traces of sampling. The oracle is a host that keeps none.</summary>
public sealed class SampleTraceTests
{
    private const int Layers = 7, Prompts = 3, Samples = 4, Steps = 2;

    [SlowTheory]
    [InlineData("llama", 16, 5, 6)]
    [InlineData("llama", 64, 6, 6)]
    [InlineData("qwen3-bias", 32, 5, 6)]
    [InlineData("gemma2", 16, 5, 6)]
    [InlineData("mixtral", 16, 5, 6)]
    [InlineData("llama", 16, 3, 2)] // the probe reads adapted layers
    [InlineData("llama", 16, 0, 0)]
    [InlineData("llama", 8, 5, 0)] // decoding has other bits than reading
    [InlineData("mistral", 16, 5, 0)] // and so it has beyond a window
    public async Task Training_keeps_its_bits(string family, int headDim, int firstLayer, int reusesOfPair)
    {
        using var plain = await Host(family, headDim, bytes: 0);
        using var host = await Host(family, headDim);

        Assert.Equal(await Train(plain, firstLayer), await Train(host, firstLayer));

        // Policy and reference read two samples of each prompt in the update. Before it, probe and reference read all.
        var reuses = Steps * Prompts * 2 * reusesOfPair;
        Assert.Equal((0, reuses), (plain.Store.Traces!.Reused, host.Store.Traces!.Reused));
        Assert.Equal(0, host.Store.Traces.Bytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cache_that_holds_a_part_of_a_step_changes_no_bit(bool checkpointing)
    {
        using var plain = await Host(bytes: 0);
        using var host = await Host(bytes: 250_000);
        var optimizer = new OptimizerOptions(GradientCheckpointing: checkpointing) { SharePasses = true };

        Assert.Equal(await Train(plain, 5, optimizer), await Train(host, 5, optimizer));

        Assert.InRange(host.Store.Traces!.Reused, 1, Steps * Prompts * 12 - 1);
    }

    [Theory]
    [InlineData(1, false, true, 12)]
    [InlineData(20, false, true, 12)]
    [InlineData(20, true, false, 12)]
    [InlineData(20, true, true, 0)]
    public async Task A_base_models_samples_are_read_once_and_then_dropped(int tokens, bool endsOtherwise,
        bool isScored,
        int reused)
    {
        using var plain = await Host(bytes: 0);
        using var host = await Host();
        var asked = (await Sample(host, "m", tokens))
            .Select(s => endsOtherwise ? s with { Response = [.. s.Response, 9, 9] } : s)
            .Select(s => isScored ? Probed(s) : Probed(s) with { Scored = null }).ToList();

        Assert.Equal(await Read(plain, asked), await Read(host, asked));

        Assert.Equal((reused, 0), (host.Store.Traces!.Reused, host.Store.Traces.Bytes));
    }

    [Fact]
    public async Task Samples_that_nobody_reads_stay_within_the_limit()
    {
        using var host = await Host(bytes: 250_000);

        await Sample(host, "m");
        await host.Copy("m", () => true);

        Assert.InRange(host.Store.Traces!.Bytes, 100_000, 250_000);
    }

    [Fact]
    public async Task Nothing_is_taken_from_other_weights()
    {
        using var host = await Host();
        using var other = await Host(seed: 4);
        var asked = (await Sample(host, "m")).ConvertAll(Probed);

        await host.SetWeightsAsync("m", await other.WeightsAsync("m"));

        Assert.Equal(await Read(other, asked), await Read(host, asked));
    }

    private static async Task<List<double>> Train(ModelHost host, int firstLayer, OptimizerOptions? optimizer = null)
    {
        var lora =
            new LoraConfig(3, 6, Projection.Modules) { Layers = [.. Enumerable.Range(0, Layers).Skip(firstLayer)] };
        var spec = new TrainingSpec("policy", "m", "m", lora, 1, optimizer ?? new() { SharePrefixes = true });
        await using var training = await host.OpenTrainingAsync(spec, default);
        var figures = new List<double>();
        for (var step = 0; step < Steps; step++)
        {
            var samples = await Sample(host, "policy");
            figures.AddRange(await Read(host, samples.ConvertAll(Probed)));
            var pairs =
                samples.Chunk(Samples).Select(s => new PreferencePair(s[0].Prompt, s[0].Response, s[2].Response));
            figures.Add((await training.StepAsync(new PreferenceObjective([.. pairs], new PreferenceLoss()),
                0.03)).Loss);
        }
        var weights = await host.Copy("policy", () => Ops.ToArray(host.Find("policy").Trained.Flat));
        return [.. figures, .. weights];
    }

    // The prompts have a common beginning, which all but the first take from the prefix cache.
    private static async Task<List<ResponseSequence>> Sample(ModelHost host, string model, int tokens = 20)
    {
        var samples = new List<ResponseSequence>();
        for (var i = 0; i < Prompts; i++)
        {
            int[] prompt = [.. TestModels.Tokens(33, 1), .. TestModels.Tokens(3 + i, (ulong)i + 2)];
            var asked = new SamplePrompt(prompt, [1, 2, 3, 4], new() { MaxNewTokens = tokens });
            samples.AddRange((await host.SampleAsync(model, asked, null, default)).Select(s =>
                new ResponseSequence(prompt, s.Ids)));
        }
        return samples;
    }

    private static StatePrompt Probed(ResponseSequence sample)
    {
        var start = sample.Prompt.Length;
        var end = start + sample.Response.Length;
        return new([.. sample.Prompt, .. sample.Response, 0, 5, 6, 7], start..(end + 1), Feature.All(Layers),
            start..end);
    }

    private static async Task<List<double>> Read(ModelHost host, List<StatePrompt> asked) =>
    [
        .. (await host.StatesAsync("m", asked, null, default)).SelectMany(IEnumerable<double> (answer) =>
            [answer.LogProb ?? 1, answer.Tokens, .. Feature.All(Layers).SelectMany(feature => answer.States[feature])]),
    ];

    private static async Task<ModelHost> Host(string family = "llama", int headDim = 16,
        long bytes = 1 << 30, ulong seed = 3)
    {
        var config = TestModels.Config(family) with
        {
            VocabSize = BuiltInWorld.Meadow.Words.Count,
            NumHiddenLayers = Layers,
            HeadDim = headDim,
            EosTokenIds = [.. Enumerable.Range(0, 5)],
            Experts = family == "mixtral" ? new(4, 2, 12, true, []) : null,
        };
        var host = new ModelHost(new() { Workers = 2, MaxForwardTokens = 150, TraceBytes = bytes });
        host.Store.Traces!.IsProbed = true;
        await host.LoadAsync("m", new(null, new InitialModel(config, seed, WorldTokenizer.Create()), null, "world"),
            default);
        return host;
    }
}
