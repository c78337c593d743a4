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
/// <param name="adapters">Those that the rows of a batch use, each once. Null stands for rows without one.</param>
internal sealed class StepScript(DecoderWeights weights, IReadOnlyList<LoraAdapter?> adapters, Func<int, RotaryTable?> rotaryOf)
{
    private readonly StringBuilder _source =
        new("def next_logits(ids, positions, seen: int, weights: List[Tensor], caches: List[Tensor], angles: List[Tensor]):\n");

    private readonly List<Func<LoraAdapter?[], Tensor>> _weights = [];
    private readonly List<RotaryTable> _tables = [];
    private readonly Dictionary<string, string> _shared = [];
    private readonly List<((LoraAdapter?, float)[] Ranks, string Name)> _scales = [];
    private int _variables;

    public string Source => _source.ToString();

    public IReadOnlyList<LoraAdapter?> Adapters => adapters;

    /// <summary>The tables whose angles the function takes, in their order.</summary>
    public IReadOnlyList<RotaryTable> Tables => _tables;

    /// <summary>The weights that the function takes, as they are now. Those that are rounded or shifted lie in the current scope.</summary>
    /// <param name="rows">The adapter of each row.</param>
    public Tensor[] Weights(LoraAdapter?[] rows) => [.. _weights.Select(weight => weight(rows))];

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
        Let($"rms_norm({x}, {Weight(_ => weights.NormFactors(name, weights.Type))}, {Float(weights.Config.RmsNormEps)})");

    /// <summary>As <see cref="LayerPass.Project"/>. The residual is written over.</summary>
    public string Project(Linear linear, string x, string? residual = null)
    {
        var (matrix, bias) = weights[linear];
        var y = residual is null ? Let($"torch.linear({x}, {Weight(matrix.Weight)})")
            : Let($"{residual}.addmm_({x}, {Weight(matrix.Weight)}.t())");
        if (bias is not null)
            Let($"{y}.add_({Weight(bias)})");
        foreach (var parts in adapters.SelectMany(adapter => adapter?.PartsOf(linear) ?? [], (owner, part) => (owner, part))
            .GroupBy(p => p.part.Projection.Start))
            if (adapters.Count == 1)
                AddAdapter(parts.Single().part, x, y);
            else
                AddAdapters([.. parts], x, y);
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
        var logits = Let($"head({Norm(TensorNames.FinalNorm(weights.Config), x)}, {Weight(weights.Head.Weight)})");
        Scale(logits, weights.Config.LogitScale);
        if (weights.Config.LogitCap is { } cap)
            Let($"{logits}.div_({Float(cap)}).tanh_().mul_({Float(cap)})");
        _source.Append("    return ").Append(logits).Append('\n');
    }

    private void AddAdapter(LoraPart part, string x, string y)
    {
        var down = Let($"torch.linear({x}, {Weight(part.A.Weight)})");
        Let($"{Columns(y, part)}.addmm_({down}, {Weight(part.B.Weight)}.t(), alpha={Float(part.Scale)})");
    }

    // The matrices of all adapters lie side by side, so two products serve them all. Between the two, each row keeps its own ranks.
    private void AddAdapters((LoraAdapter? Owner, LoraPart Part)[] parts, string x, string y)
    {
        var down = Let($"torch.linear({x}, {SideBySide(0, parts.Select(p => p.Part.A))}).mul_({Scales(parts)})");
        Let($"{Columns(y, parts[0].Part)}.addmm_({down}, {SideBySide(1, parts.Select(p => p.Part.B))}.t())");
    }

    // [rows, ranks of all]: the scale of a row's adapter at its ranks, and 0 elsewhere. Most projections share one.
    private string Scales((LoraAdapter? Owner, LoraPart Part)[] parts)
    {
        (LoraAdapter? Owner, float Scale)[] ranks =
            [.. parts.SelectMany(p => Enumerable.Repeat((p.Owner, p.Part.Scale), (int)p.Part.A.Weight.size(0)))];
        if (_scales.Find(known => known.Ranks.SequenceEqual(ranks)).Name is { } name)
            return name;
        _scales.Add((ranks, Weight(rows => Ops.FromArray([.. from row in rows from rank in ranks select rank.Owner == row ? rank.Scale : 0],
            weights.Buffer.Flat.device, rows.Length, ranks.Length))));
        return _scales[^1].Name;
    }

    private static string Columns(string y, LoraPart part) => $"{y}.narrow(1, {part.Projection.Start}, {part.Projection.Outputs})";

    // With a point and an exponent, or TorchScript would take a whole number for an int.
    private static string Float(float value) => ((double)value).ToString("e16", CultureInfo.InvariantCulture);

    // Computed once for all layers.
    private string Shared(FormattableString expression)
    {
        var text = expression.ToString(CultureInfo.InvariantCulture);
        return _shared.TryGetValue(text, out var name) ? name : _shared[text] = Let(expression);
    }

    private string Weight(Tensor stored) => Weight(_ => Ops.To(stored, weights.Type));

    private string SideBySide(int dimension, IEnumerable<WeightMatrix> matrices) =>
        Weight(_ => Ops.To(Ops.Concatenate(dimension, [.. matrices.Select(matrix => matrix.Weight)]), weights.Type));

    private string Weight(Func<LoraAdapter?[], Tensor> weight)
    {
        _weights.Add(weight);
        return $"weights[{_weights.Count - 1}]";
    }
}
