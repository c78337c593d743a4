using System.Numerics.Tensors;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;

namespace SelfJudge.Modeling.Gguf;

/// <summary>The tensors of a checkpoint under llama.cpp's names, and arranged as it expects them.</summary>
internal static class GgufTensors
{
    private const string Head = "output.weight", Router = "ffn_gate_inp";

    public static IEnumerable<TensorSource> Of(DecoderConfig config, GgufFamily family, IReadOnlyList<TensorSource> checkpoint)
    {
        // The experts of a layer share a name, and become one tensor.
        foreach (var named in checkpoint.GroupBy(tensor => NameOf(tensor.Name, config.Architecture)))
        {
            var tensor = named.First() with { Name = named.Key };
            yield return named.Key.Split('.')[^2] switch
            {
                "attn_q" or "attn_k" when family.Interleaves => Interleaved(tensor, config.HeadDim),
                var module when module.EndsWith("_exps", StringComparison.Ordinal) => Stacked(named.Key, [.. named]),
                var module when module.EndsWith("norm", StringComparison.Ordinal) && config.Architecture.NormsAddOne => PlusOne(tensor),
                _ => tensor,
            };
        }
        if (config.TieWordEmbeddings && family.Name == "olmo2") // llama.cpp ties the head of every other family by itself
            yield return checkpoint.Single(tensor => tensor.Name == TensorNames.Embedding) with { Name = Head };
        if (config.RopeScaling is { Type: "llama3" })
            yield return Vector("rope_freqs.weight",
                RotaryFrequencies.Compute(config with { RopeScaling = null }).Zip(RotaryFrequencies.Compute(config), (a, b) => a / b));
        if (config.RopeScaling is { ShortFactors: { } near, LongFactors: { } far })
        {
            yield return Vector("rope_factors_short.weight", near);
            yield return Vector("rope_factors_long.weight", far);
        }
    }

    /// <summary>Vectors and routers stay in float32. A matrix whose rows are not whole blocks cannot be quantized.</summary>
    public static GgufType TypeOf(TensorSource tensor, GgufType asked) =>
        tensor.Shape.Length == 1 || tensor.Name.Contains(Router, StringComparison.Ordinal) ? GgufType.F32
        : asked == GgufType.Q8 && tensor.Shape[^1] % GgufFile.QuantizationBlock != 0 ? GgufType.Bf16 : asked;

    private static string NameOf(string name, Architecture family) => name.Split('.') switch
    {
        _ when name == TensorNames.Embedding => "token_embd.weight",
        _ when name == TensorNames.FinalNorm => "output_norm.weight",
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

    private static TensorSource Vector(string name, IEnumerable<double> values)
    {
        float[] all = [.. values.Select(value => (float)value)];
        return new(name, [all.Length], (first, block) => all.AsSpan((int)first, block.Length).CopyTo(block));
    }
}
