using System.Globalization;
using System.Text;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// Writes a model's decoding step as the TorchScript function <c>next_logits</c>. It is to scripts what <see cref="LayerPass"/> is to
/// tensors: blocks ask it for products, norms and attention, and get the names of variables. The functions that it calls are in
/// <c>kernels.torchscript</c> and <c>decoding.torchscript</c>.
/// </summary>
internal sealed class StepScript(DecoderWeights weights, LoraAdapter? adapter, Func<int, RotaryTable?> rotaryOf)
{
    private readonly StringBuilder _source =
        new("def next_logits(ids, positions, seen: int, weights: List[Tensor], caches: List[Tensor], angles: List[Tensor]):\n");

    private readonly List<Func<Tensor>> _weights = [];
    private readonly List<RotaryTable> _tables = [];
    private readonly Dictionary<string, string> _shared = [];
    private int _variables;

    public string Source => _source.ToString();

    /// <summary>The tables whose angles the function takes, in their order.</summary>
    public IReadOnlyList<RotaryTable> Tables => _tables;

    /// <summary>The weights that the function takes, as they are now. Those that are rounded or shifted lie in the current scope.</summary>
    public Tensor[] Weights() => [.. _weights.Select(weight => weight())];

    /// <summary>Adds a line, and returns the variable that has its value.</summary>
    public string Let(FormattableString expression)
    {
        var name = $"v{_variables++}";
        _source.Append("    ").Append(name).Append(" = ").Append(expression.ToString(CultureInfo.InvariantCulture)).Append('\n');
        return name;
    }

    public string Embed()
    {
        var x = Let($"torch.index_select({Weight(weights.Embedding)}, 0, ids)");
        Scale(x, weights.Config.EmbeddingScale);
        return x;
    }

    /// <summary>In place.</summary>
    public void Scale(string x, float factor)
    {
        if (factor != 1)
            Let($"{x}.mul_({Float(factor)})");
    }

    public string Norm(string name, string x) =>
        Let($"rms_norm({x}, {Weight(() => weights.NormFactors(name, weights.Type))}, {Float(weights.Config.RmsNormEps)})");

    /// <summary>As <see cref="LayerPass.Project"/>. The residual is written over.</summary>
    public string Project(Linear linear, string x, string? residual = null)
    {
        var (matrix, bias) = weights[linear];
        var y = residual is null ? Let($"torch.linear({x}, {Weight(matrix.Weight)})")
            : Let($"{residual}.addmm_({x}, {Weight(matrix.Weight)}.t())");
        if (bias is not null)
            Let($"{y}.add_({Weight(bias)})");
        foreach (var part in adapter?.PartsOf(linear) ?? [])
        {
            var down = Let($"torch.linear({x}, {Weight(part.A.Weight)})");
            var columns = Let($"{y}.narrow(1, {part.Projection.Start}, {part.Projection.Outputs})");
            Let($"{columns}.addmm_({down}, {Weight(part.B.Weight)}.t(), alpha={Float(part.Scale)})");
        }
        return y;
    }

    /// <summary>In place, if the layer rotates.</summary>
    public void Rotate(int layer, HeadLayout heads, string qkv)
    {
        if (rotaryOf(layer) is not { } table)
            return;
        if (!_tables.Contains(table))
            _tables.Add(table);
        var angles = Shared($"torch.index_select(angles[{_tables.IndexOf(table)}], 1, positions)");
        Let($"rotate({qkv}, {angles}, {heads.Heads + heads.KeyValueHeads}, {heads.HeadDim}, 1)");
    }

    /// <summary>Appends the keys and values to the layer's cache, and attends to that.</summary>
    public string Attend(int layer, HeadLayout heads, string qkv)
    {
        var bias = Shared($"causal_bias(positions, seen, {heads.Window ?? 0}, caches[0]).view(-1, 1, 1, seen)");
        var places = Shared($"positions.view(-1, 1, 1, 1).expand(-1, {2 * heads.KeyValueHeads}, 1, {heads.HeadDim})");
        return Let($"attend_slots({qkv}, caches[{layer}], {places}, {bias}, {Float(heads.ScoreCap ?? 0)})");
    }

    /// <summary>Ends the function with the logits of the last layer's output.</summary>
    public void End(string x)
    {
        var logits = Let($"head({Norm(TensorNames.FinalNorm, x)}, {Weight(weights.Head.Weight)})");
        Scale(logits, weights.Config.LogitScale);
        if (weights.Config.LogitCap is { } cap)
            Let($"{logits}.div_({Float(cap)}).tanh_().mul_({Float(cap)})");
        _source.Append("    return ").Append(logits).Append('\n');
    }

    // With a point and an exponent, or TorchScript would take a whole number for an int.
    private static string Float(float value) => ((double)value).ToString("e16", CultureInfo.InvariantCulture);

    // Computed once for all layers.
    private string Shared(FormattableString expression)
    {
        var text = expression.ToString(CultureInfo.InvariantCulture);
        return _shared.TryGetValue(text, out var name) ? name : _shared[text] = Let(expression);
    }

    private string Weight(Tensor stored) => Weight(() => Ops.To(stored, weights.Type));

    private string Weight(Func<Tensor> weight)
    {
        _weights.Add(weight);
        return $"weights[{_weights.Count - 1}]";
    }
}
