using System.Numerics.Tensors;
using SelfJudge.Modeling.Decoders;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The tensors of a checkpoint under llama.cpp's names, and arranged as it expects them.</summary>
internal static class GgufTensors
{
    public const string Embedding = "token_embd.weight", Head = "output.weight", Router = "ffn_gate_inp";

    public static IEnumerable<TensorSource> Of(DecoderConfig config, GgufFamily family, IReadOnlyList<TensorSource> checkpoint)
    {
        // The experts of a layer share a name, and become one tensor.
        foreach (var named in checkpoint.GroupBy(tensor => NameOf(tensor.Name, config.Architecture)))
        {
            var tensor = named.First() with { Name = named.Key };
            yield return IsInterleaved(named.Key, family) ? Interleaved(tensor, config.HeadDim)
                : IsStacked(named.Key) ? Stacked(named.Key, [.. named])
                : HasOneAdded(named.Key, config) ? PlusOne(tensor) : tensor;
        }
        if (config.TieWordEmbeddings && family.Name == "olmo2") // llama.cpp ties the head of every other family by itself
            yield return checkpoint.Single(tensor => tensor.Name == TensorNames.Embedding) with { Name = Head };
        foreach (var (name, values) in RopeVectors(config))
            yield return new(name, [values.Length], (first, block) => values.AsSpan((int)first, block.Length).CopyTo(block));
    }

    /// <summary>The factors by which llama.cpp divides the rotary frequencies.</summary>
    public static IEnumerable<(string Name, float[] Values)> RopeVectors(DecoderConfig config)
    {
        static float[] Floats(IEnumerable<double> values) => [.. values.Select(value => (float)value)];
        if (config.RopeScaling is { Type: "llama3" })
            yield return ("rope_freqs.weight",
                Floats(RotaryFrequencies.Compute(config with { RopeScaling = null }).Zip(RotaryFrequencies.Compute(config), (a, b) =>
                    a / b)));
        if (config.RopeScaling is { ShortFactors: { } near, LongFactors: { } far })
        {
            yield return ("rope_factors_short.weight", Floats(near));
            yield return ("rope_factors_long.weight", Floats(far));
        }
    }

    public static bool IsInterleaved(string name, GgufFamily family) => family.Interleaves && name.Split('.')[^2] is "attn_q" or "attn_k";

    public static bool IsStacked(string name) => name.EndsWith("_exps.weight", StringComparison.Ordinal);

    public static bool HasOneAdded(string name, DecoderConfig config) =>
        config.Architecture.NormsAddOne && name.EndsWith("norm.weight", StringComparison.Ordinal);

    public static string NameOf(string name, Architecture family) => name.Split('.') switch
    {
        _ when name == TensorNames.Embedding => Embedding,
        ["model", "norm", "weight"] => "output_norm.weight",
        _ when name == TensorNames.Head => Head,
        [_, _, var layer, _, "experts", _, var module, var kind] => $"blk.{layer}.{ModuleOf(module, family)}_exps.{kind}",
        [_, _, var layer, .., var module, var kind] => $"blk.{layer}.{ModuleOf(module, family)}.{kind}",
        _ => throw new InvalidDataException($"{name} has no place in a GGUF file"),
    };

    private static string ModuleOf(string module, Architecture family) => module switch
    {
        "q_proj" or "k_proj" or "v_proj" or "qkv_proj" => $"attn_{module[..^"_proj".Length]}",
        "o_proj" => "attn_output",
        "q_norm" or "k_norm" => $"attn_{module}",
        "gate_proj" or "w1" => "ffn_gate",
        "up_proj" or "gate_up_proj" or "w3" => "ffn_up",
        "down_proj" or "w2" => "ffn_down",
        "gate" => Router,
        _ when module == family.Norms.BeforeAttention => "attn_norm",
        _ when module == family.Norms.AfterAttention => "post_attention_norm",
        _ when module == family.Norms.BeforeMlp => "ffn_norm",
        _ when module == family.Norms.AfterMlp => "post_ffw_norm",
        _ => throw new InvalidDataException($"{module} has no place in a GGUF file"),
    };

    private static TensorSource Interleaved(TensorSource tensor, int headDim)
    {
        var width = (int)(tensor.Elements / tensor.Shape[0]);
        return new(tensor.Name, tensor.Shape, (first, block) =>
        {
            for (var at = 0; at < block.Length; at += width)
            {
                var (head, i) = Math.DivRem((first + at) / width, headDim);
                tensor.Read((head * headDim + i % 2 * (headDim / 2) + i / 2) * width, block.Slice(at, width));
            }
        });
    }

    private static TensorSource Stacked(string name, TensorSource[] experts) => new(name, [experts.Length, .. experts[0].Shape],
        (first, block) =>
        {
            while (!block.IsEmpty)
            {
                var (expert, start) = Math.DivRem(first, experts[0].Elements);
                var count = (int)Math.Min(block.Length, experts[0].Elements - start);
                experts[expert].Read(start, block[..count]);
                block = block[count..];
                first += count;
            }
        });

    private static TensorSource PlusOne(TensorSource norm) => new(norm.Name, norm.Shape, (first, block) =>
    {
        norm.Read(first, block);
        TensorPrimitives.Add(block, 1, block);
    });
}
