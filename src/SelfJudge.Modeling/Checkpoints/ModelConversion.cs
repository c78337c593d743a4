using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Writes models as Hugging Face folders, one tensor block at a time. It needs memory only for the adapter and one
/// block.</summary>
public static class ModelConversion
{
    private static readonly string[] TokenizerFiles =
        ["tokenizer.json", "tokenizer.model", "tokenizer_config.json", "special_tokens_map.json", "added_tokens.json",
            "chat_template.jinja", "chat_template.json", "vocab.json", "merges.txt"];

    /// <summary>Atomically writes a folder that transformers can load.</summary>
    /// <param name="model">The model folder.</param>
    /// <param name="adapter">An adapter's folder, or null. If merged, the weights become W + scale·B·A. Otherwise the adapter goes into the
    /// target's <c>adapter/</c>, with the target as its base model.</param>
    /// <param name="bf16">Write BF16, rounded to nearest, instead of F32.</param>
    /// <param name="maxShardBytes">Weights larger than this are split into several files; see <see cref="ShardedSafeTensors"/>.</param>
    /// <exception cref="InvalidDataException">A folder is damaged or unsupported, or the adapter does not fit the model.</exception>
    public static void Convert(string model, string? adapter, bool merge, bool bf16, string target, long maxShardBytes = long.MaxValue) =>
        Convert(model, adapter, merge, bf16, target, maxShardBytes, strength: 1);

    internal static void Convert(string model, string? adapter, bool merge, bool bf16, string target,
        long maxShardBytes, double strength)
    {
        ModelFolder.CheckSeal(model);
        var config = ModelFolder.ReadConfig(model);
        using var weights = ModelFolder.OpenWeights(model, config);
        var lora = adapter is null ? null : new AdapterDeltas(adapter, config, strength);
        var scaled = strength == 1 ? "" : $" at strength {strength}";
        AtomicFolder.Write(target, temporary =>
        {
            WrittenConfigs.Write(temporary, ModelFolder.WithEndOf(adapter, model, config), model, bf16 ? "bfloat16" : "float32");
            foreach (var file in TokenizerFiles.Where(f => File.Exists(Path.Combine(model, f))))
                File.Copy(Path.Combine(model, file), Path.Combine(temporary, file));
            TokenizerSettings.CopyToolTemplate(model, temporary);
            HuggingFaceFiles.Complete(temporary, config);
            if (adapter is not null)
                HuggingFaceFiles.SetChatTemplate(temporary, TokenizerSettings.Read(adapter).ChatTemplate?.Source);
            WriteCard(model, merge ? adapter : null, config, temporary, scaled);
            JudgeCard.Copy(merge ? adapter ?? model : model, temporary);
            var tensors = UnusedTensors.Around(AdapterDeltas.Sources(weights, config, merge ? lora : null), weights, config);
            ShardedSafeTensors.Write(temporary, tensors, bf16, maxShardBytes);
            if (lora is not null && !merge)
            {
                var folder = Directory.CreateDirectory(Path.Combine(temporary, "adapter")).FullName;
                AdapterFolder.WriteFiles(folder, lora.Config, Path.GetFullPath(target), lora.Arrays, AdapterFolder.DropoutOf(adapter!));
                JudgeCard.Copy(adapter!, folder);
                HuggingFaceFiles.AddCard(folder, lora.Config, Story($"It was copied{scaled} from", adapter!, adapter!), target);
            }
        });
    }

    // A model that stays what it is keeps its card.
    private static void WriteCard(string model, string? merged, DecoderConfig config, string folder, string scaled)
    {
        var own = Path.Combine(model, "README.md");
        if (merged is null && File.Exists(own))
            File.Copy(own, Path.Combine(folder, "README.md"));
        else
            HuggingFaceFiles.AddCard(folder, config, merged is null ? Story("It was copied from", model, model)
                : Story($"It is a model with an adapter merged into it{scaled}", $"{model}\n{merged}", merged), model);
    }

    private static string Story(string what, string folders, string told) =>
        $"{what}:\n\n{HuggingFaceFiles.Verbatim(folders)}\n"
            + (HuggingFaceFiles.OriginIn(told) is { Length: > 0 } before ? $"\n{before}\n" : "");
}
