using System.Text.Json;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Templates;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A Hugging Face model folder: <c>config.json</c>, safetensors weights whole or in shards or one GGUF file, tokenizer
/// files.</summary>
public static class ModelFolder
{
    /// <summary>A placeholder dialogue template for a model that receives only token ids and needs no tokenizer.</summary>
    public const string IdsOnly = "ids only";

    private const string ConfigFile = "config.json";
    private const string WeightsFile = "model.safetensors";
    private const string GenerationFile = "generation_config.json";
    private const string OtherTokenizer = "use the tokenizer that the model was trained with, or resize the model's embeddings to this one";

    /// <exception cref="InvalidDataException">The configuration is missing, damaged, or of another architecture.</exception>
    public static DecoderConfig ReadConfig(string folder)
    {
        var path = Path.Combine(folder, ConfigFile);
        if (!File.Exists(path))
            throw new InvalidDataException($"{folder} is not a model folder: it has no {ConfigFile}"
                + (Directory.Exists(folder) && Directory.EnumerateFiles(folder, "*.gguf").Any()
                    ? "; name the GGUF file in it instead" : ""));
        var config = JsonFile.Read(path, ModelConfigFile.Parse);
        if (config.TieWordEmbeddings && HasOwnHead(folder))
            config = config with { TieWordEmbeddings = false };
        // Chat models often name a further end token, that of a turn, only here.
        var generation = Path.Combine(folder, GenerationFile);
        return File.Exists(generation)
            ? config with
            {
                EosTokenIds =
                [.. config.EosTokenIds.Union(JsonFile.Read(generation, json => ModelConfigFile.ParseEos(json, config.VocabSize)))]
            }
            : config;
    }

    /// <summary>Checks that a folder's configuration, tokenizer and weights exist and fit each other, and that the named template can
    /// render dialogues. Does not allocate the weights.</summary>
    /// <param name="dialogue">As in <see cref="ReadDialogue"/>.</param>
    /// <exception cref="InvalidDataException">A check fails; the message says which.</exception>
    public static void Check(string folder, string dialogue)
    {
        if (dialogue != IdsOnly)
            _ = ReadEncoder(folder, dialogue);
        CheckWeights(folder, ReadConfig(folder));
    }

    /// <summary>Checks from the file headers that the weights exist and have the configured shapes. Weights that a run wrote must also be
    /// unchanged. Does not allocate the weights.</summary>
    /// <exception cref="InvalidDataException">A file or tensor is missing, misshapen, of a type that is not supported, or has no place in
    /// the model; the message names it.</exception>
    public static void CheckWeights(string folder, DecoderConfig config)
    {
        using var tensors = OpenWeights(folder, config);
        CheckSeal(folder);
    }

    /// <summary>Checks that a folder has the weights that a run wrote there. The user may edit its small files.</summary>
    /// <exception cref="CheckpointException">They have changed.</exception>
    internal static void CheckSeal(string folder)
    {
        if (FolderSeal.HashOf(folder) is not null)
            FolderSeal.Check(folder, name => name.EndsWith(".safetensors", StringComparison.Ordinal));
    }

    /// <summary>Reads weights onto a device, directly from the memory map, or through a small buffer when converting to a narrower type.
    /// Quantized weights are dequantized.</summary>
    /// <exception cref="InvalidDataException">As <see cref="CheckWeights"/>; or a weight is not finite.</exception>
    public static DecoderWeights ReadWeights(string folder, DecoderConfig config, Device device, ScalarType type = ScalarType.Float32) =>
        ReadWeights(folder, config, device, type, keepsQuantized: false);

    /// <param name="keepsQuantized">Whether quantized matrices stay so, for the CPU's kernels.</param>
    internal static DecoderWeights ReadWeights(string folder, DecoderConfig config, Device device, ScalarType type, bool keepsQuantized)
    {
        using var reader = new WeightReader(folder, config, type, keepsQuantized, keepsHalves: false);
        return reader.Read(device);
    }

    /// <summary>The matrices that a CPU keeps quantized; null where there are none, or where the folder has no weights.</summary>
    /// <exception cref="InvalidDataException">As <see cref="CheckWeights"/>.</exception>
    public static QuantizedSize? FindQuantized(string folder, DecoderConfig config)
    {
        if (GgufIn(folder) is null
            && !(SafeTensorsCheckpoint.IsIn(folder) && JsonFile.Read(Path.Combine(folder, ConfigFile), json =>
                json[QuantizationKeys.Key] is not null)))
            return null;
        using var tensors = OpenWeights(folder, config);
        return tensors.Quantized(config) is { Count: > 0 } found
            ? new QuantizedSize(found.Keys.ToHashSet(), found.Values.Sum(m => (long)m.Rows * m.Columns),
                found.Values.Sum(QuantizedMatrix.BytesOf))
            : null;
    }

    /// <summary>The GGUF file that holds a folder's weights, or null. Safetensors files take precedence.</summary>
    public static string? GgufIn(string folder) => Directory.Exists(folder) && !SafeTensorsCheckpoint.IsIn(folder)
        && Directory.GetFiles(folder, "*.gguf") is [var only] ? only : null;

    /// <summary>The weights as <see cref="CheckWeights"/> found them in order, to be read.</summary>
    internal static CheckpointTensors OpenWeights(string folder, DecoderConfig config)
    {
        var tensors = GgufIn(folder) is { } file ? GgufCheckpoint.Open(file, config) : SafeTensorsCheckpoint.OfModel(folder);
        try
        {
            tensors.Check(ParameterLayout.Of(config), extra => UnusedTensors.Include(config, extra));
            return tensors;
        }
        catch
        {
            tensors.Dispose();
            throw;
        }
    }

    /// <summary>Reads a model's tokenizer and checks that the model's vocabulary covers all its tokens.</summary>
    /// <exception cref="InvalidDataException">The folder has no supported tokenizer, or a token id is beyond the model's vocabulary. An
    /// added token beyond the vocabulary is left out instead.</exception>
    public static TextTokenizer ReadTokenizer(string folder, DecoderConfig config)
    {
        var tokenizer = ReadTokenizer(folder);
        return tokenizer.Entries.Where(t => t.Id >= config.VocabSize).MinBy(t => t.Id) is not { } beyond ? tokenizer
            : throw new InvalidDataException(
                $"{Path.Combine(folder, beyond.File)}: the token '{beyond.Piece}' has the id {beyond.Id}, but the model knows the ids 0 "
                + $"to {config.VocabSize - 1} only (vocab_size {config.VocabSize} in {ConfigFile}): {OtherTokenizer}");
    }

    /// <summary>Reads the encoder that turns dialogues into token ids for a folder's model.</summary>
    /// <param name="dialogue">As in <see cref="ReadDialogue"/>.</param>
    /// <param name="maxLength">The maximum sequence length in tokens, if it should be below the model's context length.</param>
    /// <param name="now">The current time, for a template that uses it.</param>
    /// <exception cref="InvalidDataException">As <see cref="ReadTokenizer(string, DecoderConfig)"/>; or the template cannot be
    /// used.</exception>
    public static PromptEncoder ReadEncoder(string folder, string dialogue, int? maxLength = null, DateTimeOffset now = default)
    {
        var config = ReadConfig(folder);
        var tokenizer = ReadTokenizer(folder, config);
        return new PromptEncoder(tokenizer, ReadDialogue(folder, tokenizer, dialogue, now),
            Math.Min(maxLength ?? int.MaxValue, config.MaxPositionEmbeddings));
    }

    /// <summary>Reads the dialogue template for a folder's model.</summary>
    /// <param name="named">A template's name or file path. <see cref="DialogueTemplate.Auto"/> selects the model's own template; if there
    /// is none, the built-in world's for a word-level tokenizer and the paper's for any other.</param>
    /// <param name="now">The time, for a template that asks for it.</param>
    /// <exception cref="InvalidDataException">The template is invalid or cannot be rendered; the message names its file.</exception>
    public static IDialogueTemplate ReadDialogue(string folder, TextTokenizer tokenizer, string named, DateTimeOffset now)
    {
        var settings = TokenizerSettings.Read(folder);
        try
        {
            var template = named != DialogueTemplate.Auto ? DialogueTemplate.ByName(named)
                : settings.ChatTemplate is { } own ? new JinjaTemplate($"{Path.Combine(folder, own.File)}, chat_template", own.Source)
                {
                    ToolSource = settings.ToolTemplate,
                }
                : tokenizer is WordLevelTokenizer ? DialogueTemplate.World : DialogueTemplate.Paper;
            return Embedded(folder, tokenizer, template is JinjaTemplate jinja ? Bound(jinja, settings, tokenizer, now) : template);
        }
        catch (ArgumentException e)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    /// <summary>The folder's own Jinja chat template and the file that contains it; null if there is none.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public static (string Source, string Path)? FindChatTemplate(string folder) =>
        TokenizerSettings.Read(folder).ChatTemplate is { } own ? (own.Source, Path.Combine(folder, own.File)) : null;

    /// <summary>Whether a folder has a tokenizer, supported or not.</summary>
    public static bool HasTokenizer(string folder) =>
        File.Exists(Path.Combine(folder, "tokenizer.json")) || File.Exists(Path.Combine(folder, "tokenizer.model"));

    /// <summary>Reads a folder's tokenizer. Like transformers, it prefers <c>tokenizer.json</c> to <c>tokenizer.model</c>.</summary>
    /// <exception cref="InvalidDataException">The folder has no supported tokenizer.</exception>
    public static TextTokenizer ReadTokenizer(string folder) => LastTokenizer.Of(folder, ParseTokenizer);

    private static TextTokenizer ParseTokenizer(string folder)
    {
        string json = Path.Combine(folder, "tokenizer.json"), model = Path.Combine(folder, "tokenizer.model");
        if (File.Exists(json))
            return TokenizerSettings.ReadJson(json, WordLevelTokenizer.IsOne) ? WordLevelTokenizer.Load(json) : JsonTokenizer.Load(json);
        if (File.Exists(model))
            return SentencePieceText.Load(model);
        throw new InvalidDataException($"{folder} holds no tokenizer: neither tokenizer.model nor tokenizer.json");
    }

    /// <summary>The stop tokens in <c>generation_config.json</c>; empty if the file is missing or names none.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static IReadOnlyList<int> ReadGenerationEos(string folder)
    {
        var path = Path.Combine(folder, "generation_config.json");
        return !File.Exists(path) ? [] : TokenizerSettings.ReadJson<IReadOnlyList<int>>(path, json =>
            !json.TryGetProperty("eos_token_id", out var eos) || eos.ValueKind == JsonValueKind.Null ? []
            : eos.ValueKind == JsonValueKind.Array ? [.. eos.EnumerateArray().Select(id => id.GetInt32())] : [eos.GetInt32()]);
    }

    /// <summary>
    /// A model's configuration with every token that ends its answers. The files of some models leave out the one that their
    /// template ends with, and an adapter may have been taught another template.
    /// </summary>
    internal static DecoderConfig WithEndOf(string? adapter, string model, DecoderConfig config)
    {
        try
        {
            if (!HasTokenizer(model)
                || (TokenizerSettings.Read(adapter ?? model).ChatTemplate ?? TokenizerSettings.Read(model).ChatTemplate) is not { } own)
                return config;
            var tokenizer = ReadTokenizer(model, config);
            var template = Bound(new JinjaTemplate(own.File, own.Source), TokenizerSettings.Read(model), tokenizer, default);
            return config with { EosTokenIds = [.. config.EosTokenIds.Union([new PromptEncoder(tokenizer, template, 1).EosToken])] };
        }
        catch (Exception e) when (e is InvalidDataException or ArgumentException)
        {
            // Weights can be merged for other programs even if this one cannot render the template.
            return config;
        }
    }

    /// <summary>Writes a complete model folder atomically. It keeps the settings of the model that the tokenizer came from.</summary>
    /// <param name="origin">The model's origin for its model card, in Markdown.</param>
    /// <param name="chatTemplate">The Jinja chat template that the model was trained with; null keeps the tokenizer's.</param>
    public static void Write(string folder, DecoderConfig config, IReadOnlyList<NamedArray> weights, TextTokenizer tokenizer,
        string origin = "", string? chatTemplate = null) =>
        AtomicFolder.Write(folder, temporary =>
        {
            // Towers come from the source, so without it the text part is written as a model of its own. So is a reward model.
            config = config with { IsTextPart = config is { IsTextPart: true, ScalarHead: false } && IsSourceOf(config, tokenizer.Folder) };
            WrittenConfigs.Write(temporary, config, tokenizer.Folder, "float32");
            using var source = config.IsTextPart ? SafeTensorsCheckpoint.OfModel(tokenizer.Folder!) : null;
            var own = weights.Select(TensorSource.Of);
            SafeTensors.Write(Path.Combine(temporary, WeightsFile), source is null ? [.. own] : UnusedTensors.Around(own, source, config),
                bf16: false);
            tokenizer.Save(temporary);
            HuggingFaceFiles.Complete(temporary, config);
            HuggingFaceFiles.SetChatTemplate(temporary, chatTemplate);
            FolderSeal.Write(temporary);
            HuggingFaceFiles.AddCard(temporary, config, origin, tokenizer.Folder);
        });

    private static bool IsSourceOf(DecoderConfig config, string? folder) =>
        folder is not null && SafeTensorsCheckpoint.IsIn(folder) && WrittenConfigs.AreKept(folder, config);

    private static JinjaTemplate Bound(JinjaTemplate jinja, TokenizerSettings settings, TextTokenizer tokenizer, DateTimeOffset now)
    {
        var variables = new Dictionary<string, string>(settings.Named);
        if (tokenizer.BosToken is { } bos)
            variables.TryAdd("bos_token", tokenizer.SpecialTokens.First(t => t.Value == bos).Key);
        variables.TryAdd("eos_token", PartEncoder.NamesOf(tokenizer).End);
        return jinja.For(variables, now);
    }

    // A token that was left out would be spelled letter by letter, which is not what the template means.
    private static IDialogueTemplate Embedded(string folder, TextTokenizer tokenizer, IDialogueTemplate template)
    {
        if (tokenizer.LeftOut.Count == 0)
            return template;
        Turn[] turns = [new(Role.User, "Hi"), new(Role.Assistant, "Hello"), new(Role.User, "Hi")];
        var written = ControlText(turns) + ControlText([new(Role.System, "Hi"), .. turns]);
        return tokenizer.LeftOut.FirstOrDefault(t => written.Contains(t.Piece, StringComparison.Ordinal)) is not { } beyond ? template
            : throw new InvalidDataException($"{Path.Combine(folder, beyond.File)}: the template writes the token '{beyond.Piece}', but "
                + $"its id {beyond.Id} is beyond the model's vocab_size in {ConfigFile}: {OtherTokenizer}");

        string ControlText(Turn[] dialogue)
        {
            try
            {
                return string.Concat(template.Render(dialogue, PartEncoder.NamesOf(tokenizer)).Where(p => p.IsControl).Select(p => p.Text));
            }
            catch (InvalidDataException)
            {
                // Many templates take no system message.
                return "";
            }
        }
    }

    // As in transformers 5, a head that differs from the embeddings is used, though the configuration ties them.
    private static bool HasOwnHead(string folder)
    {
        try
        {
            using var tensors = SafeTensorsCheckpoint.OfModel(folder);
            return tensors.Differ(TensorNames.Head, TensorNames.Embedding);
        }
        catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
        {
            // A configuration alone is enough to plan with; whoever reads the weights is told what is wrong with them.
            return false;
        }
    }
}
