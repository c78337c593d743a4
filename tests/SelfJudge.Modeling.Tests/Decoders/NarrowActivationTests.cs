using System.Numerics.Tensors;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Decoders;

/// <summary>A GPU's kernels with bfloat16 activations, against float32 on the same weights and the same batch.</summary>
public sealed class NarrowActivationTests
{
    public static TheoryData<string> Families => TransformersTests.Families;

    [Theory]
    [MemberData(nameof(Families))]
    public void Log_probabilities_and_an_adapters_gradient_are_near_those_of_float32(string family)
    {
        using var weights = ReadWithAllExperts(TransformersTests.PathOf(family));
        using var adapter = TestModels.Adapter(weights.Config);
        int[] Tokens(int count, ulong seed) => TestModels.Tokens(count, seed, 256);
        var batch = new ResponseBatch([(Tokens(6, 1), Tokens(30, 2)), (Tokens(6, 1), Tokens(17, 3)), (Tokens(2, 4), Tokens(9, 5))], true);
        var (expected, actual) = (Pass(TestModels.Model(weights, adapter), batch, false), Pass(Narrow(weights, adapter), batch, false));
        AssertNear(expected, actual, 0.03, 0.1);
        Assert.Equal(actual.Gradient, Pass(Narrow(weights, adapter), batch, checkpointing: true).Gradient);
    }

    [SlowTheory]
    [MemberData(nameof(Families))]
    public async Task What_is_sampled_has_nearly_its_log_probabilities_in_float32(string family)
    {
        using var weights = ReadWithAllExperts(TransformersTests.PathOf(family));
        using var adapter = TestModels.Adapter(weights.Config);
        var prompt = TestModels.Tokens(5, 1, 256);
        var sampled = await Sample(Narrow(weights, adapter), prompt);
        var batch = new ResponseBatch([.. sampled.Select(sample => (prompt, sample.Ids))]);
        var nats = MeanDistance(Pass(TestModels.Model(weights, adapter), batch, false).LogProbs,
            [.. sampled.SelectMany(sample => sample.LogProbs)]);
        TestContext.Current.TestOutputHelper!.WriteLine($"{nats:0.0000} nats a token");
        Assert.InRange(nats, 1e-5, 0.03);
    }

    [Theory, ThirdPartyData]
    [InlineData("more/mixtral")]
    [InlineData("more/qwen3-moe")]
    [InlineData("more/qwen3-moe-nonorm")]
    public void Rounding_changes_a_tokens_experts_only_in_a_close_call_and_all_tokens_before_it_are_near_float32(string family)
    {
        const int Sequences = 64, Length = 8;
        using var weights = Read(TransformersTests.PathOf(family));
        using var adapter = TestModels.Adapter(weights.Config);
        var batch = new ResponseBatch([.. Enumerable.Range(0, Sequences).Select(i => TestModels.Tokens(Length + 1, (ulong)i, 256))
            .Select(ids => (ids[..1], ids[1..]))]);
        var wide = Routed(TestModels.Model(weights, adapter), batch);
        var narrow = Routed(Narrow(weights, adapter), batch);
        List<float> distances = [];
        foreach (var sequence in wide.Zip(narrow).Chunk(Length))
            foreach (var (expected, actual) in sequence)
            {
                var layer = expected.Routes.Zip(actual.Routes).TakeWhile(r => r.First.Experts.SetEquals(r.Second.Experts)).Count();
                if (layer < expected.Routes.Length)
                {
                    // The logits are about 1, and rounding moves them by about 0.01. Later tokens attend to this one.
                    Assert.InRange(expected.Routes[layer].Lead, 0, 0.1);
                    break;
                }
                distances.Add(Math.Abs(expected.LogProb - actual.LogProb));
            }
        TestContext.Current.TestOutputHelper!.WriteLine($"{distances.Count} tokens, {distances.Average():0.0000} nats a token");
        Assert.InRange(distances.Count, Sequences * Length * 3 / 4, Sequences * Length);
        Assert.InRange(distances.Average(), 1e-5, 0.02);
    }

    [Fact, ThirdPartyData]
    public Task A_trained_model_samples_and_learns_nearly_as_in_float32() =>
        AssertNearOnItsOwnSamples(TestData.Path("shared/stories260k"), [1, 403, 407, 261, 378], 0.03);

    /// <summary>SELFJUDGE_MODEL names the folder of a chat model. In float32 it must draw the very tokens of a processor.</summary>
    [SlowFact]
    public async Task So_does_a_chat_model()
    {
        var folder = Environment.GetEnvironmentVariable("SELFJUDGE_MODEL");
        Assert.SkipWhen(folder is null, "SELFJUDGE_MODEL is not set");
        var (prompt, answers) = (Array.Empty<int>(), new List<string[]>());
        foreach (var kernels in new[] { null, TorchKernels.Instance })
        {
            using var host = new ModelHost(new ModelHostOptions { Kernels = kernels, Workers = 1 });
            await host.LoadAsync("m", new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
            prompt = host.EncoderOf("m").EncodePrompt([new Turn(Role.User, "Why is the sky blue?")]);
            var sampled = await host.SampleAsync("m", new(prompt, [1, 2, 3, 4], new SamplingOptions { MaxNewTokens = 40 }), null, default);
            answers.Add([.. sampled.Select(sample => host.EncoderOf("m").Tokenizer.Decode(sample.Ids))]);
        }
        TestContext.Current.TestOutputHelper!.WriteLine(answers[1][0]);
        Assert.Equal(answers[0], answers[1]);
        await AssertNearOnItsOwnSamples(folder, prompt, 0.05);
    }

    private static async Task AssertNearOnItsOwnSamples(string folder, int[] prompt, double nats)
    {
        using var weights = Read(folder);
        using var adapter = LoraAdapter.Random(weights.Config, new LoraConfig(8, 16, ["q_proj", "v_proj"]), Ops.Cpu, 1);
        var sampled = await Sample(Narrow(weights, adapter), prompt);
        var batch = new ResponseBatch([.. sampled.Select(sample => (prompt, sample.Ids))]);
        var expected = Pass(TestModels.Model(weights, adapter), batch, false);
        Assert.InRange(MeanDistance(expected.LogProbs, [.. sampled.SelectMany(sample => sample.LogProbs)]), 1e-5, nats);
        AssertNear(expected, Pass(Narrow(weights, adapter), batch, true), nats, 0.1);
    }

    private static DecoderWeights Read(string folder) =>
        ModelFolder.ReadWeights(folder, ModelFolder.ReadConfig(folder), Ops.Cpu, ScalarType.BFloat16);

    // A router's choice is a step: where two experts are nearly level, rounding sends a token to the other one, and moves its
    // log-probability by up to a nat. Which tokens that hits depends on the processor. With all experts at work there is no step.
    private static DecoderWeights ReadWithAllExperts(string folder)
    {
        var config = ModelFolder.ReadConfig(folder);
        if (config.Experts is { } experts)
            config = config with { Experts = experts with { PerToken = experts.Count } };
        return ModelFolder.ReadWeights(folder, config, Ops.Cpu, ScalarType.BFloat16);
    }

    // For each token and router: the chosen experts, and how far the last of them is ahead of the next.
    private static (float LogProb, (HashSet<int> Experts, float Lead)[] Routes)[] Routed(DecoderModel model, ResponseBatch batch)
    {
        using var scope = Ops.Scope();
        var experts = model.Config.Experts!;
        var tape = new Tape(batch.Batch);
        var logProbs = TokenLogProbs.Forward(model, model.Hidden(batch.Batch, tape), batch.Rows, batch.Targets);
        var routers = tape.Layers.Select(layer => layer.Sublayers[^1].Kept).Where(kept => kept.Parts.Count > 0)
            .Select(kept => Ops.ToArray(kept["logits"]).Chunk(experts.Count).ToArray()).ToList();
        Assert.NotEmpty(routers);
        return [.. batch.Rows.Select((row, i) => (logProbs[i], routers.Select(logits => Route(logits[row])).ToArray()))];

        (HashSet<int>, float) Route(float[] logits)
        {
            var ranked = logits.Index().OrderByDescending(logit => logit.Item).ToList();
            return ([.. ranked.Take(experts.PerToken).Select(logit => logit.Index)],
                ranked[experts.PerToken - 1].Item - ranked[experts.PerToken].Item);
        }
    }

    private static DecoderModel Narrow(DecoderWeights weights, LoraAdapter adapter) => new(weights, adapter, TorchKernels.Instance);

    private static Task<SampledSequence[]> Sample(DecoderModel model, int[] prompt)
    {
        using var engine = new GenerationEngine(model, 64);
        var job = new GenerationJob(new SamplePrompt(prompt, [1, 2, 3, 4], new SamplingOptions { MaxNewTokens = 40 }), default);
        for (engine.Admit([job], 0); engine.Active > 0;)
            engine.Step(null, 8);
        return job.Result;
    }

    private static (float[] LogProbs, float[] Gradient) Pass(DecoderModel model, ResponseBatch batch, bool checkpointing)
    {
        using var scope = Ops.Scope();
        using var gradient = model.Adapter!.NewLike();
        var tape = new Tape(batch.Batch, checkpointing);
        var hidden = model.Hidden(batch.Batch, tape);
        Assert.Equal(model.Kernels is TorchKernels ? ScalarType.BFloat16 : ScalarType.Float32, tape.Last!.dtype);
        var (logProbs, dHidden) = TokenLogProbs.Backward(model, hidden, batch.Rows, batch.Targets, [.. batch.Rows.Select(_ => 1f)], null);
        model.Backward(tape, dHidden, null, gradient);
        return (logProbs, Ops.ToArray(gradient.Buffer.Flat));
    }

    // Nats a token, and the gradient's distance as a share of its length.
    private static void AssertNear((float[] LogProbs, float[] Gradient) expected, (float[] LogProbs, float[] Gradient) actual, double nats,
        double share)
    {
        var found = (Nats: MeanDistance(expected.LogProbs, actual.LogProbs),
            Share: TensorPrimitives.Distance(expected.Gradient, actual.Gradient) / TensorPrimitives.Norm(expected.Gradient));
        TestContext.Current.TestOutputHelper!.WriteLine($"{found.Nats:0.0000} nats a token, {found.Share:0.0 %} of the gradient");
        Assert.InRange(found.Nats, 0, nats);
        Assert.InRange(found.Share, 0, share);
    }

    private static double MeanDistance(float[] a, float[] b) => a.Zip(b, (x, y) => Math.Abs(x - y)).Average();
}
