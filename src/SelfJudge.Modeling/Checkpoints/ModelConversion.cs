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
        Convert(model, adapter, merge, bf16, target, maxShardBytes, strength: 1, TaskExport.Of(adapter ?? model));

    internal static void Convert(string model, string? adapter, bool merge, bool bf16, string target,
        long maxShardBytes, double strength, TaskExport? task)
    {
        ModelFolder.CheckSeal(model);
        var config = ModelFolder.ReadConfig(model);
        using var weights = ModelFolder.OpenWeights(model, config);
        var lora = adapter is null ? null : new AdapterDeltas(adapter, config, strength);
        AtomicFolder.Write(target, temporary =>
        {
            WriteSettings(temporary, model, adapter, config, bf16);
            task?.SetDefaults(temporary);
            if (merge || adapter is null)
            {
                WriteCard(model, adapter, config, temporary, strength, task);
                CopyJudge(adapter ?? model, temporary, task);
            }
            // The base's own card and judge may tell of earlier data.
            else if (task is { Card.IsShared: true })
                HuggingFaceFiles.AddCard(temporary, config, "It is the base of adapter/: see its README.md.", model);
            else
            {
                WriteCard(model, null, config, temporary, strength, null);
                JudgeCard.Copy(model, temporary);
            }
            var tensors = UnusedTensors.Around(AdapterDeltas.Sources(weights, config, merge ? lora : null), weights, config);
            ShardedSafeTensors.Write(temporary, tensors, bf16, maxShardBytes);
            if (lora is not null && !merge)
            {
                var folder = Directory.CreateDirectory(Path.Combine(temporary, "adapter")).FullName;
                WriteAdapter(folder, adapter!, lora, Path.GetFullPath(target), task);
                var origin = Origin(Copied(adapter!, strength), task, "FOLDER/..");
                HuggingFaceFiles.AddCard(folder, lora.Config, origin, target);
            }
        });
    }

    /// <summary>Atomically writes a folder for PEFT, with the tokenizer but without the base's weights.</summary>
    internal static void ConvertAdapter(string model, string adapter, string target, double strength, TaskExport? task)
    {
        var config = ModelFolder.ReadConfig(model);
        var lora = new AdapterDeltas(adapter, config, strength);
        AtomicFolder.Write(target, temporary =>
        {
            WriteSettings(temporary, model, adapter, config, bf16: false);
            // With this file, the folder would pass for a whole model.
            File.Delete(Path.Combine(temporary, "config.json"));
            task?.SetDefaults(temporary);
            WriteAdapter(temporary, adapter, lora, model, task);
            HuggingFaceFiles.AddCard(temporary, lora.Config, Origin(Copied(adapter, strength), task), model);
        });
    }

    private static void WriteSettings(string folder, string model, string? adapter, DecoderConfig config, bool bf16)
    {
        var dtype = bf16 ? "bfloat16" : "float32";
        WrittenConfigs.Write(folder, ModelFolder.WithEndOf(adapter, model, config), model, dtype);
        foreach (var file in TokenizerFiles.Where(f => File.Exists(Path.Combine(model, f))))
            File.Copy(Path.Combine(model, file), Path.Combine(folder, file));
        TokenizerSettings.CopyToolTemplate(model, folder);
        HuggingFaceFiles.Complete(folder, config);
        if (adapter is not null)
            HuggingFaceFiles.SetChatTemplate(folder, TokenizerSettings.Read(adapter).ChatTemplate?.Source);
    }

    private static void WriteAdapter(string folder, string source, AdapterDeltas lora, string model, TaskExport? task)
    {
        if (task is { Card.IsShared: true } && HubFolders.ModelAt(model) is null)
            model = Path.GetFileName(Path.TrimEndingDirectorySeparator(model));
        AdapterFolder.WriteFiles(folder, lora.Config, model, lora.Arrays, AdapterFolder.DropoutOf(source));
        CopyJudge(source, folder, task);
    }

    private static void CopyJudge(string from, string to, TaskExport? task)
    {
        if (task is { Card.IsShared: true })
            TaskFile.Write(to, task.Card);
        else
            JudgeCard.Copy(from, to);
    }

    // A model that stays what it is keeps its card.
    private static void WriteCard(string model, string? merged, DecoderConfig config, string folder, double strength,
        TaskExport? task)
    {
        var own = Path.Combine(model, "README.md");
        var story = merged is null ? Copied(model, strength: 1)
            : Story($"It is a model with an adapter merged into it{Scaled(strength)}", $"{model}\n{merged}", merged);
        if (merged is null && task is null && File.Exists(own))
            File.Copy(own, Path.Combine(folder, "README.md"));
        else
            HuggingFaceFiles.AddCard(folder, config, Origin(story, task), model);
    }

    // A story has the run's recipe, with its paths and its graders' commands.
    private static string Origin(string story, TaskExport? task, string settings = "FOLDER") =>
        task is null ? story : task.Manual(settings) + (task.Card.IsShared ? "" : $"\n{story}");

    private static string Scaled(double strength) => strength == 1 ? "" : $" at strength {strength}";

    private static string Copied(string folder, double strength) =>
        Story($"It was copied{Scaled(strength)} from", folder, folder);

    private static string Story(string what, string folders, string told) =>
        $"{what}:\n\n{HuggingFaceFiles.Verbatim(folders)}\n"
            + (HuggingFaceFiles.OriginIn(told) is { Length: > 0 } before ? $"\n{before}\n" : "");
}
