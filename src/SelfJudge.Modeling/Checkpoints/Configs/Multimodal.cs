using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Checkpoints that hold a decoder beside towers for pictures or sound. Only that text part is computed. It gets the names of a model
/// without towers when it is read, and the checkpoint's own when it is written.
/// </summary>
internal static partial class Multimodal
{
    public const string TextKey = "text_config";

    private const string Tied = "tie_word_embeddings", Own = "model.", Inner = "model.language_model.", OfAdapter = "base_model.model.";

    private static readonly Container[] Containers =
    [
        new("gemma3", "Gemma3", [Architecture.Gemma3], IsTiedByDefault: true)
        {
            // Published files leave these out.
            Sizes = [("vocab_size", 262_208), ("num_attention_heads", 8)],
            Unread = [FactorKeys.LogitCap],
        },
        new("mistral3", "Mistral3", [Architecture.Mistral, Architecture.Ministral3], IsTiedByDefault: true),
        new("qwen3_5", "Qwen3_5", [Architecture.Qwen35], IsTiedByDefault: false),
        new("gemma4", "Gemma4", [Architecture.Gemma4], IsTiedByDefault: true),
        new("gemma4_unified", "Gemma4Unified", [Architecture.Gemma4], IsTiedByDefault: true)
        {
            Sizes = [("hidden_size_per_layer_input", 0), ("sliding_window", 1024)],
            TextType = "gemma4_unified_text",
        },
    ];

    public static IEnumerable<string> ModelTypes => Containers.Select(container => container.ModelType);

    /// <summary>What transformers needs beside the weights to read pictures and sound.</summary>
    public static IReadOnlyList<string> Files { get; } =
        ["preprocessor_config.json", "processor_config.json", "video_preprocessor_config.json"];

    /// <summary>The configuration of the text part, as a model without towers would have it; null if this is no multimodal one.</summary>
    /// <exception cref="InvalidDataException">It has no text part that is supported.</exception>
    public static JsonObject? TextConfigOf(JsonObject json)
    {
        if (Array.Find(Containers, known => known.ModelType == json.Text("model_type")) is not { } container)
            return null;
        var whole = $"{container.ClassName}ForConditionalGeneration";
        if (json["architectures"] is { } named && !JsonNode.DeepEquals(named, new JsonArray(whole)))
            throw new InvalidDataException($"architectures is {JsonFile.Shown(named)}; supported for {container.ModelType} is {whole}");
        var text = json[TextKey]?.DeepClone() as JsonObject ?? throw new InvalidDataException($"{TextKey} is missing, or is no object");
        List<string> types = [.. container.Families.Select(family => family.ModelType)];
        if (text.Text("model_type") is not { } type || type == container.TextType)
            text["model_type"] = types[0];
        if (!types.Contains(text.Text("model_type")!))
            throw new InvalidDataException($"{TextKey}.model_type is {text["model_type"]}; supported are {string.Join(", ", types)}");
        foreach (var key in new[] { Tied, "bos_token_id", "eos_token_id", "quantization", QuantizationKeys.Key })
            if (json[key] is { } outer)
                text[key] = outer.DeepClone();
        text[Tied] ??= container.IsTiedByDefault;
        foreach (var (key, size) in container.Sizes)
            text[key] ??= size;
        foreach (var key in container.Unread.Append("architectures"))
            text.Remove(key);
        return text;
    }

    /// <summary>The name that a tensor of a checkpoint or an adapter would have in a model without towers.</summary>
    public static string TextName(string stored) => Head().Replace(TextPrefix().Replace(stored, Own), "");

    /// <summary>Whether a tensor, by its <see cref="TextName"/>, belongs to another part than the text.</summary>
    public static bool IsOfTower(string name) =>
        !TextTensor().IsMatch(name) && !name.Contains("language_model.", StringComparison.Ordinal);

    /// <summary>The names that a module of the text part has in transformers: in a model without towers, today, and before 4.52.</summary>
    public static string[] NamesOf(string module) => [module, Inner + module[Own.Length..], $"language_model.{module}"];

    /// <summary>The name of an adapter's tensor for PEFT.</summary>
    public static string AdapterName(string name) =>
        name.StartsWith(OfAdapter + Own, StringComparison.Ordinal) ? OfAdapter + Inner + name[(OfAdapter + Own).Length..] : name;

    /// <summary>PEFT's pattern for targets. As a list they would also mean the towers' projections of the same names.</summary>
    public static string TargetPattern(IEnumerable<string> targets) => @"(?:.*\.)?language_model(?:\..*)?\.(?:"
        + string.Join('|', targets.Select(t => Regex.Escape(t.StartsWith(Own, StringComparison.Ordinal) ? t[Own.Length..] : t))) + ")";

    [GeneratedRegex(@"(?<=^|^base_model\.model\.)(model\.)?language_model\.(model\.)?")]
    private static partial Regex TextPrefix();

    [GeneratedRegex(@"^model\.(?=lm_head\.)")]
    private static partial Regex Head();

    [GeneratedRegex(@"^(base_model\.model\.)?(lm_head|score|model\.(layers|norm|embed_tokens\w*|per_layer_\w+))\.")]
    private static partial Regex TextTensor();

    private sealed record Container(string ModelType, string ClassName, Architecture[] Families, bool IsTiedByDefault)
    {
        public (string Key, int Size)[] Sizes { get; init; } = [];

        /// <summary>Its own name for its first family; null if it has none.</summary>
        public string? TextType { get; init; }

        /// <summary>Keys of the text part that transformers does not read within this model.</summary>
        public string[] Unread { get; init; } = [];
    }
}
