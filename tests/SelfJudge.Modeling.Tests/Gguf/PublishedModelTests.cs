using System.Text;
using System.Text.Json.Nodes;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Gguf;

/// <summary>The configurations and special tokens with which each family is published.</summary>
public sealed class PublishedModelTests : GgufTests
{
    private const string Gemma = "google/gemma-3-1b-it", Qwen = "Qwen/Qwen2.5-7B-Instruct";

    public static TheoryData<string> Names => [.. PublishedModel.All.Select(model => model.Key)];

    private string Source => Folder.In($"models--org--name/snapshots/{new string('a', 40)}");

    private string Target => Folder.In("model.gguf");

    [Fact]
    public void Every_family_of_GGUF_files_is_among_them() => Assert.Equal(
        Modeling.Decoders.Architecture.All.Select(family => family.ModelType).Where(type => GgufFamily.Find(type) is not null).Order(),
        PublishedModel.All.Select(model => $"{model.Value!["config"]!["model_type"]}").Distinct().Order());

    [SlowTheory, Trait("Tier", "Release")]
    [MemberData(nameof(Names))]
    public async Task A_model_learns_and_what_is_written_loses_nothing(string name)
    {
        var published = PublishedModel.Write(name, Source);
        var trained = await Train(published);
        var config = PublishedModel.Read(Path.Combine(Source, "config.json"));
        config.Remove("auto_map");
        config[config.ContainsKey("dtype") ? "dtype" : "torch_dtype"] = "float32";
        Assert.Equal($"{config}", $"{PublishedModel.Read(Path.Combine(trained, "config.json"))}");
        Assert.Equal($"{published["generation"]}", $"{PublishedModel.Read(Path.Combine(trained, "generation_config.json"))}");
        Assert.Contains("base_model: org/name", File.ReadLines(Path.Combine(trained, "README.md")));

        GgufExport.Write(trained, null, GgufType.F32, Target);
        Assert.Empty(GgufExport.Losses(trained));
        using var weights = ModelFolder.ReadWeights(trained, ModelFolder.ReadConfig(trained), Ops.Cpu);
        // llama.cpp looks GELU up in a table of float16.
        var tolerance = weights.Config.Architecture.Activation == Modeling.Decoders.Activation.Silu ? 1e-3 : 1e-2;
        Assert.All(Ours(weights, null).Zip(Theirs(Target)), pair => Assert.Equal(pair.First, pair.Second, tolerance));
        AssertKeys(published, trained);
    }

    [SlowFact]
    public void Gemmas_runs_of_spaces_are_spaces_in_llama_cpp_and_in_the_file_read_again()
    {
        const string Text = "a    b";
        PublishedModel.Write(Gemma, Source);
        GgufExport.Write(Source, null, GgufType.Q8, Target);
        GgufFolder.Write(Target, Folder.In("read"));
        var ids = ModelFolder.ReadTokenizer(Folder.In("read")).Encode(Text);
        Assert.Equal(140, ids[1]);
        using var read = LLamaWeights.LoadFromFile(new ModelParams(Target) { VocabOnly = true });
        Assert.Equal(ids, read.Tokenize(Text, false, false, Encoding.UTF8).Select(token => (int)token));
        Assert.Equal("    ", read.Vocab.LLamaTokenToString((LLamaToken)140, isSpecialToken: false));
        Assert.Equal(64, (int)PublishedModel.Read(Folder.In("read/generation_config.json"))["top_k"]!);
    }

    [Fact]
    public void An_added_token_without_an_embedding_stays_text_unless_the_template_or_the_configuration_needs_it()
    {
        const string Image = "<image_soft_token>";
        PublishedModel.Write(Gemma, Source);
        var tokenizer = ModelFolder.ReadEncoder(Source, DialogueTemplate.Auto).Tokenizer;
        Assert.Equal((null, Image), (tokenizer.IdOf(Image), tokenizer.Decode(tokenizer.Encode(Image))));
        File.WriteAllText(Path.Combine(Source, "chat_template.jinja"), PublishedModel.Template($"{Image}ROLE", "<eos>"));
        Assert.Contains($"the template writes the token '{Image}', but its id 262144 is beyond",
            Assert.Throws<InvalidDataException>(() => ModelFolder.ReadEncoder(Source, DialogueTemplate.Auto)).Message);
        File.WriteAllText(Path.Combine(Source, "tokenizer_config.json"), $$"""{"eos_token": "{{Image}}"}""");
        Assert.Contains($"the token '{Image}' has the id 262144",
            Assert.Throws<InvalidDataException>(() => ModelFolder.ReadEncoder(Source, "plain")).Message);
    }

    [Fact]
    public void A_merged_model_stops_at_the_token_that_its_adapter_was_taught()
    {
        PublishedModel.Write(Qwen, Source);
        using var adapter = TestModels.Adapter(ModelFolder.ReadConfig(Source));
        AdapterFolder.Write(Folder.In("adapter"), adapter.Config, Source, adapter.Buffer.ToArrays(),
            chatTemplate: PublishedModel.Template("ROLE: ", "<|im_start|>"));
        ModelConversion.Convert(Source, Folder.In("adapter"), merge: true, bf16: true, Folder.In("merged"));
        Assert.Equal([151645, 151643, 151644], ModelFolder.ReadGenerationEos(Folder.In("merged")));
        Assert.Equal(0.7, (double)PublishedModel.Read(Folder.In("merged/generation_config.json"))["temperature"]!);
        GgufExport.Write(Source, Folder.In("adapter"), GgufType.Q8, Target);
        using var read = LLamaWeights.LoadFromFile(new ModelParams(Target) { VocabOnly = true });
        Assert.All([151643, 151644, 151645], id => Assert.True(((LLamaToken)id).IsEndOfGeneration(read.Vocab)));
    }

    private async Task<string> Train(JsonObject published)
    {
        using var host = new ModelHost(new ModelHostOptions { Workers = 1, Dtype = WeightDtype.Float32 });
        await host.LoadAsync("base", new ModelSource(Source, null, null, DialogueTemplate.Auto), default);
        var (prompt, chosen) = host.EncoderOf("base").EncodeAnswered([new Turn(Role.User, "Hi")], "Yes");
        var rejected = host.EncoderOf("base").EncodeAnswered([new Turn(Role.User, "Hi")], "No").Response;
        Assert.Equal((int)published["special"]![$"{published["turn"]![1]}".Trim()]!, chosen[^1]);
        await using var training = await host.OpenTrainingAsync(new TrainingSpec("policy", "base", "base", null, 1, new OptimizerOptions()),
            default);
        await training.StepAsync(new PreferenceObjective([new PreferencePair(prompt, chosen, rejected)], new PreferenceLoss()), 1e-3);
        async Task<double> Margin(string model) =>
            (await host.LogProbsAsync(model, [new(prompt, chosen), new(prompt, rejected)], default)).Aggregate((a, b) => a - b);
        Assert.True(await Margin("policy") > await Margin("base"));
        await host.SaveAsync("policy", Folder.In("trained"), Source, "A test made it.");
        return Folder.In("trained");
    }

    private void AssertKeys(JsonObject published, string trained)
    {
        using var read = LLamaWeights.LoadFromFile(new ModelParams(Target));
        Assert.Equal((int)published["config"]!["max_position_embeddings"]!, read.ContextSize);
        Assert.All(ModelFolder.ReadGenerationEos(Source), id => Assert.True(((LLamaToken)id).IsEndOfGeneration(read.Vocab)));
        if (published["names"]!["pad_token"] is { } padding)
            Assert.Equal((int)published["special"]![$"{padding}"]!, (int)read.Vocab.Pad!.Value);
        foreach (var (key, name) in new[] { ("temperature", "temp"), ("top_p", "top_p"), ("top_k", "top_k") })
            Assert.Equal((float?)published["generation"]![key],
                read.Metadata.TryGetValue($"general.sampling.{name}", out var value) ? float.Parse(value) : null);
        Assert.Equal("name", read.Metadata["general.base_model.0.name"]);
        var template = ModelFolder.ReadEncoder(trained, DialogueTemplate.Auto);
        Turn[] asked = [new(Role.User, "Hi")];
        var text = string.Concat(template.Dialogue.Render(asked, Modeling.Tokenizers.PartEncoder.NamesOf(template.Tokenizer))
            .Select(part => part.Text));
        Assert.Equal(template.EncodePrompt(asked).Where(template.Tokenizer.SpecialTokens.Values.Contains),
            read.Tokenize(text, false, true, Encoding.UTF8).Select(token => (int)token)
                .Where(template.Tokenizer.SpecialTokens.Values.Contains));
    }
}
