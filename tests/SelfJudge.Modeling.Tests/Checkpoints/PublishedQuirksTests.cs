using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Checkpoints;

public sealed class PublishedQuirksTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("selfjudge-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(0f, true)]
    [InlineData(1f, false)]
    public void A_head_that_differs_from_tied_embeddings_is_used_and_kept(float change, bool isTied)
    {
        var model = Copy("llama", "model.safetensors", a => a.Name != TensorNames.Embedding ? [a]
            : [a, a with { Name = TensorNames.Head, Values = [.. a.Values[..^1], a.Values[^1] + change] }]);
        ModelConversion.Convert(model, null, false, false, Path.Combine(_folder, "converted"));
        foreach (var folder in new[] { model, Path.Combine(_folder, "converted") })
        {
            using var weights = ModelFolder.ReadWeights(folder, ModelFolder.ReadConfig(folder), Ops.Cpu);
            Assert.Equal((isTied, Ops.Floats(weights.Embedding)[^1] + change),
                (weights.Config.TieWordEmbeddings, Ops.Floats(weights.Head.Weight)[^1]));
        }
    }

    [Fact]
    public void Names_of_wrappers_are_passed_over()
    {
        var model = Copy("llama", "model.safetensors", a => [a with { Name = $"module._orig_mod.{a.Name}" }]);
        var adapter = Copy("adapter", "adapter_model.safetensors", a => [a with { Name = $"{a.Name[..^"weight".Length]}default.weight" }]);
        byte[] Merged(string from, string with, string name)
        {
            ModelConversion.Convert(from, with, true, false, Path.Combine(_folder, name));
            return File.ReadAllBytes(Path.Combine(_folder, name, "model.safetensors"));
        }
        Assert.Equal(Merged(TestData.Path("llama"), TestData.Path("adapter"), "plain"), Merged(model, adapter, "wrapped"));
    }

    [Fact]
    public void A_tokenizer_class_that_transformers_would_build_anew_is_replaced()
    {
        var model = Copy("llama3", null, a => [a]);
        File.WriteAllText(Path.Combine(model, "tokenizer_config.json"), """{"tokenizer_class": "GPT2Tokenizer"}""");
        ModelConversion.Convert(model, null, false, false, Path.Combine(_folder, "converted"));
        Assert.Contains("PreTrainedTokenizerFast", File.ReadAllText(Path.Combine(_folder, "converted", "tokenizer_config.json")));
    }

    private string Copy(string name, string? weights, Func<NamedArray, NamedArray[]> change)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path(name)).Where(f => Path.GetFileName(f) != weights))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        if (weights is null)
            return folder;
        using var reader = new SafeTensorsReader(TestData.Path($"{name}/{weights}"));
        SafeTensors.Write(Path.Combine(folder, weights),
            reader.Tensors.Values.SelectMany(t => change(new NamedArray(t.Name, t.Shape, reader.ReadFloats(t.Name)))).ToList());
        return folder;
    }
}
