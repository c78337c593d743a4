using System.Globalization;
using System.Text.Json.Nodes;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Kernels;
using static SelfJudge.Modeling.Checkpoints.ConfigValues;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The keys of a configuration by which its layers differ: recurrent blocks, shared keys, and embeddings for each layer.</summary>
internal static class LayerKeys
{
    private const string Types = "layer_types", Full = "full_attention", KeyHeads = "linear_num_key_heads", KeyDim = "linear_key_head_dim",
        ValueHeads = "linear_num_value_heads", ValueDim = "linear_value_head_dim", GlobalDim = "global_head_dim",
        GlobalHeads = "num_global_key_value_heads", KeysAreValues = "attention_k_eq_v", Shared = "num_kv_shared_layers",
        Doubled = "use_double_wide_mlp", EmbeddingSize = "hidden_size_per_layer_input", EmbeddingRows = "vocab_size_per_layer_input",
        ByLayer = "per_layer_config";

    // Far beyond any model.
    private const int MostTaps = 64, MostOfHeads = 2048;

    public static DecoderConfig Read(JsonObject json, DecoderConfig config) =>
        config.Architecture.Recurrence != RecurrenceKind.None ? config with { Recurrent = RecurrentOf(json, config) }
        : config.Architecture.Attention == AttentionKind.SharedKeys ? WithSharing(json, config) : config;

    public static void Write(JsonObject json, DecoderConfig config)
    {
        if (config.Recurrent is { } recurrent)
        {
            var (type, taps, _) = KeysOf(config.Architecture);
            json[Types] = new JsonArray([.. recurrent.Layers.Select(isRecurrent => (JsonNode)(isRecurrent ? type : Full))]);
            json[taps] = recurrent.Taps;
            if (recurrent.Heads is { } heads)
                (json[KeyHeads], json[KeyDim], json[ValueHeads], json[ValueDim]) =
                    (heads.KeyHeads, heads.KeyDim, heads.ValueHeads, heads.ValueDim);
        }
        if (config.Sharing is { } sharing)
        {
            (json[GlobalDim], json[GlobalHeads]) = (sharing.GlobalHeadDim, sharing.GlobalKeyValueHeads);
            (json[KeysAreValues], json[Shared], json[Doubled]) = (sharing.GlobalKeysAreValues, sharing.Layers, sharing.DoublesMlp);
            (json[EmbeddingSize], json[EmbeddingRows]) = (config.LayerEmbeddingSize, config.VocabSize);
        }
    }

    private static (string Type, string Taps, int UsualTaps) KeysOf(Architecture family) =>
        family.Recurrence == RecurrenceKind.ShortConvolution ? ("conv", "conv_L_cache", 3)
            : ("linear_attention", "linear_conv_kernel_dim", 4);

    private static RecurrentConfig RecurrentOf(JsonObject json, DecoderConfig config)
    {
        var (type, tapsKey, usualTaps) = KeysOf(config.Architecture);
        var isDelta = config.Architecture.Recurrence == RecurrenceKind.GatedDeltaNet;
        var all = Enumerable.Range(0, config.NumHiddenLayers);
        var full = Numbers<int>(json, "full_attn_idxs");
        List<bool> layers = json[Types] switch
        {
            null when isDelta && Dimension(json, "full_attention_interval", usual: 4) is var period =>
                [.. all.Select(layer => (layer + 1) % period != 0)],
            null => [.. all.Select(layer => full?.Contains(layer) == false)],
            JsonArray named when named.Count == config.NumHiddenLayers && named.All(t => $"{t}" == type || $"{t}" == Full) =>
                [.. named.Select(t => $"{t}" == type)],
            _ => throw new InvalidDataException($"{Types} must name {type} or {Full} for each of {config.NumHiddenLayers} layers"),
        };
        if (!layers.Contains(false))
            throw new InvalidDataException($"{Types} has no layer of {Full}, which is not supported");
        var taps = Dimension(json, tapsKey, MostTaps, usualTaps);
        return taps > 1 ? new RecurrentConfig(layers, taps, isDelta ? HeadsOf(json) : null)
            : throw new InvalidDataException($"{tapsKey} is 1; it must be 2 or more");
    }

    private static DeltaHeads HeadsOf(JsonObject json)
    {
        int Size(string key, int usual) => Dimension(json, key, MostOfHeads, usual);
        var heads = new DeltaHeads(Size(KeyHeads, 16), Size(KeyDim, 128), Size(ValueHeads, 32), Size(ValueDim, 128));
        return heads.ValueHeads % heads.KeyHeads == 0 ? heads
            : throw new InvalidDataException($"{ValueHeads} ({heads.ValueHeads}) is not a multiple of {KeyHeads} ({heads.KeyHeads})");
    }

    private static DecoderConfig WithSharing(JsonObject json, DecoderConfig config)
    {
        // transformers gives the last layer no window, whatever the file says.
        List<bool> sliding = [.. config.SlidingLayers!.SkipLast(1), false];
        var (keysAreValues, shared) = (json.Value<bool>(KeysAreValues) ?? false, json.Value<int>(Shared) ?? 0);
        if (shared < 0 || shared >= sliding.Count || sliding[^shared..].Except(sliding[..^shared]).Any())
            throw new InvalidDataException($"{Shared} is {shared}; it must leave keys and values to a layer of each kind that shares");
        var (dim, heads) = json.ContainsKey(ByLayer) ? GlobalHeadsOf(json, config, sliding)
            : (Dimension(json, GlobalDim, MostOfHeads, 512),
                keysAreValues ? Dimension(json, GlobalHeads, usual: config.NumKeyValueHeads) : config.NumKeyValueHeads);
        if (dim % 2 != 0 || config.NumAttentionHeads % heads != 0 || (long)dim * config.NumAttentionHeads > MaxDimension)
            throw new InvalidDataException($"{GlobalDim} ({dim}) must be even, and {GlobalHeads} ({heads}) must divide the heads");
        var size = json.Value<int>(EmbeddingSize) == 0 ? 0 : Dimension(json, EmbeddingSize, MostOfHeads, 256);
        if (size > 0 && Dimension(json, EmbeddingRows, usual: 262_144) != config.VocabSize)
            throw new InvalidDataException($"{EmbeddingRows} differs from vocab_size, which is not supported");
        return config with
        {
            SlidingLayers = sliding,
            Sharing = new KeySharing(dim, heads, keysAreValues, shared, json.Value<bool>(Doubled) ?? false),
            LayerEmbeddingSize = size,
        };
    }

    // Newer files list the sizes in which each layer differs from the model's.
    private static (int Dim, int Heads) GlobalHeadsOf(JsonObject json, DecoderConfig config, List<bool> sliding)
    {
        var unsupported = new InvalidDataException(
            $"{ByLayer} may only give all layers of {Full} the same head_dim and num_key_value_heads");
        var sizes = sliding.ConvertAll(_ => (config.HeadDim, config.NumKeyValueHeads));
        foreach (var (name, keys) in json[ByLayer] as JsonObject ?? (json[ByLayer] is null ? [] : throw unsupported))
        {
            if (!int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var layer) || layer >= sliding.Count
                || sliding[layer] || keys is not JsonObject own || own.Any(key => key.Key is not ("head_dim" or "num_key_value_heads")))
                throw unsupported;
            sizes[layer] = (Dimension(own, "head_dim", MostOfHeads, config.HeadDim),
                Dimension(own, "num_key_value_heads", usual: config.NumKeyValueHeads));
        }
        return sizes.Where((_, layer) => !sliding[layer]).Distinct().ToList() is [var same] ? same : throw unsupported;
    }
}
