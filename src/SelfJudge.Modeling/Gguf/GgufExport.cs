using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Gguf;

/// <summary>Writes a model as one GGUF file for llama.cpp, a block of a tensor at a time.</summary>
public static class GgufExport
{
    /// <summary>Writes the file atomically.</summary>
    /// <param name="model">The model folder.</param>
    /// <param name="adapter">The folder of an adapter, which is merged into the weights; or null.</param>
    /// <exception cref="InvalidDataException">A folder is damaged, or llama.cpp would compute different results from the model.</exception>
    public static void Write(string model, string? adapter, GgufType type, string target) =>
        Write(model, adapter, type, target, strength: 1, TaskExport.Of(adapter ?? model));

    internal static void Write(string model, string? adapter, GgufType type, string target, double strength,
        TaskExport? task)
    {
        ModelFolder.CheckSeal(model);
        var config = ModelFolder.WithEndOf(adapter, model, ModelFolder.ReadConfig(model));
        var family = GgufFamily.Of(config);
        if (family.Mismatch(config) is { } what)
            throw new InvalidDataException($"{model} cannot be written as GGUF: it has {what}, which llama.cpp does not compute for "
                + $"{family.Name}. Write a Hugging Face folder instead");
        var keys = new Dictionary<string, object>
        {
            ["general.architecture"] = family.Name,
            ["general.type"] = "model",
            ["general.name"] = Path.GetFileNameWithoutExtension(target),
            ["general.file_type"] = type switch { GgufType.Q8 => 7u, GgufType.Bf16 => 32u, _ => 0u },
            ["general.quantization_version"] = 2u,
        };
        if (HuggingFaceFiles.HubNameOf(model)?.Split('/') is [var owner, var name])
        {
            keys.Add("general.base_model.count", 1u);
            keys.Add("general.base_model.0.organization", owner);
            keys.Add("general.base_model.0.name", name);
        }
        var sampling = task is null ? GgufSampling.Keys(model) : GgufSampling.Greedy;
        foreach (var (key, value) in sampling.Concat(family.Keys(config)).Concat(GgufVocabulary.Keys(model, config)))
            keys.Add(key, value);
        if (((adapter is null ? null : ModelFolder.FindChatTemplate(adapter)) ?? ModelFolder.FindChatTemplate(model)) is { } template)
            keys.Add("tokenizer.chat_template", task?.WithDefaults(template.Source) ?? template.Source);
        if (Tokenizers.TokenizerSettings.Read(model) is { ToolTemplate: { } forTools } own
            && (adapter is null || ModelFolder.FindChatTemplate(adapter) is not { } taught || taught.Source == own.ChatTemplate?.Source))
            keys.Add("tokenizer.chat_template.tool_use", forTools);
        if (JudgeCard.Pack(adapter ?? model, task?.Card) is { } judge)
            keys.Add(GgufFolder.JudgeKey, judge);
        using var weights = ModelFolder.OpenWeights(model, config);
        var merged = adapter is null ? null : new AdapterDeltas(adapter, config, strength);
        var tensors = GgufTensors.Of(config, family, AdapterDeltas.Sources(weights, config, merged));
        AtomicFolder.WriteFile(target, file => GgufFile.Write(file, keys, [.. tensors.Select(t => (t, TypeOf(t, type)))]));
    }

    /// <summary>Describes the settings of a model folder that a GGUF file cannot hold, one sentence each.</summary>
    /// <exception cref="InvalidDataException">The folder is damaged.</exception>
    public static IEnumerable<string> Losses(string model)
    {
        var config = ModelFolder.ReadConfig(model);
        if (GgufFamily.Of(config).ContextOf(config) is var context && context < GgufFamily.PositionsOf(config))
            yield return $"the file's context is {context} of the model's {GgufFamily.PositionsOf(config)} positions, because llama.cpp "
                + "lacks its sliding window";
        if (config.IsTextPart)
            yield return "the file has only the text part of the model, so it reads no pictures";
        if (config.EosTokenIds.Count > 2
            && GgufVocabulary.OtherEnds(config, ModelFolder.ReadTokenizer(model)).Skip(2).ToList() is [_, ..] ends)
            yield return $"a GGUF file names at most three end tokens, so llama.cpp may not stop at {string.Join(", ", ends)}";
    }

    // Vectors and routers stay in float32. A matrix whose rows are not whole blocks cannot be quantized.
    private static GgufType TypeOf(TensorSource tensor, GgufType asked) =>
        tensor.Shape.Length == 1 || tensor.Name.Contains(GgufTensors.Router, StringComparison.Ordinal) ? GgufType.F32
        : asked == GgufType.Q8 && tensor.Shape[^1] % GgufFile.QuantizationBlock != 0 ? GgufType.Bf16 : asked;
}
