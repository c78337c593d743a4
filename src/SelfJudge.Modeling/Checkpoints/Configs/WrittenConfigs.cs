using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>
/// Writes <c>config.json</c> and <c>generation_config.json</c>. They are the source model's own files with what has changed, because other
/// programs read keys that this one does not, such as the padding token and the sampling settings.
/// </summary>
internal static class WrittenConfigs
{
    private const string Config = "config.json", Generation = "generation_config.json", Ends = "eos_token_id";

    private static readonly string[] TypeKeys = ["dtype", "torch_dtype"];

    /// <param name="source">The folder of the model that this one was made from; null if there is none.</param>
    /// <param name="dtype">The type of the written weights, in PyTorch's words.</param>
    public static void Write(string folder, DecoderConfig config, string? source, string dtype)
    {
        var own = Changed(Read(source, Config), config);
        var model = own ?? ModelConfigFile.Render(config);
        foreach (var key in TypeKeys.Where(model.ContainsKey).DefaultIfEmpty("torch_dtype").ToList())
            model[key] = dtype;
        // transformers would load each part in the type that it names.
        foreach (var part in model.Select(key => key.Value).OfType<JsonObject>())
            foreach (var key in TypeKeys.Where(part.ContainsKey))
                part[key] = dtype;
        var usual = ModelConfigFile.RenderGeneration(config);
        var generation = (own is null ? null : Read(source, Generation)) ?? usual;
        // transformers stops only at the tokens of this file.
        if (config.EosTokenIds.Except(ModelConfigFile.ParseEos(generation, config.VocabSize)).Any())
            generation[Ends] = usual[Ends]!.DeepClone();
        File.WriteAllText(Path.Combine(folder, Config), model.ToJsonString(JsonStyle.Indented));
        File.WriteAllText(Path.Combine(folder, Generation), generation.ToJsonString(JsonStyle.Indented));
        if (config.IsTextPart && source is not null)
            foreach (var file in Multimodal.Files.Where(name => File.Exists(Path.Combine(source, name))))
                File.Copy(Path.Combine(source, file), Path.Combine(folder, file));
    }

    /// <summary>Whether a folder's configuration is the one that would be written for a model.</summary>
    public static bool AreKept(string source, DecoderConfig config) => Changed(Read(source, Config), config) is not null;

    private static JsonObject? Read(string? folder, string name) =>
        folder is not null && Path.Combine(folder, name) is var path && File.Exists(path) ? JsonFile.Read(path, json => json) : null;

    // Null if the source is another model, whose tokenizer was only borrowed.
    private static JsonObject? Changed(JsonObject? json, DecoderConfig config)
    {
        if (json is null || Parsed(json) is not { } before)
            return null;
        var same = before with
        {
            ScalarHead = config.ScalarHead,
            TieWordEmbeddings = config.TieWordEmbeddings,
            EosTokenIds = config.EosTokenIds,
        };
        if (before.IsTextPart != config.IsTextPart
            || !JsonNode.DeepEquals(ModelConfigFile.Render(same), ModelConfigFile.Render(config)))
            return null;
        json.Remove(QuantizationKeys.Key);
        // It names Python files that are not copied; transformers has every supported family built in.
        json.Remove("auto_map");
        if (before.TieWordEmbeddings != config.TieWordEmbeddings)
            foreach (var part in new[] { json, json[Multimodal.TextKey] }.OfType<JsonObject>())
                part[part.ContainsKey("tie_embedding") ? "tie_embedding" : "tie_word_embeddings"] = config.TieWordEmbeddings;
        if (before.ScalarHead != config.ScalarHead)
            foreach (var key in new[] { "architectures", "num_labels", "id2label", "label2id" })
                json.Remove(key);
        if (!config.IsTextPart)
            json["architectures"] ??= new JsonArray(ModelConfigFile.ClassOf(config));
        if (config.ScalarHead && !before.ScalarHead)
            json["num_labels"] = 1;
        return json;
    }

    private static DecoderConfig? Parsed(JsonObject json)
    {
        try
        {
            return ModelConfigFile.Parse(json);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
