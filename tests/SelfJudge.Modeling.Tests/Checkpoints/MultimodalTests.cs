using System.Text.Json.Nodes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tests.Decoders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Checkpoints;

/// <summary>What becomes of the checkpoints of tests/data/families, most of which have towers beside their text part.</summary>
public sealed class MultimodalTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Families => TransformersTests.Own;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Families))]
    public void At_its_published_size_a_model_has_the_parameters_that_transformers_counts_and_survives_being_written(string family)
    {
        var published = JsonNode.Parse(File.ReadAllText(TestData.Path("make/families.json")))![family]!["config"]!.AsObject();
        var config = ModelConfigFile.Parse(published);
        var scalars = config.Architecture.ScalesLayers ? config.NumHiddenLayers : 0;
        Assert.Equal(TransformersTests.Golden<long>(family, "published_parameters"), ParameterLayout.Of(config).Size - scalars);
        var again = ModelConfigFile.Parse(JsonNode.Parse(ModelConfigFile.Render(config).ToJsonString())!.AsObject());
        Assert.Equivalent(config with { IsTextPart = false }, again, strict: true);
    }

    [Theory]
    [InlineData("gemma3")]
    [InlineData("qwen3.5")]
    [InlineData("gemma4")]
    public void A_trained_or_converted_model_has_every_tensor_of_its_source_under_the_same_name(string family)
    {
        var source = TransformersTests.PathOf(family);
        using var weights = TransformersTests.Read(source);
        ModelFolder.Write(_folder.In("trained"), weights.Config, weights.Buffer.ToArrays(), ModelFolder.ReadTokenizer(source));
        ModelConversion.Convert(source, null, merge: false, bf16: true, _folder.In("converted"));
        using var expected = new SafeTensorsReader(Path.Combine(source, "model.safetensors"));
        Assert.Contains(expected.Tensors.Keys, name => name.Contains("vis", StringComparison.Ordinal));
        foreach (var written in new[] { "trained", "converted" })
        {
            using var found = new SafeTensorsReader(_folder.In($"{written}/model.safetensors"));
            Assert.Equal(expected.Tensors.Keys.Order(), found.Tensors.Keys.Order());
            Assert.All(expected.Tensors.Keys, name => Assert.Equal(expected.ReadFloats(name), found.ReadFloats(name)));
        }
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void A_reward_model_is_written_as_a_model_of_text_alone(string family)
    {
        using var weights = TransformersTests.Read(TransformersTests.PathOf(family));
        using var reward = weights.CloneWithScalarHead();
        ModelFolder.Write(_folder.In("reward"), reward.Config, reward.Buffer.ToArrays(),
            ModelFolder.ReadTokenizer(TransformersTests.PathOf(family)));
        using var again = TransformersTests.Read(_folder.In("reward"));
        Assert.Equivalent(reward.Config with { IsTextPart = false }, again.Config, strict: true);
    }

    [Fact]
    public void An_adapter_beside_a_tower_is_read_only_if_it_changes_nothing_there()
    {
        const string Tower = "base_model.model.model.vision_tower.encoder.layers.0.self_attn.q_proj";
        var config = ModelFolder.ReadConfig(TransformersTests.PathOf("gemma3"));
        using var adapter = TestModels.Adapter(config);
        string With(float value)
        {
            AdapterFolder.Write(_folder.In($"{value}"), adapter.Config with { IsOfTextPart = false }, "base",
                [.. adapter.Buffer.ToArrays().Select(array => array with { Name = Multimodal.AdapterName(array.Name) }),
                    new($"{Tower}.lora_A.weight", [1, 1], [1]), new($"{Tower}.lora_B.weight", [1, 1], [value])]);
            return _folder.In($"{value}");
        }
        using var read = AdapterFolder.Read(With(0), config, Ops.Cpu);
        Assert.Equal(Ops.ToArray(adapter.Buffer.Flat), Ops.ToArray(read.Buffer.Flat));
        Assert.Contains("changes another part", Assert.Throws<InvalidDataException>(() => AdapterFolder.Check(With(1), config)).Message);
    }

    [Fact]
    public void PEFT_is_given_a_pattern_that_means_no_projection_of_a_tower()
    {
        var pattern = $"^{Multimodal.TargetPattern(["q_proj", "model.layers.1.mlp.up_proj"])}$";
        Assert.Matches(pattern, "model.language_model.layers.0.self_attn.q_proj");
        Assert.Matches(pattern, "language_model.model.layers.1.mlp.up_proj");
        Assert.DoesNotMatch(pattern, "model.language_model.layers.11.mlp.up_proj");
        Assert.DoesNotMatch(pattern, "model.vision_tower.encoder.layers.0.self_attn.q_proj");
    }

    [Fact]
    public void A_family_that_is_not_written_as_GGUF_says_what_to_do() => Assert.Contains("Write a Hugging Face folder instead",
        Assert.Throws<InvalidDataException>(() =>
            GgufExport.Write(TransformersTests.PathOf("lfm2"), null, GgufType.F32, _folder.In("model.gguf"))).Message);
}
