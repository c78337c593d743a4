using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Runs a decoder's passes, and keeps a <see cref="SampleTrace"/> of each sample that will be read again.
/// </summary>
internal sealed class TraceRecorder(DecoderModel model, KvCache cache)
{
    private readonly Dictionary<ActiveSample, (TraceLayout Layout, List<TokenTrace> Tokens)> _open = [];

    /// <param name="samples">Those of one prompt.</param>
    public void Begin(ActiveSample[] samples)
    {
        var job = samples[0].Job;
        var isReadAgain = job.Policy.IsLearning || job.Request.IsProbed || job.Request.Seeds.Count > 1;
        if (model.Traces is not { } traces || !isReadAgain || model.Adapter is null && !traces.IsProbed
            || TraceLayout.Of(model.Config, model.BareLayers, job.Policy.IsLearning) is not { } layout)
            return;
        var prompt = Array.ConvertAll(job.Request.Prompt, _ => new TokenTrace());
        foreach (var sample in samples)
            _open[sample] = (layout, [.. prompt]);
    }

    public bool Records(ActiveSample sample) => _open.ContainsKey(sample);

    /// <summary>Hidden states of a batch that continues the slots of these samples.</summary>
    public Tensor Hidden(IReadOnlyList<ActiveSample> samples, PackedBatch batch, int[] slots, int[]? rows = null) =>
        _open.Count == 0 ? model.Hidden(batch, cache, slots, rows)
        : model.Hidden(batch, cache, slots, rows, (depth, x) => KeepStates(samples, batch, depth, x));

    /// <summary>Notes the token that a sample has drawn from a row of logits.</summary>
    public void Drawn(ActiveSample sample, Tensor logits, int row)
    {
        if (!_open.TryGetValue(sample, out var open))
            return;
        // The sampler's own log-probability is summed in another order than a reader's.
        open.Tokens.Add(model.Adapter is not null ? new()
            : new() { LogProb = model.Kernels.TargetLogProbs(logits.narrow(0, row, 1), [sample.Last])[0] });
    }

    /// <summary>Call it while the sample still has its slot.</summary>
    public void End(ActiveSample sample, Func<int, bool> decodesAsItReads)
    {
        if (!_open.Remove(sample, out var open) || !sample.IsComplete || !decodesAsItReads(sample.Length))
            return;
        var prompt = sample.Request.Prompt.Length;
        var first = open.Tokens[0].KeysValues is [] ? 0 : prompt;
        if (first < sample.Length - 1)
            KeepKeysValues(sample.Slot, first, open.Tokens[first..^1], open.Layout.ProbedLayers);
        model.Traces!.Add(new SampleTrace(model.Weights, open.Layout, sample.Tokens, [.. open.Tokens], prompt));
    }

    private void KeepStates(IReadOnlyList<ActiveSample> samples, PackedBatch batch, int depth, Tensor x)
    {
        float[][]? states = null;
        foreach (var (i, sample) in samples.Index())
        {
            if (!_open.TryGetValue(sample, out var open)
                || Array.IndexOf(open.Layout.Depths, depth) is not (>= 0 and var at))
                continue;
            states ??= HostRows.Split(x);
            for (var row = batch.Offsets[i]; row < batch.Offsets[i + 1]; row++)
            {
                var token = open.Tokens[batch.Positions[row]];
                token.States ??= new float[open.Layout.Depths.Length][];
                token.States[at] = states[row];
            }
        }
    }

    private void KeepKeysValues(int slot, int first, List<TokenTrace> tokens, int layers)
    {
        tokens.ForEach(token => token.KeysValues = new float[layers][]);
        for (var layer = 0; layer < layers; layer++)
        {
            using var scope = Ops.Scope();
            foreach (var (token, row) in tokens.Zip(HostRows.Split(cache.Rows(slot, layer, first, tokens.Count))))
                token.KeysValues[layer] = row;
        }
    }
}
