using System.Text.Json.Nodes;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A SentencePiece model as a <c>tokenizer.json</c>. Others read a <c>tokenizer.model</c> each in a way of its own; this says all
/// that is in it.</summary>
internal static class SentencePieceJson
{
    private const string Space = "▁";

    /// <summary>The file's content; null where the format cannot say exactly the same: for Unigram models, character maps, and symbols of a
    /// user's.</summary>
    /// <param name="folder">Where <c>tokenizer.model</c> and the files beside it are.</param>
    public static JsonObject? Render(string folder)
    {
        var path = Path.Combine(folder, "tokenizer.model");
        var (settings, tokenizer) = (TokenizerSettings.Read(folder), SentencePieceText.Load(path));
        var file = SentencePieceFile.Parse(File.ReadAllBytes(path));
        var (pieces, normalizer) = (file.Pieces, file.Normalizer);
        var ids = new Dictionary<string, int>(StringComparer.Ordinal);
        var areDistinct = pieces.Index().All(p => ids.TryAdd(p.Item.Text, p.Index));
        List<SentencePiece> text = [.. pieces.Where(p => p.Type == PieceType.Normal)];
        if (!file.IsBytePair || !settings.IsLegacy || !areDistinct || pieces.Any(p => p.Type is PieceType.UserDefined or PieceType.Unused)
            || normalizer is not { Escapes: true, IsSuffix: false, Map: null }
            || !text.SelectMany(p => p.Text.EnumerateRunes()).Distinct().All(r => ids.ContainsKey(r.ToString())))
            return null;
        var special = pieces.Index().Where(p => p.Item.Type is PieceType.Control or PieceType.Unknown)
            .Select(p => new AddedToken(p.Item.Text, p.Index, IsSpecial: true));
        var json = Render(pieces, ids, normalizer);
        json["added_tokens"] = AddedTokens(special.Concat(settings.Added).DistinctBy(t => t.Id).OrderBy(t => t.Id));
        json["post_processor"] = Template(tokenizer);
        return json;
    }

    public static JsonArray AddedTokens(IEnumerable<AddedToken> tokens) => new([.. tokens.Select(Added)]);

    /// <summary>The same for the pieces of a BPE model alone, without added tokens.</summary>
    public static JsonObject Render(IReadOnlyList<SentencePiece> pieces, Dictionary<string, int> ids, SentencePieceNormalizer normalizer)
    {
        List<SentencePiece> text = [.. pieces.Where(p => p.Type == PieceType.Normal)];
        return new JsonObject
        {
            ["version"] = "1.0",
            ["truncation"] = null,
            ["padding"] = null,
            ["added_tokens"] = null,
            ["normalizer"] = Steps("normalizers",
                [.. normalizer.RemovesExtra ? [Replace("Regex", $@"\A +|[ {Space}]+\z", ""), Replace("Regex", " +", " ")]
                    : Array.Empty<JsonObject>(),
                    .. normalizer.AddsDummyPrefix ? [new JsonObject { ["type"] = "Prepend", ["prepend"] = Space }]
                    : Array.Empty<JsonObject>(),
                    Replace("String", " ", Space)]),
            ["pre_tokenizer"] = null,
            ["post_processor"] = null,
            ["decoder"] = Steps("decoders",
                [Replace("String", Space, " "), new JsonObject { ["type"] = "ByteFallback" }, new JsonObject { ["type"] = "Fuse" },
                    .. normalizer.AddsDummyPrefix
                        ? [new JsonObject { ["type"] = "Strip", ["content"] = " ", ["start"] = 1, ["stop"] = 0 }]
                        : Array.Empty<JsonObject>()]),
            ["model"] = new JsonObject
            {
                ["type"] = "BPE",
                ["dropout"] = null,
                ["unk_token"] = pieces.FirstOrDefault(p => p.Type == PieceType.Unknown).Text,
                ["continuing_subword_prefix"] = null,
                ["end_of_word_suffix"] = null,
                ["fuse_unk"] = true,
                ["byte_fallback"] = pieces.Any(p => p.Type == PieceType.Byte),
                ["ignore_merges"] = false,
                ["vocab"] = new JsonObject(ids.Select(p => KeyValuePair.Create(p.Key, (JsonNode?)p.Value))),
                ["merges"] = new JsonArray([.. Merges(text, ids)]),
            },
        };
    }

    // The file has none: neighbours merge where together they are a piece, that of the highest score first.
    private static IEnumerable<JsonNode> Merges(List<SentencePiece> pieces, Dictionary<string, int> ids)
    {
        var parts = pieces.Select(p => p.Text).ToHashSet(StringComparer.Ordinal);
        return from piece in pieces.OrderByDescending(p => p.Score).ThenBy(p => ids[p.Text])
               from cut in Enumerable.Range(1, piece.Text.Length - 1)
               where parts.Contains(piece.Text[..cut]) && parts.Contains(piece.Text[cut..])
               select (JsonNode)$"{piece.Text[..cut]} {piece.Text[cut..]}";
    }

    private static JsonObject Added(AddedToken token) => new()
    {
        ["id"] = token.Id,
        ["content"] = token.Content,
        ["single_word"] = token.IsWord,
        ["lstrip"] = token.TakesSpacesBefore,
        ["rstrip"] = token.TakesSpacesBehind,
        ["normalized"] = token.IsNormalized,
        ["special"] = token.IsSpecial,
    };

    // The tokens that begin and end a sequence, where there are such.
    private static JsonObject? Template(SentencePieceText tokenizer)
    {
        int?[] around = [tokenizer.BosToken, tokenizer.AddsEos ? tokenizer.EosToken : null];
        var names = around.Select(id => id is null ? null : tokenizer.SpecialTokens.First(t => t.Value == id).Key).ToList();
        if (names.TrueForAll(n => n is null))
            return null;
        JsonNode[] Sequence(string name, int type)
        {
            JsonObject Part(string kind, string id) => new() { [kind] = new JsonObject { ["id"] = id, ["type_id"] = type } };
            return [.. names[0] is { } first ? [Part("SpecialToken", first)] : Array.Empty<JsonObject>(), Part("Sequence", name),
                .. names[1] is { } last ? [Part("SpecialToken", last)] : Array.Empty<JsonObject>()];
        }
        return new JsonObject
        {
            ["type"] = "TemplateProcessing",
            ["single"] = new JsonArray(Sequence("A", 0)),
            ["pair"] = new JsonArray([.. Sequence("A", 0), .. Sequence("B", 1)]),
            ["special_tokens"] = new JsonObject(names.Zip(around).Where(t => t.First is not null).DistinctBy(t => t.First)
                .Select(t => KeyValuePair.Create(t.First!, (JsonNode?)new JsonObject
                {
                    ["id"] = t.First,
                    ["ids"] = new JsonArray(t.Second!.Value),
                    ["tokens"] = new JsonArray(t.First),
                }))),
        };
    }

    private static JsonObject Steps(string name, JsonObject[] steps) =>
        new() { ["type"] = "Sequence", [name] = new JsonArray([.. steps]) };

    private static JsonObject Replace(string kind, string pattern, string content) =>
        new() { ["type"] = "Replace", ["pattern"] = new JsonObject { [kind] = pattern }, ["content"] = content };
}
