using System.Globalization;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The small files beside the weights that are written here, by which transformers and PEFT load them and read texts as this
/// program does.</summary>
internal static class HuggingFaceFiles
{
    private const string Json = "tokenizer.json", Config = "tokenizer_config.json", Map = "special_tokens_map.json", Card = "README.md",
        Origin = "\n## Where it comes from\n\n", Base = "base_model: ";

    private static readonly string[] Named = ["bos_token", "eos_token", "unk_token", "pad_token"];

    /// <summary>Adds what is missing beside a model's tokenizer.</summary>
    /// <exception cref="InvalidDataException">The tokenizer is not supported.</exception>
    public static void Complete(string folder, DecoderConfig config)
    {
        if (!ModelFolder.HasTokenizer(folder))
            return;
        var isMade = !File.Exists(Path.Combine(folder, Json)) && SentencePieceJson.Render(folder) is { } made
            && Write(folder, Json, made);
        var settings = File.Exists(Path.Combine(folder, Config)) ? JsonFile.Read(Path.Combine(folder, Config), json => json) : null;
        if (settings is null || isMade)
            Write(folder, Config, settings = Completed(folder, settings ?? [], config));
        else if (File.Exists(Path.Combine(folder, Json)) && $"{settings["tokenizer_class"]}" is "GPT2Tokenizer" or "GPT2TokenizerFast")
            // transformers 5 builds this class anew, without steps that the file has, such as the split of digits.
            Write(folder, Config, Completed(folder, settings, config));
        if (!File.Exists(Path.Combine(folder, Map)))
            Write(folder, Map, new JsonObject(Named.Where(n => settings[n] is not null)
                .Select(n => KeyValuePair.Create(n, settings[n]!.DeepClone() is JsonObject token ? token["content"]?.DeepClone()
                    : settings[n]!.DeepClone()))));
    }

    /// <summary>Writes the Jinja template by which a model was taught dialogues, where its files do not say it already.</summary>
    public static void SetChatTemplate(string folder, string? template)
    {
        // This file counts, whatever template another one has.
        if (template is null || TokenizerSettings.Read(folder).ChatTemplate?.Source == template)
            return;
        AtomicFolder.WriteFile(Path.Combine(folder, "chat_template.jinja"), template);
        // The template for tools belongs to the one that is replaced.
        if (new FileInfo(Path.Combine(folder, TokenizerSettings.ToolTemplateFile)) is { Exists: true } forTools)
            forTools.Delete();
    }

    /// <summary>Writes a model card. It is for people to write on, so no seal covers it.</summary>
    /// <param name="origin">Where the model comes from, in Markdown; empty where nobody says it.</param>
    /// <param name="source">The folder of the model that it was made from, if there is one.</param>
    public static void AddCard(string folder, DecoderConfig config, string origin, string? source) => AddCard(folder, "transformers",
        string.Create(CultureInfo.InvariantCulture,
            $"A {config.Architecture.ModelType} model of {ParameterLayout.Of(config).Size:N0} parameters"),
        $"""
        from transformers import {AutoClassOf(config)}, AutoTokenizer

        tokenizer = AutoTokenizer.from_pretrained("FOLDER")
        model = {AutoClassOf(config)}.from_pretrained("FOLDER")
        """, config.ScalarHead, origin, source is null ? null : HubNameOf(source));

    /// <summary>Writes the card of an adapter.</summary>
    /// <param name="origin">As there.</param>
    public static void AddCard(string folder, LoraConfig config, string origin, string baseModel) => AddCard(folder, "peft",
        string.Create(CultureInfo.InvariantCulture, $"A LoRA adapter of rank {config.Rank}"),
        config is { IsOfTextPart: true, ScalarHead: false } ? """
        from peft import PeftModel
        from transformers import AutoModelForImageTextToText

        model = PeftModel.from_pretrained(AutoModelForImageTextToText.from_pretrained("BASE MODEL"), "FOLDER")
        """ : $"""
        from peft import {(config.ScalarHead ? "AutoPeftModelForSequenceClassification" : "AutoPeftModelForCausalLM")}

        model = {(config.ScalarHead ? "AutoPeftModelForSequenceClassification" : "AutoPeftModelForCausalLM")}.from_pretrained("FOLDER")
        """, config.ScalarHead, origin, HubFolders.ModelAt(baseModel)?.Id);

    /// <summary>ORG/NAME of the hub's model that a folder holds, or that it was made from here; null if that is not known.</summary>
    public static string? HubNameOf(string folder)
    {
        if (HubFolders.ModelAt(folder) is { } hub)
            return hub.Id;
        // Another program's card names the base of this model, and not the model.
        var lines = OriginIn(folder).Length == 0 ? [] : File.ReadAllLines(Path.Combine(folder, Card));
        return Array.Find(lines, line => line.StartsWith(Base, StringComparison.Ordinal))?[Base.Length..];
    }

    /// <summary>What the card in a folder says of where the model comes from; empty where there is no such card.</summary>
    public static string OriginIn(string folder) =>
        File.Exists(Path.Combine(folder, Card)) && File.ReadAllText(Path.Combine(folder, Card)).Split(Origin, 2) is [_, var origin]
            ? origin.Trim('\n') : "";

    /// <summary>Lines as they stand, whatever Markdown would make of them.</summary>
    public static string Verbatim(string lines) => "    " + lines.TrimEnd().ReplaceLineEndings("\n    ");

    private static string AutoClassOf(DecoderConfig config) => config.ScalarHead ? "AutoModelForSequenceClassification"
        : config.IsTextPart ? "AutoModelForImageTextToText" : "AutoModelForCausalLM";

    private static void AddCard(string folder, string library, string title, string use, bool isScored, string origin, string? baseModel) =>
        File.WriteAllText(Path.Combine(folder, Card), $"""
            ---
            library_name: {library}{(baseModel is null ? "" : $"\n{Base}{baseModel}")}
            pipeline_tag: {(isScored ? "text-classification" : "text-generation")}
            ---

            # {title}

            ```python
            {use}
            ```

            """ + (origin.Length > 0 ? $"{Origin}{HubFolders.WithNames(origin)}\n" : ""));

    private static JsonObject Completed(string folder, JsonObject settings, DecoderConfig config)
    {
        var tokenizer = ModelFolder.ReadTokenizer(folder);
        // This class takes a tokenizer.json as it stands; others rebuild parts of it by rules of their own.
        settings["tokenizer_class"] = File.Exists(Path.Combine(folder, Json)) ? "PreTrainedTokenizerFast" : "LlamaTokenizer";
        settings.TryAdd("add_bos_token", tokenizer.BosToken is not null);
        settings.TryAdd("add_eos_token", tokenizer.AddsEos);
        settings.TryAdd("model_max_length", config.MaxPositionEmbeddings);
        settings.TryAdd("clean_up_tokenization_spaces", false);
        foreach (var (name, id) in new[] { ("bos_token", tokenizer.BosToken), ("eos_token", tokenizer.EosToken),
            ("unk_token", tokenizer.SpecialTokens.TryGetValue("<unk>", out var unknown) ? unknown : (int?)null) })
            if (settings[name] is null && tokenizer.SpecialTokens.FirstOrDefault(t => t.Value == id).Key is { } spelling)
                settings[name] = spelling;
        return settings;
    }

    private static bool Write(string folder, string name, JsonObject json)
    {
        File.WriteAllText(Path.Combine(folder, name), json.ToJsonString(JsonStyle.Indented));
        return true;
    }
}
