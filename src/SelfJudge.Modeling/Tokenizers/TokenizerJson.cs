using System.Text.Json;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>Appends the ids of a word.</summary>
internal delegate void WordEncoder(string word, List<int> output);

/// <summary>The parts of a <c>tokenizer.json</c>.</summary>
internal sealed record TokenizerParts
{
    public required Dictionary<string, int> Vocabulary { get; init; }
    public required IReadOnlyList<AddedToken> Added { get; init; }

    /// <summary>Applied one after another to text.</summary>
    public required IReadOnlyList<Func<string, string>> Normalizers { get; init; }

    /// <summary>Applied one after another to words.</summary>
    public required IReadOnlyList<Func<PreToken, IEnumerable<PreToken>>> PreTokenizers { get; init; }

    /// <summary>The model, given the pieces that text may become.</summary>
    public required Func<Dictionary<string, int>, WordEncoder> Model { get; init; }
    public required PieceDecoder Decoder { get; init; }

    /// <summary>What the post-processor puts before and behind a sequence; null where it is silent.</summary>
    public required int? TemplateBos { get; init; }
    public required int? TemplateEos { get; init; }
    public required bool HasTemplate { get; init; }
}

/// <summary>Reads a <c>tokenizer.json</c>. What it asks for and is not supported is refused by name, never passed over.</summary>
internal static class TokenizerJson
{
    /// <summary>The type of a file's model; files of before 2021 do not say that they are BPE.</summary>
    public static string TypeOf(JsonElement root)
    {
        var model = root.Object("model") ?? throw new InvalidDataException("it has no model");
        return model.String("type") ?? (model.TryGetProperty("merges", out _) ? "BPE"
            : throw new InvalidDataException("model.type is missing"));
    }

    public static TokenizerParts Parse(JsonElement root)
    {
        var type = TypeOf(root);
        var model = root.GetProperty("model");
        var vocabulary = type == "Unigram" ? new Dictionary<string, int>(StringComparer.Ordinal)
            : Vocabulary(model.Object("vocab") ?? throw new InvalidDataException("it has no model.vocab"));
        var encoder = type switch
        {
            "BPE" => BytePair(model, vocabulary),
            "Unigram" => Unigram(model, vocabulary),
            "WordLevel" => WordLevel(model, vocabulary),
            _ => throw new InvalidDataException($"model.type is {type}; supported are BPE, Unigram and WordLevel"),
        };
        var added = root.List("added_tokens").Select(t => AddedToken.Parse(t, AddedId(t))).DistinctBy(t => t.Content).ToList();
        var (bos, eos, hasTemplate) = Template(root, added, vocabulary);
        return new TokenizerParts
        {
            Vocabulary = vocabulary,
            Added = added,
            Normalizers = [.. root.Steps("normalizer", "normalizers").Select(Normalizers.Of)],
            PreTokenizers = [.. root.Steps("pre_tokenizer", "pretokenizers").Select(PreTokenizers.Of)],
            Model = encoder,
            Decoder = PieceDecoder.Of(root.Steps("decoder", "decoders")),
            TemplateBos = bos,
            TemplateEos = eos,
            HasTemplate = hasTemplate,
        };
    }

    private static Func<Dictionary<string, int>, WordEncoder> BytePair(JsonElement model, Dictionary<string, int> vocabulary)
    {
        foreach (var affix in new[] { "continuing_subword_prefix", "end_of_word_suffix" })
            if (model.String(affix) is { Length: > 0 })
                throw new InvalidDataException($"model.{affix} is not supported");
        if (model.TryGetProperty("dropout", out var dropout) && dropout is { ValueKind: JsonValueKind.Number } && dropout.GetDouble() != 0)
            throw new InvalidDataException("model.dropout makes tokenization random, which is not supported: set it to null");
        var merges = Merges(model, vocabulary);
        int? unknown = model.String("unk_token") is { } name ? IdOf(name, "unk_token", vocabulary) : null;
        var (hasBytes, fusesUnknown) = (model.Flag("byte_fallback") ?? false, model.Flag("fuse_unk") ?? false);
        var ignoresMerges = model.Flag("ignore_merges") ?? false;
        return plain =>
        {
            var pieces = new CharacterPieces(plain, merges, hasBytes ? ByteIds(plain) : [], unknown, fusesUnknown);
            return (word, output) =>
            {
                if (ignoresMerges && plain.TryGetValue(word, out var whole))
                    output.Add(whole);
                else
                    pieces.Encode(word, output);
            };
        };
    }

    private static Func<Dictionary<string, int>, WordEncoder> Unigram(JsonElement model, Dictionary<string, int> vocabulary)
    {
        var scores = new List<double>();
        foreach (var entry in model.List("vocab"))
        {
            if (entry.ValueKind != JsonValueKind.Array || entry.GetArrayLength() != 2 || entry[0].GetString() is not { } piece)
                throw new InvalidDataException($"model.vocab[{scores.Count}] is no piece with its score");
            if (!vocabulary.TryAdd(piece, scores.Count))
                throw new InvalidDataException($"model.vocab has '{piece}' twice");
            scores.Add(entry[1].GetDouble());
        }
        if (scores.Count == 0)
            throw new InvalidDataException("it has no model.vocab");
        var unknown = model.TryGetProperty("unk_id", out var id) && id.ValueKind != JsonValueKind.Null ? id.GetInt32()
            : throw new InvalidDataException("model.unk_id is missing: nothing would stand for unknown characters");
        if (unknown < 0 || unknown >= scores.Count)
            throw new InvalidDataException($"model.unk_id is {unknown}, and the vocabulary has {scores.Count} pieces");
        var hasBytes = model.Flag("byte_fallback") ?? false;
        return plain =>
        {
            var pieces = new UnigramPieces(plain.Select(p => new ScoredPiece(p.Key, p.Value, scores[p.Value])), scores.Min(),
                hasBytes ? ByteIds(plain) : [], unknown, isSingle: false);
            return (word, output) => pieces.Encode(word, output);
        };
    }

    private static Func<Dictionary<string, int>, WordEncoder> WordLevel(JsonElement model, Dictionary<string, int> vocabulary)
    {
        var unknown = IdOf(model.String("unk_token") ?? "<unk>", "unk_token", vocabulary);
        return plain => (word, output) => output.Add(plain.GetValueOrDefault(word, unknown));
    }

    private static int IdOf(string token, string key, Dictionary<string, int> vocabulary) => vocabulary.TryGetValue(token, out var id) ? id
        : throw new InvalidDataException($"model.{key} '{token}' is not in model.vocab");

    private static int[] ByteIds(Dictionary<string, int> plain) =>
        [.. Enumerable.Range(0, 256).Select(b => plain.GetValueOrDefault(CharacterPieces.SpellingOf(b), -1))];

    private static int AddedId(JsonElement token) =>
        token.GetProperty("id").GetInt32() is >= 0 and var id ? id : throw new InvalidDataException("added_tokens has a negative id");

    private static Dictionary<string, int> Vocabulary(JsonElement json)
    {
        var vocabulary = new Dictionary<string, int>(StringComparer.Ordinal);
        var pieces = new Dictionary<int, string>();
        foreach (var entry in json.EnumerateObject())
        {
            var id = entry.Value.GetInt32();
            if (id < 0 || !pieces.TryAdd(id, entry.Name))
                throw new InvalidDataException(id < 0 ? $"model.vocab: '{entry.Name}' has the id {id}"
                    : $"model.vocab: '{entry.Name}' and '{pieces[id]}' both have the id {id}");
            vocabulary.Add(entry.Name, id);
        }
        return vocabulary;
    }

    /// <summary>The merges of a BPE model by rank: "left right" in older files, ["left", "right"] in newer ones.</summary>
    public static IEnumerable<(string Left, string Right)> MergePairs(JsonElement model) => model.List("merges").Select((entry, rank) =>
    {
        var pair = entry.ValueKind == JsonValueKind.Array ? [.. entry.EnumerateArray().Select(p => p.GetString() ?? "")]
            : entry.GetString()?.Split(' ') ?? [];
        return pair is [var left, var right] ? (left, right) : throw new InvalidDataException($"model.merges[{rank}] is not a pair");
    });

    private static Dictionary<(int, int), (int, int)> Merges(JsonElement model, Dictionary<string, int> vocabulary)
    {
        var merges = new Dictionary<(int, int), (int, int)>();
        foreach (var (rank, (left, right)) in MergePairs(model).Index())
        {
            int Id(string piece) => vocabulary.TryGetValue(piece, out var id) ? id
                : throw new InvalidDataException($"model.merges[{rank}]: '{piece}' is not in model.vocab");
            merges[(Id(left), Id(right))] = (rank, Id(left + right));
        }
        return merges;
    }

    // What TemplateProcessing puts around a single sequence. ByteLevel as a post-processor changes offsets only.
    private static (int? Bos, int? Eos, bool HasTemplate) Template(JsonElement root, List<AddedToken> added,
        Dictionary<string, int> vocabulary)
    {
        (int?, int?, bool) found = (null, null, false);
        foreach (var step in root.Steps("post_processor", "processors"))
        {
            if (step.String("type") == "ByteLevel")
                continue;
            if (step.String("type") is var type and not "TemplateProcessing")
                throw new InvalidDataException(
                    $"the post-processor {type} is not supported; supported are TemplateProcessing, ByteLevel and Sequence");
            var single = step.List("single").ToList();
            var sequence = single.FindIndex(p => p.TryGetProperty("Sequence", out _));
            int? IdOf(JsonElement piece)
            {
                var name = piece.GetProperty("SpecialToken").GetProperty("id").GetString()!;
                return added.FirstOrDefault(t => t.Content == name)?.Id
                    ?? (vocabulary.TryGetValue(name, out var id) ? id
                    : throw new InvalidDataException($"post_processor: the token '{name}' is in neither added_tokens nor model.vocab"));
            }
            if (sequence is < 0 or > 1 || single.Count > sequence + 2)
                throw new InvalidDataException(
                    "post_processor: supported is a template of one sequence with at most one token before and one behind it");
            found = (sequence == 1 ? IdOf(single[0]) : null, single.Count == sequence + 2 ? IdOf(single[^1]) : null, true);
        }
        return found;
    }
}
