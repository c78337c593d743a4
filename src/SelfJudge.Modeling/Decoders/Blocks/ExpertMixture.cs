using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// A sparse mixture of gated MLPs (Shazeer et al. 2017): a router picks some experts for each token, and weighs their results. No loss
/// balances the load among them.
/// </summary>
internal sealed class ExpertMixture : Block
{
    private const string Logits = "logits", Input = "input", Output = "output";

    private readonly ExpertsConfig _config;
    private readonly Linear _router;
    private readonly GatedMlp[] _experts;

    public ExpertMixture(DecoderConfig config, int layer)
    {
        var style = config.Architecture.Experts!;
        _config = config.Experts!;
        _router = new Linear(layer, style.Path, config.HiddenSize, ("gate", _config.Count)) { IsAdaptable = false };
        _experts = [.. Enumerable.Range(0, _config.Count)
            .Select(i => new GatedMlp(config, layer, $"{style.Path}.experts.{i}", _config.IntermediateSize, style.Names))];
    }

    public override IReadOnlyList<Linear> Linears => [_router, .. _experts.SelectMany(expert => expert.Linears)];

    public override long ForwardFloats => _config.Count + _config.PerToken * (2L * _router.Inputs + _experts[0].ForwardFloats);

    // One expert at a time, which at worst has every token.
    public override long BackwardFloats => 4L * _router.Inputs + _experts[0].BackwardFloats;

    public override long Multiplications => (long)_router.Inputs * _config.Count + _config.PerToken * _experts[0].Multiplications;

    public override Tensor Forward(LayerPass pass, Tensor x, Tensor? residual, BlockTape? kept)
    {
        var logits = pass.Project(_router, x, kept);
        kept?.Keep(Logits, logits);
        var (routing, y) = (new Routing(Ops.ToArray(logits), _config), residual is null ? Ops.ZerosLike(x) : Ops.Copy(residual));
        foreach (var expert in routing.Busy)
        {
            var rows = Ops.FromArray(routing.RowsOf(expert), x.device);
            var (input, own) = (Ops.Rows(x, rows), kept?.AddPart());
            var output = _experts[expert].Forward(pass, input, null, own);
            own?.Keep(Input, input).Keep(Output, output);
            using var scope = Ops.Scope();
            Ops.AddRowsInto(y, rows, Ops.Multiply(output, routing.WeightsOf(expert, x)));
        }
        return y;
    }

    public override Tensor Backward(LayerPass pass, Tensor dY, Tensor x, BlockTape kept)
    {
        var (routing, dX) = (new Routing(Ops.ToArray(kept[Logits]), _config), Ops.ZerosLike(x));
        var dWeights = new float[x.size(0) * _config.Count];
        foreach (var (expert, own) in routing.Busy.Zip(kept.Parts))
        {
            using var scope = Ops.Scope();
            var tokens = routing.RowsOf(expert);
            var rows = Ops.FromArray(tokens, x.device);
            var d = Ops.Rows(dY, rows);
            foreach (var (token, dWeight) in tokens.Zip(Ops.ToArray(Ops.RowDots(d, own[Output]))))
                dWeights[token * _config.Count + expert] = dWeight;
            Ops.AddRowsInto(dX, rows, _experts[expert].Backward(pass, Ops.Multiply(d, routing.WeightsOf(expert, x)), own[Input], own));
        }
        var dLogits = Ops.To(Ops.FromArray(routing.LogitsGradient(dWeights), x.device, x.size(0), _config.Count), x.dtype);
        Ops.AddInto(dX, pass.ProjectBackward(_router, dLogits, x, kept));
        return dX;
    }

    // Which tokens go to which expert. The weights are a softmax over all experts, or over the chosen ones if they are normalized.
    private sealed class Routing
    {
        private readonly List<int>[] _rows;
        private readonly float[] _shares; // [tokens, experts]

        public Routing(float[] logits, ExpertsConfig config)
        {
            var count = config.Count;
            (_rows, _shares) = ([.. Enumerable.Range(0, count).Select(_ => new List<int>())], new float[logits.Length]);
            for (var start = 0; start < logits.Length; start += count)
            {
                int[] ranked = [.. Enumerable.Range(0, count).OrderByDescending(expert => logits[start + expert])];
                var sharing = config.NormalizesWeights ? ranked[..config.PerToken] : ranked;
                var sum = sharing.Sum(expert => Math.Exp(logits[start + expert] - logits[start + ranked[0]]));
                foreach (var expert in sharing)
                    _shares[start + expert] = (float)(Math.Exp(logits[start + expert] - logits[start + ranked[0]]) / sum);
                foreach (var expert in ranked[..config.PerToken])
                    _rows[expert].Add(start / count);
            }
        }

        /// <summary>The experts that have tokens. They are always taken in this order, so a token's sum does not depend on its
        /// batch.</summary>
        public IEnumerable<int> Busy => Enumerable.Range(0, _rows.Length).Where(expert => _rows[expert].Count > 0);

        public int[] RowsOf(int expert) => [.. _rows[expert]];

        public Tensor WeightsOf(int expert, Tensor like) => Ops.To(
            Ops.FromArray([.. _rows[expert].Select(row => _shares[row * _rows.Length + expert])], like.device, _rows[expert].Count, 1),
            like.dtype);

        // The gradient of a softmax: p·(d − Σ p·d).
        public float[] LogitsGradient(float[] dWeights)
        {
            var gradient = new float[_shares.Length];
            for (var start = 0; start < _shares.Length; start += _rows.Length)
            {
                var mean = Enumerable.Range(start, _rows.Length).Sum(i => _shares[i] * dWeights[i]);
                for (var i = start; i < start + _rows.Length; i++)
                    gradient[i] = _shares[i] * (dWeights[i] - mean);
            }
            return gradient;
        }
    }
}
