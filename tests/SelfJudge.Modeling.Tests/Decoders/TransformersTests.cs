using System.Numerics.Tensors;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tests.Decoders;

/// <summary>Tiny models of every family, as transformers wrote them, against the numbers that it computed in float64.</summary>
public sealed class TransformersTests : IDisposable
{
    private static readonly IKernels[] Both = [CpuKernels.Instance, TorchKernels.Instance];

    private readonly TemporaryFolder _folder = new();

    /// <summary>Those of tests/data/families. Their golden files also have gradients and an adapter.</summary>
    public static TheoryData<string> Own => [.. OwnNames];

    public static TheoryData<string> Families => TestData.HasThirdParty ? [.. WithoutGoldenGradients, .. Own] : Own;

    public static TheoryData<string> WithoutGoldenGradients =>
    [
        "llama-gqa", "mistral-window8", "qwen2", "qwen3", "gemma2", "gemma3-text", "granite", "olmo2", "phi3", "smollm3", "more/mixtral",
        "more/qwen3-moe", "more/qwen3-moe-nonorm",
    ];

    private static string[] OwnNames => ["gemma3", "ministral3", "olmo3", "granite4", "lfm2", "qwen3.5", "gemma4", "gemma4-text"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Families))]
    [InlineData("more/phi3-longrope", Traits = ["Data", "ThirdParty"])]
    public void Every_token_has_its_log_probability_also_after_the_model_is_written_and_read_again(string family)
    {
        using var weights = Read(PathOf(family));
        ModelFolder.Write(_folder.In("again"), weights.Config, weights.Buffer.ToArrays(), ModelFolder.ReadTokenizer(PathOf(family)));
        using var again = Read(_folder.In("again"));
        Assert.Equivalent(weights.Config, again.Config, strict: true);
        foreach (var (ids, expected) in Sequences(family).Zip(Golden<float[][]>(family, "token_logprobs")))
            foreach (var kernels in Both)
                TestModels.AssertClose(expected, LogProbs(new DecoderModel(again, null, kernels, Positions(again, ids)), ids), 1e-5f);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Sampling_through_the_cache_gives_the_numbers_of_a_whole_pass(string family)
    {
        using var weights = Read(PathOf(family));
        var hasGreedy = !family.StartsWith("more", StringComparison.Ordinal);
        var prompt = hasGreedy ? Golden<int[]>(family, "greedy_from") : Sequences(family)[0][..5];
        foreach (var kernels in Both)
        {
            var model = new DecoderModel(weights, null, kernels);
            var sampled = Greedy(model, prompt);
            TestModels.AssertClose(LogProbs(model, [.. prompt, .. sampled.Ids]).AsSpan(prompt.Length - 1), sampled.LogProbs, 1e-5f);
            if (hasGreedy)
                Assert.Equal(Golden<int[]>(family, "greedy")[..sampled.Ids.Length], sampled.Ids);
        }
    }

    [Theory, ThirdPartyData]
    [MemberData(nameof(WithoutGoldenGradients))]
    public void The_gradient_of_every_parameter_is_the_slope_of_the_log_probability(string family) => AssertGradient(PathOf(family));

    [Theory]
    [MemberData(nameof(Own))]
    public void The_gradient_of_every_parameter_is_that_of_transformers(string family)
    {
        using var weights = Read(PathOf(family));
        var golden = Golden<Dictionary<string, float[]>>(family, "gradients");
        foreach (var kernels in Both)
        {
            var model = TestModels.Model(weights, kernels: kernels);
            var gradient = Gradient(model, Sequences(family)[0], checkpointing: false);
            Assert.Equal(gradient, Gradient(model, Sequences(family)[0], checkpointing: true));
            Assert.All(weights.Buffer.Layout.Parameters, p =>
            {
                // transformers has a layer's scalar as a buffer, which is not trained.
                var expected = p.Name.EndsWith("layer_scalar", StringComparison.Ordinal) ? [0, 0] : golden[p.Name];
                var own = gradient[(int)p.Offset..(int)(p.Offset + p.Size)];
                Assert.Equal(expected[0], TensorPrimitives.Norm(own), 2e-4 * expected[0]);
                Assert.Equal(expected[1], own.Select((value, i) => value * Math.Cos(i)).Sum(), 2e-4 * expected[0]);
            });
        }
    }

    [Theory]
    [MemberData(nameof(Own))]
    public void PEFTs_adapter_gives_its_log_probabilities_also_when_it_is_copied_or_merged(string family)
    {
        var (given, expected) = (Path.Combine(PathOf(family), "adapter"), Golden<float[]>(family, "adapter_logprobs"));
        ModelConversion.Convert(PathOf(family), given, merge: false, bf16: false, _folder.In("copied"));
        ModelConversion.Convert(PathOf(family), given, merge: true, bf16: false, _folder.In("merged"));
        using DecoderWeights weights = Read(_folder.In("copied")), merged = Read(_folder.In("merged"));
        foreach (var folder in new[] { given, _folder.In("copied/adapter") })
        {
            using var adapter = AdapterFolder.Read(folder, weights.Config, Ops.Cpu);
            TestModels.AssertClose(expected, LogProbs(TestModels.Model(weights, adapter), Sequences(family)[1]), 1e-5f);
            Assert.NotEmpty(AdapterFolder.ReadConfig(folder).Config.TargetModules);
        }
        TestModels.AssertClose(expected, LogProbs(TestModels.Model(merged), Sequences(family)[1]), 1e-5f);
    }

    /// <summary>What the golden models leave at values that change little or nothing.</summary>
    [Theory, ThirdPartyData]
    [InlineData("gemma2", """{"attn_logit_softcapping": 0.5, "final_logit_softcapping": 1.0, "query_pre_attn_scalar": 5}""")]
    [InlineData("gemma3-text", """{"layer_types": ["sliding_attention", "full_attention"], "sliding_window": 8}""")]
    [InlineData("smollm3", """{"no_rope_layers": [1, 0]}""")]
    [InlineData("phi3", """{"rope_parameters": {"rope_theta": 10000.0, "partial_rotary_factor": 0.75}}""")]
    public void Caps_scales_and_other_rotations_change_the_numbers_alike_in_both_kernels(string family, string keys)
    {
        var (folder, ids) = (Changed(family, keys), Sequences(family)[0]);
        using var weights = Read(folder);
        var found = LogProbs(TestModels.Model(weights), ids);
        TestModels.AssertClose(LogProbs(TestModels.Model(weights, kernels: TorchKernels.Instance), ids), found, 1e-5f);
        Assert.True(TensorPrimitives.Distance(Golden<float[][]>(family, "token_logprobs")[0], found) > 0.01);
        var (model, sampled) = (TestModels.Model(weights), Greedy(TestModels.Model(weights, kernels: TorchKernels.Instance), ids[..5]));
        TestModels.AssertClose(LogProbs(model, [.. ids[..5], .. sampled.Ids]).AsSpan(4), sampled.LogProbs, 1e-5f);
        AssertGradient(folder);
    }

    [Fact, ThirdPartyData]
    public void Gemma_3s_older_keys_mean_what_its_newer_ones_do()
    {
        var older = ModelFolder.ReadConfig(Changed("gemma3-text", """
            {"layer_types": null, "rope_parameters": null, "sliding_window_pattern": 2, "rope_theta": 500.0, "rope_local_base_freq": 50.0,
             "rope_scaling": {"rope_type": "linear", "factor": 8.0}}
            """));
        Assert.Equal([true, false], older.SlidingLayers!);
        var tables = RotaryFrequencies.Tables(older, 2);
        Assert.Equal(Math.Sin(Math.Pow(50, -2.0 / 16)), tables[0]!.Sin[8 + 1], 1e-6);
        Assert.Equal(Math.Sin(Math.Pow(500, -2.0 / 16) / 8), tables[1]!.Sin[8 + 1], 1e-6);
        Assert.Equivalent(older, ModelFolder.ReadConfig(Changed("gemma3-text", """
            {"layer_types": ["sliding_attention", "full_attention"], "rope_parameters": {"sliding_attention": {"rope_theta": 50.0},
             "full_attention": {"rope_theta": 500.0, "rope_type": "linear", "factor": 8.0}}}
            """)), strict: true);
    }

    [Theory, ThirdPartyData]
    [InlineData("more/mixtral", """{"num_experts_per_tok": 5}""", "num_experts_per_tok is 5; it must be between 1 and 4")]
    [InlineData("more/qwen3-moe", """{"num_experts": 9}""", "contradict each other")]
    [InlineData("more/qwen3-moe", """{"mlp_only_layers": "all"}""", "not a list of numbers")]
    [InlineData("smollm3", """{"use_sliding_window": true}""", "use_sliding_window is true, which is not supported")]
    [InlineData("smollm3", """{"no_rope_layers": [1]}""", "no_rope_layers names 1 layers")]
    [InlineData("gemma3-text", """{"use_bidirectional_attention": true}""", "which is not supported")]
    [InlineData("gemma2", """{"hidden_activation": "gelu"}""", "supported is gelu_pytorch_tanh")]
    [InlineData("phi3", """{"rope_parameters": {"partial_rotary_factor": 0.2}}""", "an even part")]
    [InlineData("phi3", """{"original_max_position_embeddings": 16, "rope_parameters": {"type": "longrope", "short_factor": [1]}}""",
        "8 numbers")]
    public void An_older_familys_unsupported_key_is_named(string family, string keys, string message) =>
        A_familys_key_that_cannot_be_followed_is_named(family, keys, message);

    [Theory]
    [InlineData("granite4", """{"layer_types": ["mamba", "attention"]}""", "Granite's Mamba layers are not supported")]
    [InlineData("granite4", """{"num_local_experts": 4}""", "Granite's experts are not supported")]
    [InlineData("granite4", """{"position_embedding_type": "nope"}""", "position_embedding_type is nope")]
    [InlineData("lfm2", """{"conv_bias": true}""", "conv_bias is true, which is not supported")]
    [InlineData("lfm2", """{"full_attn_idxs": []}""", "no layer of full_attention")]
    [InlineData("lfm2", """{"layer_types": ["conv"]}""", "for each of 3 layers")]
    [InlineData("gemma4-text", """{"enable_moe_block": true}""", "Gemma 4's experts are not supported")]
    [InlineData("gemma4-text", """{"num_kv_shared_layers": 1}""", "a layer of each kind that shares")]
    [InlineData("gemma4-text", """{"per_layer_config": {"0": {"head_dim": 4}}}""", "per_layer_config may only give")]
    [InlineData("gemma4-text", """{"use_bidirectional_attention": "all"}""", "which is not supported")]
    [InlineData("gemma3", """{"text_config": {"model_type": "llama"}}""", "text_config.model_type is llama")]
    [InlineData("ministral3", """{"quantization_config": {"quant_method": "fp8", "weight_block_size": [96, 96]}}""", "powers of 2")]
    public void A_familys_key_that_cannot_be_followed_is_named(string family, string keys, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidDataException>(() => ModelFolder.ReadConfig(Changed(family, keys))).Message);

    [Theory]
    [MemberData(nameof(Families))]
    public async Task An_adapter_learns_and_is_written_read_merged_and_planned(string family)
    {
        using var host = new ModelHost(new ModelHostOptions { Workers = 2, Dtype = WeightDtype.Float32 });
        await host.LoadAsync("base", new ModelSource(PathOf(family), null, null, "plain"), default);
        var (lora, ids) = (new LoraConfig(2, 4, Projection.Modules), Sequences(family)[0]);
        await using var training = await host.OpenTrainingAsync(new TrainingSpec("policy", "base", "base", lora, 1, new OptimizerOptions()),
            default);
        for (var step = 0; step < 3; step++)
            await training.StepAsync(new PreferenceObjective([new PreferencePair(ids[..4], ids[4..14], ids[14..])], new PreferenceLoss()),
                1e-2);
        await host.SaveAsync("policy", _folder.In("adapter"), PathOf(family));
        ModelConversion.Convert(PathOf(family), _folder.In("adapter"), merge: true, bf16: false, _folder.In("merged"));
        await host.LoadAsync("read", new ModelSource(_folder.In("adapter"), null, "base", "plain"), default);
        await host.LoadAsync("merged", new ModelSource(_folder.In("merged"), null, null, "plain"), default);
        async Task<double> Margin(string model) =>
            (await host.LogProbsAsync(model, [new(ids[..4], ids[4..14]), new(ids[..4], ids[14..])], default)).Aggregate((a, b) => a - b);
        Assert.True(await Margin("policy") > await Margin("base") + 0.1);
        Assert.Equal(await Margin("policy"), await Margin("read"));
        Assert.Equal(await Margin("policy"), await Margin("merged"), 1e-3);
        var described = host.DescriptionOf("read");
        Assert.Equal(described.TrainedParameters, ModelMemory.Parameters(described.Config, lora));
        Assert.Equal(family switch
        {
            "phi3" => ["qkv_proj", "o_proj", "gate_up_proj", "down_proj"],
            "granite4" => [.. Projection.Modules.Take(4), "input_linear", "output_linear"],
            "lfm2" => ["q_proj", "k_proj", "v_proj", "out_proj", "w1", "w3", "w2", "in_proj"],
            "qwen3.5" => ["in_proj_qkv", "in_proj_z", "in_proj_b", "in_proj_a", "out_proj", .. Projection.Modules.Skip(4),
                .. Projection.Modules.Take(4)],
            "gemma4" => [.. Projection.Modules, "per_layer_input_gate", "per_layer_projection"],
            _ => described.Config.Experts is null ? Projection.Modules : Projection.Modules.Take(4),
        }, described.Lora!.TargetModules);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void The_tape_holds_what_is_planned_and_narrow_weights_compute_as_their_values_do(string family)
    {
        using var weights = Read(PathOf(family));
        using var adapter = TestModels.Adapter(weights.Config);
        using var scope = Ops.Scope();
        var tape = new Tape(TestModels.Batch(5, 9));
        _ = TestModels.Model(weights, adapter).Hidden(tape.Batch, tape);
        Assert.Equal(14 * ModelMemory.TapeFloats(weights.Config, adapter.Config),
            tape.Layers.Max(layer => layer.Made.Append(layer.Input).Sum(t => t.NumberOfElements)));
        using var narrow = weights.Clone(ScalarType.BFloat16);
        using var wide = narrow.Clone(ScalarType.Float32);
        var ids = Sequences(family)[0];
        TestModels.AssertClose(LogProbs(TestModels.Model(wide), ids), LogProbs(TestModels.Model(narrow), ids), 1e-6f);
    }

    [Fact, ThirdPartyData]
    public async Task With_LongRoPE_a_long_sequence_does_not_change_the_short_ones_beside_it()
    {
        const string Family = "more/phi3-longrope";
        using var host = new ModelHost(new ModelHostOptions { Workers = 1 });
        await host.LoadAsync("phi", new ModelSource(PathOf(Family), null, null, "plain"), default);
        var ids = Sequences(Family)[0];
        ResponseSequence whole = new(ids[..1], ids[1..]), begun = new(ids[..1], ids[1..16]);
        var together = await host.LogProbsAsync("phi", [whole, begun], default);
        Assert.Equal(Golden<double[][]>(Family, "token_logprobs")[0].Sum(), together[0], 1e-3);
        Assert.Equal((await host.LogProbsAsync("phi", [begun], default))[0], together[1]);
    }

    private static SampledSequence Greedy(DecoderModel model, int[] prompt)
    {
        using var engine = new GenerationEngine(model, 64);
        var job = new GenerationJob(new SamplePrompt(prompt, [1], new SamplingOptions(0, MaxNewTokens: 20)), default);
        for (engine.Admit([job], 0); engine.Active > 0;)
            engine.Step();
        return job.Result.Result[0];
    }

    // Along the gradient itself, and along a random direction, which would show a part that it lacks.
    private static void AssertGradient(string folder)
    {
        const float Step = 0.01f;
        using var weights = Read(folder);
        var (model, ids) = (TestModels.Model(weights), TestModels.Tokens(24, 5, 256));
        var gradient = Gradient(model, ids, checkpointing: false);
        Assert.Equal(gradient, Gradient(model, ids, checkpointing: true));
        TestModels.AssertClose(Gradient(TestModels.Model(weights, kernels: TorchKernels.Instance), ids, false), gradient, 1e-3f);
        foreach (var p in weights.Buffer.Layout.Parameters.Where(p => !p.Name.Contains("experts", StringComparison.Ordinal)
            || p.Name.Contains("experts.1.", StringComparison.Ordinal)))
        {
            var (view, own) = (weights.Buffer.View(p.Name), gradient[(int)p.Offset..(int)(p.Offset + p.Size)]);
            var before = Ops.Floats(view).ToArray();
            foreach (var direction in new[] { own, TestModels.Randoms(own.Length, 1) }.Where(d => TensorPrimitives.Norm(d) > 0))
            {
                double At(float distance)
                {
                    TensorPrimitives.MultiplyAdd(direction, distance / TensorPrimitives.Norm(direction), before, Ops.Floats(view));
                    return LogProbs(model, ids).Sum(value => (double)value);
                }
                // A step that sends a token to another expert makes a jump, which a smaller one does not.
                var expected = TensorPrimitives.Dot(own, direction) / TensorPrimitives.Norm(direction);
                var slopes = new[] { Step, Step / 5, Step / 25 }.Select(h => (Step: h, Slope: (At(h) - At(-h)) / (2 * h)));
                if (!slopes.Any(found => Math.Abs(found.Slope - expected) < 2e-5 / found.Step + 5e-3 * Math.Abs(expected)))
                    Assert.Fail($"{p.Name}: {expected}, by differences {string.Join(", ", slopes)}");
                before.CopyTo(Ops.Floats(view));
            }
        }
    }

    private static float[] Gradient(DecoderModel model, int[] ids, bool checkpointing)
    {
        using var scope = Ops.Scope();
        using var gradient = model.Weights.NewLike();
        var batch = new ResponseBatch([(ids[..1], ids[1..])]);
        var tape = new Tape(batch.Batch, checkpointing);
        var hidden = model.Hidden(batch.Batch, tape);
        var (_, dHidden) = TokenLogProbs.Backward(model, hidden, batch.Rows, batch.Targets, [.. batch.Rows.Select(_ => 1f)], gradient);
        model.Backward(tape, dHidden, gradient, null);
        return Ops.ToArray(gradient.Buffer.Flat);
    }

    internal static float[] LogProbs(DecoderModel model, int[] ids)
    {
        using var scope = Ops.Scope();
        var batch = new ResponseBatch([(ids[..1], ids[1..])]);
        return TokenLogProbs.Forward(model, model.Hidden(batch.Batch), batch.Rows, batch.Targets);
    }

    private static int Positions(DecoderWeights weights, int[] ids) => Math.Max(ids.Length, weights.Config.MaxPositionEmbeddings);

    internal static string PathOf(string family) =>
        TestData.Path(OwnNames.Contains(family) ? $"families/{family}" : $"shared/../golden/{family}");

    internal static DecoderWeights Read(string folder) => ModelFolder.ReadWeights(folder, ModelFolder.ReadConfig(folder), Ops.Cpu);

    private static int[][] Sequences(string family) => Golden<int[][]>(family, "sequences");

    internal static T Golden<T>(string family, string key) =>
        JsonElement.Parse(File.ReadAllText(Path.Combine(PathOf(family), "golden.json"))).GetProperty(key).Deserialize<T>()!;

    private string Changed(string family, string keys)
    {
        var folder = Directory.CreateDirectory(_folder.In($"{Guid.NewGuid():N}")).FullName;
        File.Copy(Path.Combine(PathOf(family), "model.safetensors"), Path.Combine(folder, "model.safetensors"));
        var config = JsonNode.Parse(File.ReadAllText(Path.Combine(PathOf(family), "config.json")))!;
        foreach (var (key, value) in JsonNode.Parse(keys)!.AsObject())
            config[key] = value?.DeepClone();
        File.WriteAllText(Path.Combine(folder, "config.json"), config.ToJsonString());
        return folder;
    }
}
