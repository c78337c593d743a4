using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Decoders;

/// <summary>A batch's residual stream [T, D] after the layers that lie below the policy's adapter.</summary>
internal sealed record LowerStates(int Layers, Tensor Rows)
{
    /// <summary>From the traces of sampling; null if they have none of the batch's sequences.</summary>
    public static LowerStates? Of(DecoderModel model, PackedBatch batch)
    {
        var traces = model.Traces?.Of(model.Weights).FindAll(trace => trace.Layout.BelowAdapter <= model.BareLayers);
        if (traces is not [.., { Layout.BelowAdapter: { } layers }])
            return null;
        traces.RemoveAll(trace => trace.Layout.BelowAdapter != layers);
        var states = new float[]?[batch.Tokens.Length];
        var sequences = RowsOfSequences(batch);
        foreach (var rows in sequences)
            Recall(traces, layers, IdsOf(batch, rows), rows, states);
        var missed = sequences.FindAll(rows => rows.SkipLast(1).Any(row => states[row] is null));
        if (missed.Count == sequences.Count)
            return null;
        if (missed.Count > 0)
            Compute(model, layers, batch, missed, states);
        model.Traces!.CountReuse(sequences.Count - missed.Count);
        return new(layers, HostRows.Stack(states, model.Config.HiddenSize));
    }

    private static void Recall(List<SampleTrace> traces, int layers, int[] ids, int[] rows, float[]?[] states)
    {
        foreach (var trace in traces)
            for (var t = trace.Matching(ids) - 1; t >= 0; t--)
                states[rows[t]] ??= trace.Layout.StateOf(trace.Tokens[t], layers);
    }

    private static void Compute(DecoderModel model, int layers, PackedBatch batch, List<int[]> missed,
        float[]?[] states)
    {
        using var scope = Ops.Scope();
        var (packed, rowsOf) =
            PackedBatch.WithRows([.. missed.Select(rows => IdsOf(batch, rows))], sharesPrefixes: true);
        model.Observe(packed, layers, (depth, x) =>
        {
            if (depth < layers)
                return;
            var computed = HostRows.Split(x);
            foreach (var (row, own) in missed.SelectMany((rows, i) => rows.Zip(rowsOf[i])))
                states[row] = computed[own];
        });
    }

    private static int[] IdsOf(PackedBatch batch, int[] rows) => Array.ConvertAll(rows, row => batch.Tokens[row]);

    private static List<int[]> RowsOfSequences(PackedBatch batch)
    {
        var all = new List<int[]>();
        for (var i = 0; i < batch.Sequences; i++)
        {
            var shared = i == 0 ? [] : all[^1][..(batch.Shared?[i] ?? 0)];
            all.Add([.. shared, .. Enumerable.Range(batch.Offsets[i], batch.Offsets[i + 1] - batch.Offsets[i])]);
        }
        return all;
    }
}
