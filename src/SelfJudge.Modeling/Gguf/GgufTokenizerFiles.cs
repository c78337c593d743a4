using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Gguf;

/// <summary>Writes the tokenizer of a GGUF file as Hugging Face's files. This undoes what <see cref="GgufVocabulary"/> does.</summary>
internal static class GgufTokenizerFiles
{
    private const string Prefix = "tokenizer.ggml.";

    private static readonly string[] EndKinds = ["eos", "eot", "eom"];

    // llama.cpp also stops at these, whether or not a key names them.
    private static readonly string[] TurnEnds = ["<|eot_id|>", "<|eom_id|>", "<|im_end|>", "<|end|>", "<end_of_turn>", "<|endoftext|>"];

    public static IEnumerable<int> EndTokens(JsonObject keys) => EndKinds
        .Select(kind => keys.Value<int>($"{Prefix}{kind}_token_id")).OfType<int>()
        .Union(List<string>(keys, "tokens").Index().Where(token => TurnEnds.Contains(token.Item)).Select(token => token.Index));

    /// <exception cref="InvalidDataException">It is of a kind that is not supported.</exception>
    public static void Write(JsonObject keys, string folder)
    {
        var (texts, types) = (List<string>(keys, "tokens"), List<PieceType>(keys, "token_type"));
        var isSentencePiece = keys.Text(Prefix + "model") == "llama";
        var scores = isSentencePiece ? List<float>(keys, "scores") : new float[texts.Length];
        if (types.Length != texts.Length || scores.Length != texts.Length || texts.Any(string.IsNullOrEmpty))
            throw new InvalidDataException($"{Prefix}tokens has an empty token, or another length than token_type and scores");
        SentencePiece[] pieces = [.. texts.Select((text, id) => new SentencePiece(text, scores[id], types[id]))];
        string? Named(string kind) => keys.Value<int>($"{Prefix}{kind}_token_id") is { } id ? texts.ElementAtOrDefault(id) : null;
        var json = !isSentencePiece ? OfBytes(keys, pieces) : SentencePieceJson.Render(pieces, Vocabulary(pieces),
            new SentencePieceNormalizer(AddsDummyPrefix: keys.Value<bool>(Prefix + "add_space_prefix") ?? true, RemovesExtra: false));
        json["added_tokens"] = SentencePieceJson.AddedTokens(
            from piece in pieces.Index()
            where piece.Item.Type is PieceType.Control or PieceType.Unknown or PieceType.UserDefined
            select new AddedToken(piece.Item.Text, piece.Index, IsSpecial: piece.Item.Type != PieceType.UserDefined));
        var addsBos = keys.Value<bool>(Prefix + "add_bos_token") ?? isSentencePiece || json["model"]!["ignore_merges"]!.GetValue<bool>();
        File.WriteAllText(Path.Combine(folder, "tokenizer.json"), json.ToJsonString());
        File.WriteAllText(Path.Combine(folder, "tokenizer_config.json"), JsonSerializer.Serialize(new
        {
            tokenizer_class = "PreTrainedTokenizerFast",
            bos_token = Named("bos"),
            eos_token = Named("eos"),
            pad_token = Named("padding"),
            add_bos_token = addsBos,
            chat_template = Templates(keys.Text("tokenizer.chat_template"), keys.Text("tokenizer.chat_template.tool_use")),
        }));
    }

    private static object? Templates(string? usual, string? forTools) => usual is null || forTools is null ? usual
        : new[] { new { name = "default", template = usual }, new { name = "tool_use", template = forTools } };

    private static JsonObject OfBytes(JsonObject keys, SentencePiece[] pieces)
    {
        var (model, splitter) = (keys.Text(Prefix + "model"), keys.Text(Prefix + "pre"));
        var (steps, ignoresMerges) = (model == "gpt2" ? GgufVocabulary.StepsOf(splitter) : null)
            ?? throw new InvalidDataException($"its tokenizer ({model}, {splitter ?? "no way to split"}) is not supported: put the file "
                + "into a folder with the model's own config.json and tokenizer");
        object ByteLevel(bool splits) => new { type = "ByteLevel", add_prefix_space = false, trim_offsets = true, use_regex = splits };
        object[] pretokenizers = steps switch
        {
            "words" => [ByteLevel(true)],
            "digits words" => [new { type = "Digits", individual_digits = true }, ByteLevel(true)],
            _ => [new { type = "Split", pattern = new { Regex = steps[..^" bytes".Length] }, behavior = "Isolated", invert = false },
                ByteLevel(false)],
        };
        return JsonSerializer.SerializeToNode(new
        {
            version = "1.0",
            pre_tokenizer = new { type = "Sequence", pretokenizers },
            decoder = ByteLevel(true),
            model = new { type = "BPE", ignore_merges = ignoresMerges, vocab = Vocabulary(pieces), merges = List<string>(keys, "merges") },
        })!.AsObject();
    }

    private static Dictionary<string, int> Vocabulary(SentencePiece[] pieces) =>
        pieces.Index().DistinctBy(piece => piece.Item.Text).ToDictionary(piece => piece.Item.Text, piece => piece.Index);

    private static T[] List<T>(JsonObject keys, string key)
    {
        try
        {
            return keys[Prefix + key].Deserialize<T[]>() ?? throw new InvalidDataException($"{Prefix}{key} is missing");
        }
        catch (JsonException)
        {
            throw new InvalidDataException($"{Prefix}{key} is damaged");
        }
    }
}
