using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Gguf;

/// <summary>A model's recommended sampling settings, in GGUF's keys and in those of <c>generation_config.json</c>.</summary>
internal static class GgufSampling
{
    public const string FileName = "generation_config.json";

    private const string Prefix = "general.sampling.", TopK = "top_k";

    private static readonly (string Gguf, string Json)[] Names =
        [("temp", "temperature"), (TopK, TopK), ("top_p", "top_p"), ("min_p", "min_p"), ("penalty_repeat", "repetition_penalty")];

    public static List<(string Key, object Value)> Greedy =>
        [(Prefix + "temp", 0f), (Prefix + TopK, 1), (Prefix + "penalty_repeat", 1f)];

    /// <exception cref="InvalidDataException">A setting in the folder is no number.</exception>
    public static List<(string Key, object Value)> Keys(string folder) =>
        Path.Combine(folder, FileName) is var path && File.Exists(path) ? JsonFile.Read(path, json => KeysOf(json).ToList()) : [];

    private static IEnumerable<(string Key, object Value)> KeysOf(JsonObject generation) =>
        from name in Names
        let value = generation.Value<double>(name.Json)
        where value is not null
        select (Prefix + name.Gguf, name.Gguf == TopK ? (object)(int)value : (float)value);

    /// <summary>The settings that a file's keys give; null if they give none.</summary>
    public static JsonObject? Generation(JsonObject keys)
    {
        var json = new JsonObject(Names.Where(name => keys[Prefix + name.Gguf] is not null)
            .Select(name => KeyValuePair.Create(name.Json, keys[Prefix + name.Gguf]?.DeepClone())));
        if (json.Count == 0)
            return null;
        json["do_sample"] = true;
        return json;
    }
}
