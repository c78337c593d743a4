using System.Text.Json;
using SelfJudge.Fuzz.Mutations;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Fuzz.Readers;

/// <summary>A GGUF file with its configuration, vocabulary and weights.</summary>
internal sealed class GgufFiles : FuzzedReader
{
    private const string FileName = "model.gguf";

    private readonly byte[][] _seeds = [Seed(GgufType.Q8), Seed(GgufType.Bf16)];

    public override string Name => "gguf";

    // Most of a file is weights, of which any bytes are valid: half of the inputs are changed in place, and in the header only.
    public override FuzzInput Make(Random random)
    {
        if (random.Next(2) == 0)
            return FuzzInput.Of((FileName, Mutation.Bytes(random, _seeds)));
        var file = (byte[])_seeds[random.Next(_seeds.Length)].Clone();
        int keys = file.AsSpan().IndexOf("tokenizer.ggml.tokens"u8), end = file.AsSpan().LastIndexOf(".weight"u8) + 40;
        var at = random.Next(3) switch { 0 => random.Next(keys), 1 => end - random.Next(900), _ => random.Next(end) };
        file[at] = random.Next(2) == 0 ? (byte)random.Next(16) : (byte)random.Next(256);
        return FuzzInput.Of((FileName, file));
    }

    public override bool Read(string folder, FuzzInput input)
    {
        var model = Path.Combine(folder, "model");
        GgufFolder.Write(Path.Combine(folder, FileName), model);
        var config = ModelFolder.ReadConfig(model);
        using var weights = ModelFolder.ReadWeights(model, config, Ops.Cpu);
        ModelFolder.ReadTokenizer(model);
        return true;
    }

    private static byte[] Seed(GgufType type)
    {
        var folder = Directory.CreateTempSubdirectory("selfjudge-fuzz-").FullName;
        var config = SmallModel.Config with { VocabSize = 260, HiddenSize = 32, IntermediateSize = 32, HeadDim = 16 };
        File.WriteAllText(Path.Combine(folder, "config.json"), ModelConfigFile.Render(config).ToJsonString());
        File.WriteAllText(Path.Combine(folder, "tokenizer.json"), ByteLevelTokenizer());
        SafeTensors.Write(Path.Combine(folder, "model.safetensors"), SmallModel.Tensors(ParameterLayout.Of(config)));
        GgufExport.Write(folder, null, type, Path.Combine(folder, FileName));
        return SmallModel.TakeFiles(folder)[FileName];
    }

    // GPT-2's alphabet of bytes, and one merge.
    private static string ByteLevelTokenizer()
    {
        string[] special = ["<pad>", "<s>", "</s>"];
        var bytes = Enumerable.Range(33, 94).Concat(Enumerable.Range(161, 163)).Where(c => c != 173).Select(c => $"{(char)c}");
        var byteLevel = new { type = "ByteLevel", add_prefix_space = false, use_regex = true };
        return JsonSerializer.Serialize(new
        {
            added_tokens = special.Select((content, id) => new { id, content, special = true }),
            pre_tokenizer = byteLevel,
            decoder = byteLevel,
            model = new
            {
                type = "BPE",
                vocab = special.Concat(bytes).Append("ab").Index().ToDictionary(token => token.Item, token => token.Index),
                merges = Enumerable.Repeat("a b", 1),
            },
        });
    }
}
