using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>What a configuration says about quantized weights.</summary>
internal static class QuantizationKeys
{
    public const string Key = "quantization_config";
    public const string Unsupported = "which is not supported: use the model's F32, F16 or BF16 files, or its GGUF, bitsandbytes or AWQ "
        + "files";

    /// <exception cref="InvalidDataException">It names a format that is not read.</exception>
    public static void Check(JsonObject json)
    {
        if (json["quantization"] is { } mlx)
            throw new InvalidDataException($"the weights are quantized by MLX (quantization: {JsonFile.Shown(mlx)}), {Unsupported}");
        if (json[Key] is not { } keys)
            return;
        var method = (keys as JsonObject)?["quant_method"];
        if ($"{method}" is not ("awq" or "bitsandbytes" or "fp8"))
            throw new InvalidDataException(
                $"the weights are quantized ({Key}: {method?.ToJsonString() ?? "of no named method"}), {Unsupported}");
        // The size of a block is told from the shapes, which works for these sizes only.
        if ($"{method}" == "fp8" && ConfigValues.Numbers<int>(keys.AsObject(), "weight_block_size")?.TrueForAll(int.IsPow2) == false)
            throw new InvalidDataException($"{Key}.weight_block_size must be powers of 2");
        // AWQ's other layouts have tensors of the same names.
        foreach (var (key, supported) in new[] { ("version", "gemm"), ("format", "gemm"), ("bits", "4"), ("zero_point", "true") })
            if ($"{method}" == "awq" && keys[key] is { } value && !$"{value}".Equals(supported, StringComparison.OrdinalIgnoreCase))
                throw new InvalidDataException($"{Key}.{key} is {JsonFile.Shown(value)}; supported is {supported}");
    }
}
