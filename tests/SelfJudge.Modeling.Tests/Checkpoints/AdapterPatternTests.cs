using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Checkpoints;

/// <summary>Adapters whose modules have ranks and alphas of their own.</summary>
public sealed class AdapterPatternTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TorchSharp.DisposeScope _scope = Ops.Scope();

    public void Dispose()
    {
        _scope.Dispose();
        _folder.Dispose();
    }

    /// <summary>What PEFT's own rule gives: the first key k for which <c>(.*\.)?(k)$</c> matches a module's name counts.</summary>
    [Theory]
    [InlineData("layers.0.self_attn.q_proj", 2, 1.5f)]
    [InlineData("layers.0.self_attn.v_proj", 2, 2f)]
    [InlineData("layers.0.mlp.up_proj", 4, 0.5f)]
    [InlineData("layers.1.self_attn.q_proj", 1, 3f)]
    [InlineData("layers.1.self_attn.v_proj", 1, 4f)]
    [InlineData("layers.1.mlp.up_proj", 4, 1f)]
    public void Each_module_has_the_rank_and_scale_that_peft_gives_it(string module, int rank, float scale)
    {
        var config = Config();
        var layer = module["layers.".Length] - '0';
        var projection = Projection.All(TestModels.Config()).Single(p => module.EndsWith(p.Module, StringComparison.Ordinal));
        Assert.Equal((rank, scale), (config.RankOf(layer, projection), config.ScaleOf(layer, projection)));
    }

    /// <summary>Held against an adapter of one rank, whose matrices are filled up with zeros, and of scale 1.</summary>
    [Fact]
    public void The_model_computes_with_them_and_a_merged_one_has_them()
    {
        using var weights = DecoderWeights.Random(TestModels.Config(), 5);
        using var adapter = LoraAdapter.Random(weights.Config, Config(), Ops.Cpu, 3);
        using var uniform = new LoraAdapter(weights.Config, new LoraConfig(4, 4, adapter.Config.TargetModules), Ops.Cpu);
        foreach (var p in adapter.Buffer.Layout.Parameters.Where(p => p.Role == ParameterRole.AdapterUp))
            TestModels.Randoms((int)p.Size, (ulong)p.Offset, 0.3f).CopyTo(Ops.Floats(adapter.Buffer.View(p.Name)));
        uniform.Buffer.CopyFrom([.. adapter.Buffer.ToArrays().Select(a => a.Name.Contains("lora_A", StringComparison.Ordinal)
            ? new NamedArray(a.Name, [4, a.Shape[1]], [.. a.Values, .. new float[4 * a.Shape[1] - a.Values.Length]])
            : new NamedArray(a.Name, [a.Shape[0], 4], [.. a.Values.Chunk((int)a.Shape[1])
                .SelectMany(row => row.Select(v => v * ScaleOf(a.Name)).Concat(new float[4 - row.Length]))]))]);
        var expected = Logits(weights, uniform);
        TestModels.AssertClose(expected, Logits(weights, adapter), 1e-5f);
        Assert.NotEqual(Logits(weights, null), expected);

        AdapterFolder.Write(_folder.In("adapter"), adapter.Config, "base", adapter.Buffer.ToArrays());
        using (var read = AdapterFolder.Read(_folder.In("adapter"), weights.Config, Ops.Cpu))
            Assert.Equal(Ops.ToArray(adapter.Buffer.Flat), Ops.ToArray(read.Buffer.Flat));
        ModelFolder.Write(_folder.In("model"), weights.Config, weights.Buffer.ToArrays(), World.WorldTokenizer.Create());
        ModelConversion.Convert(_folder.In("model"), _folder.In("adapter"), merge: true, bf16: false, _folder.In("merged"));
        using var merged = ModelFolder.ReadWeights(_folder.In("merged"), weights.Config, Ops.Cpu);
        TestModels.AssertClose(expected, Logits(merged, null), 1e-5f);
    }

    [Theory]
    [InlineData("rank_pattern", "{\"q_proj\": 0}", "rank_pattern has for q_proj the value 0: it must be more than 0")]
    [InlineData("rank_pattern", "{\"q_proj\": null}", "rank_pattern has for q_proj the value null: it must be more than 0")]
    [InlineData("rank_pattern", "{\"(\": 1}", "rank_pattern has the pattern (, which cannot be used")]
    [InlineData("rank_pattern", "[3]", "rank_pattern is not an object of patterns and their values")]
    [InlineData("alpha_pattern", "{\"(?=q)_proj\": 1}", "alpha_pattern has the pattern (?=q)_proj, which cannot be used")]
    [InlineData("alpha_pattern", "{\"q_proj\": \"x\"}", "q_proj is \"x\", which is no number")]
    public void What_is_no_pattern_or_value_is_named(string key, string value, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidDataException>(() => Config((key, value))).Message, StringComparison.Ordinal);

    private LoraConfig Config(params (string Key, string Value)[] changes)
    {
        var json = JsonNode.Parse("""
            {
              "peft_type": "LORA", "r": 2, "lora_alpha": 4, "target_modules": ["q_proj", "v_proj", "up_proj"],
              "rank_pattern": {"up_proj": 4, "model\\.layers\\.1\\..*(q|v)_proj": 1, "v_proj$": 2, "v_proj": 9},
              "alpha_pattern": {"model.layers.0.mlp.up_proj": 2, "self_attn.q_proj": 3, "q_proj": 7, "proj": 9}
            }
            """)!;
        foreach (var (key, value) in changes)
            json[key] = JsonNode.Parse(value);
        File.WriteAllText(_folder.In("adapter_config.json"), json.ToJsonString());
        return AdapterFolder.ReadConfig(_folder.Path).Config;
    }

    private static float ScaleOf(string name) => name.Contains("layers.0", StringComparison.Ordinal)
        ? name.Contains("q_proj", StringComparison.Ordinal) ? 1.5f : name.Contains("v_proj", StringComparison.Ordinal) ? 2f : 0.5f
        : name.Contains("q_proj", StringComparison.Ordinal) ? 3f : name.Contains("v_proj", StringComparison.Ordinal) ? 4f : 1f;

    private static float[] Logits(DecoderWeights weights, LoraAdapter? adapter)
    {
        var model = TestModels.Model(weights, adapter);
        return Ops.ToArray(model.Logits(model.Hidden(PackedBatch.Of([TestModels.Tokens(9, 1)]))));
    }
}
