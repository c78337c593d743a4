using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Serialization;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>A PEFT adapter folder: <c>adapter_config.json</c> and <c>adapter_model.safetensors</c>.</summary>
public static class AdapterFolder
{
    private const string ConfigFile = "adapter_config.json";
    private const string WeightsFile = "adapter_model.safetensors";

    // What PEFT saves whole for a sequence classifier: the scalar head under its names.
    private static readonly string[] ScalarHeads = ["score", "classifier"];

    // Keys that are read, or that say nothing of what the adapter computes. PEFT ignores fan_in_fan_out for linear layers.
    private static readonly string[] Harmless =
    [
        "peft_type", "task_type", "auto_mapping", "peft_version", "base_model_name_or_path", "revision", "inference_mode", "r",
            "lora_alpha", "lora_dropout", "target_modules", "bias", "rank_pattern", "alpha_pattern",
        "use_rslora", "init_lora_weights", "qalora_group_size", "megatron_core", "eva_config", "runtime_config", "exclude_modules",
        "layers_to_transform", "layers_pattern", "fan_in_fan_out",
    ];

    public static bool IsAdapter(string folder) => File.Exists(Path.Combine(folder, ConfigFile));

    /// <summary>Reads the adapter's configuration and its base model, if it names one. A Hugging Face hub model is returned as a folder if
    /// the cache has the revision that the adapter names.</summary>
    /// <exception cref="InvalidDataException">The configuration is missing, damaged, or uses an unsupported feature.</exception>
    public static (LoraConfig Config, string? BaseModel) ReadConfig(string folder)
    {
        var config = ReadJson(folder, json => Parse(json, null));
        var (named, revision) = BaseOf(folder);
        return (config, named is null || Path.Exists(named) ? named : HubFolders.OfProcess.FindModel(named, revision ?? "main") ?? named);
    }

    /// <summary>The adapter's shape, with the targets that a model has.</summary>
    internal static LoraConfig ConfigFor(string folder, DecoderConfig model) => ReadJson(folder, json => Parse(json, model));

    /// <summary>The base model's path or name, and its revision on the hub. A folder that is gone from a cache is named as the hub
    /// names it.</summary>
    internal static (string? Name, string? Revision) BaseOf(string folder) => ReadJson<(string?, string?)>(folder, json =>
    {
        var named = json.Text("base_model_name_or_path");
        if (named is not null && !Path.Exists(named) && HubFolders.ModelAt(named) is { } hub)
            return hub;
        // An export names no path. Its base is the folder around it, or one beside it.
        if (named is [_, ..] && named == Path.GetFileName(named) && !Path.Exists(named))
        {
            var around = Path.GetFullPath(Path.Combine(folder, ".."));
            string[] near = [around, Path.Combine(around, named)];
            named = Array.Find(near, path => Path.GetFileName(path) == named && IsModel(path)) ?? named;
        }
        return (named, JsonFile.IsSet(json["revision"]) ? json.Text("revision") : null);
    });

    internal static double DropoutOf(string folder) => ReadJson(folder, json => json.Value<double>("lora_dropout") ?? 0);

    private static bool IsModel(string path) => File.Exists(Path.Combine(path, "config.json"));

    private static T ReadJson<T>(string folder, Func<JsonObject, T> read)
    {
        var path = Path.Combine(folder, ConfigFile);
        if (!File.Exists(path))
            throw new InvalidDataException($"{folder} is not an adapter folder: it has no {ConfigFile}");
        return JsonFile.Read(path, read);
    }

    /// <summary>Checks from the file headers that an adapter fits a model, without allocating its weights.</summary>
    /// <exception cref="InvalidDataException">A file or tensor is missing, or a tensor is unknown, has the wrong shape for the model, or
    /// has an unsupported type.</exception>
    public static void Check(string folder, DecoderConfig model)
    {
        using var tensors = OpenWeights(folder, model, ConfigFor(folder, model));
        ModelFolder.CheckSeal(folder);
    }

    /// <exception cref="InvalidDataException">As <see cref="Check"/>; or a weight is not finite.</exception>
    public static LoraAdapter Read(string folder, DecoderConfig model, Device device)
    {
        var config = ConfigFor(folder, model);
        using var tensors = OpenWeights(folder, model, config);
        var adapter = new LoraAdapter(model, config, device);
        try
        {
            tensors.ReadInto(adapter.Buffer);
            return adapter;
        }
        catch
        {
            adapter.Dispose();
            throw;
        }
    }

    internal static CheckpointTensors OpenWeights(string folder, DecoderConfig model, LoraConfig config)
    {
        var path = Path.Combine(folder, WeightsFile);
        if (!File.Exists(path))
            throw new InvalidDataException($"{folder} holds no {WeightsFile}"
                + (File.Exists(Path.Combine(folder, "adapter_model.bin"))
                    ? "; adapter_model.bin is not supported: save the adapter with safe_serialization=True" : ""));
        var tensors = SafeTensorsCheckpoint.OfFile(path);
        try
        {
            tensors.Check(ParameterLayout.Of(model, config), name => model.IsTextPart && Multimodal.IsOfTower(name));
            // Training on text leaves what PEFT has put beside the towers at zero, so nothing is lost without it.
            if (tensors.Sources(name => Multimodal.IsOfTower(name) && !name.Contains(".lora_A.", StringComparison.Ordinal))
                .Find(tensor => tensor.Blocks().Any(block => block.Span.ContainsAnyExcept(0f))) is { } trained)
                throw new InvalidDataException($"{path}: tensor {trained.Name} changes another part of the model than its text, which is "
                    + "not supported: merge the adapter with PEFT, and use the merged model");
            return tensors;
        }
        catch (ArgumentException e)
        {
            tensors.Dispose();
            throw new InvalidDataException($"{Path.Combine(folder, ConfigFile)}: {e.Message}", e);
        }
        catch
        {
            tensors.Dispose();
            throw;
        }
    }

    private static LoraConfig Parse(JsonObject json, DecoderConfig? model)
    {
        var type = json.Text("peft_type");
        if (type != "LORA")
            throw new InvalidDataException($"peft_type is {type ?? "missing"}; supported is LORA");
        if (json.Text("bias") is not (null or "none"))
            throw new InvalidDataException($"bias {json["bias"]} is not supported");
        // Initialisations that change the base weights leave an adapter that does not fit the base as it was.
        if (json["init_lora_weights"] is JsonValue init && init.TryGetValue<string>(out var way)
            && way is not ("gaussian" or "orthogonal" or "eva" or "mica"))
            throw new InvalidDataException($"init_lora_weights {way} is not supported: it changes the base weights");
        // Whatever else is switched on would change the result in a way that is not known here.
        var scalarHead = json.Text("task_type") == "SEQ_CLS" && json["modules_to_save"] is JsonArray saved && saved.Count > 0
            && saved.All(m => m is JsonValue v && v.TryGetValue<string>(out var name) && ScalarHeads.Contains(name));
        if (json.FirstOrDefault(p => !Harmless.Contains(p.Key) && JsonFile.IsSet(p.Value) && !(scalarHead && p.Key == "modules_to_save"))
            is { Key: { } unknown } feature)
            throw new InvalidDataException($"{unknown} is not supported (it is {JsonFile.Shown(feature.Value!)})");
        var targets = AdapterTargets.Of(json, model);
        var rank = json.Value<int>("r") ?? throw new InvalidDataException("r is missing");
        if (rank < 1)
            throw new InvalidDataException($"r is {rank}; it must be 1 or more");
        var alpha = json.Value<float>("lora_alpha") ?? throw new InvalidDataException("lora_alpha is missing");
        if (!(alpha > 0 && float.IsFinite(alpha)))
            throw new InvalidDataException($"lora_alpha is {alpha}; it must be more than 0, or the adapter does nothing");
        return new LoraConfig(rank, alpha, targets, json.Value<bool>("use_rslora") ?? false, scalarHead)
        {
            RankPattern = ForTextPart(Patterns<int>(json, "rank_pattern", r => r > 0), model),
            AlphaPattern = ForTextPart(Patterns<float>(json, "alpha_pattern", a => a > 0 && float.IsFinite(a)), model),
            IsOfTextPart = model?.IsTextPart == true,
        };
    }

    // Patterns may be of a multimodal model's names. Each module gets its value under the end that all of its names share.
    private static Dictionary<string, T>? ForTextPart<T>(Dictionary<string, T>? patterns, DecoderConfig? model) =>
        patterns is null || model is not { IsTextPart: true } ? patterns
        : (from name in Projection.InLayers(model).Select(found => found.Projection.NameIn(found.Layer))
           from pattern in patterns.Where(p => Multimodal.NamesOf(name).Any(own => ModulePattern.Matches(p.Key, own))).Take(1)
           select (name["model.".Length..], pattern.Value)).ToDictionary(StringComparer.Ordinal);

    private static Dictionary<string, T>? Patterns<T>(JsonObject json, string key, Func<T, bool> isValid)
        where T : struct
    {
        if (!JsonFile.IsSet(json[key]))
            return null;
        var patterns = json[key] as JsonObject ?? throw new InvalidDataException($"{key} is not an object of patterns and their values");
        foreach (var (pattern, value) in patterns)
            try
            {
                _ = ModulePattern.Matches(pattern, "model.layers.0.self_attn.q_proj");
                if (patterns.Value<T>(pattern) is not { } given || !isValid(given))
                    throw new InvalidDataException(
                        $"{key} has for {pattern} the value {value?.ToJsonString() ?? "null"}: it must be more than 0");
            }
            catch (Exception e) when (e is RegexParseException or NotSupportedException)
            {
                throw new InvalidDataException($"{key} has the pattern {pattern}, which cannot be used: {e.Message}", e);
            }
        return patterns.ToDictionary(p => p.Key, p => patterns.Value<T>(p.Key)!.Value, StringComparer.Ordinal);
    }

    /// <summary>Writes an adapter folder atomically.</summary>
    /// <param name="baseModel">A folder in Hugging Face's cache is written as the model's name and commit on the hub.</param>
    /// <param name="origin">The adapter's origin for its model card, in Markdown.</param>
    /// <param name="chatTemplate">The Jinja chat template that the adapter was trained with; null to write none.</param>
    public static void Write(string folder, LoraConfig config, string baseModel, IReadOnlyList<NamedArray> weights, string origin = "",
        string? chatTemplate = null) =>
        AtomicFolder.Write(folder, temporary =>
        {
            WriteFiles(temporary, config, baseModel, weights);
            HuggingFaceFiles.SetChatTemplate(temporary, chatTemplate);
            FolderSeal.Write(temporary);
            HuggingFaceFiles.AddCard(temporary, config, origin, baseModel);
        });

    // PEFT takes no layers beside a pattern, so the pattern has to name each module.
    private static IReadOnlyList<string> TargetsIn(LoraConfig config, IReadOnlyList<NamedArray> weights)
    {
        const string Before = "base_model.model.", After = ".lora_A.weight";
        var names = weights.Select(array => array.Name).Where(name => name.EndsWith(After, StringComparison.Ordinal));
        return config.Layers is null ? config.TargetModules
            : [.. names.Select(name => name[Before.Length..^After.Length])];
    }

    internal static void WriteFiles(string folder, LoraConfig config, string baseModel, IReadOnlyList<NamedArray> weights,
        double dropout = 0)
    {
        var hub = HubFolders.ModelAt(baseModel);
        File.WriteAllText(Path.Combine(folder, ConfigFile), new JsonObject
        {
            ["peft_type"] = "LORA",
            ["task_type"] = config.ScalarHead ? "SEQ_CLS" : "CAUSAL_LM",
            ["base_model_name_or_path"] = hub?.Id ?? baseModel,
            ["r"] = config.Rank,
            ["lora_alpha"] = config.Alpha,
            ["lora_dropout"] = dropout,
            ["target_modules"] = config.IsOfTextPart ? (JsonNode)Multimodal.TargetPattern(TargetsIn(config, weights))
                : new JsonArray([.. config.TargetModules.Select(m => (JsonNode)m)]),
            ["use_rslora"] = config.RankStabilized,
            ["use_dora"] = false,
            ["bias"] = "none",
            ["fan_in_fan_out"] = false,
            ["inference_mode"] = true,
            ["init_lora_weights"] = true,
            ["rank_pattern"] = JsonSerializer.SerializeToNode(config.RankPattern ?? new Dictionary<string, int>()),
            ["alpha_pattern"] = JsonSerializer.SerializeToNode(config.AlphaPattern ?? new Dictionary<string, float>()),
            ["modules_to_save"] = config.ScalarHead ? new JsonArray("score") : null,
            ["layers_to_transform"] = config.IsOfTextPart ? null : JsonSerializer.SerializeToNode(config.Layers),
            ["layers_pattern"] = null,
            ["revision"] = hub?.Commit,
        }.ToJsonString(JsonStyle.Indented));
        SafeTensors.Write(Path.Combine(folder, WeightsFile),
            config.IsOfTextPart ? [.. weights.Select(array => array with { Name = Multimodal.AdapterName(array.Name) })] : weights);
    }
}
