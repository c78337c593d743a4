using System.Numerics.Tensors;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Modeling.Learning;

/// <summary>An answer in its dialogue, followed by its end token and perhaps a question.</summary>
/// <param name="Answer">The answer with its end token.</param>
/// <param name="Scored">The tokens whose log-probability is wanted too; null if none is.</param>
internal sealed record StatePrompt(int[] Ids, Range Answer, Feature[] Features, Range? Scored);

/// <summary>Reads a probe's features off a model, in one pass that goes only as deep as they need.</summary>
internal static class StateReadings
{
    public static AnswerStates[] Read(DecoderModel model, IReadOnlyList<StatePrompt> prompts)
    {
        var (packed, rowsOf) = PackedBatch.WithRows([.. prompts.Select(p => (ReadOnlyMemory<int>)p.Ids)], sharesPrefixes: true);
        var layers = prompts.SelectMany(prompt => prompt.Features).Select(feature => feature.Layer).ToHashSet();
        var states = prompts.Select(_ => new Dictionary<Feature, float[]>()).ToList();
        var depth = prompts.Any(prompt => prompt.Scored is not null) ? model.Config.NumHiddenLayers : layers.DefaultIfEmpty().Max();
        var hidden = model.Observe(packed, depth, (layer, x) =>
        {
            if (!layers.Contains(layer))
                return;
            using var scope = Ops.Scope();
            var values = Ops.Floats(Ops.ToHost(x));
            foreach (var (prompt, rows, own) in prompts.Zip(rowsOf, states))
                foreach (var feature in prompt.Features.Where(feature => feature.Layer == layer))
                    own[feature] = MeanDirection(values, model.Config.HiddenSize, RowsOf(feature.Pooling, rows, prompt.Answer));
        });
        var scored = prompts.Select(prompt => Enumerable.Range(0, prompt.Ids.Length).ToArray()[prompt.Scored ?? default]).ToList();
        int[] predicting = [.. scored.SelectMany((places, i) => places.Select(place => rowsOf[i][place - 1]))];
        var logProbs = new Queue<float>(predicting.Length == 0 ? []
            : TokenLogProbs.Forward(model, hidden, predicting, [.. prompts.SelectMany(prompt => prompt.Ids[prompt.Scored ?? default])]));
        return [.. prompts.Select((prompt, i) =>
            new AnswerStates(states[i], prompt.Scored is null ? null : scored[i].Sum(_ => (double)logProbs.Dequeue()), scored[i].Length))];
    }

    private static int[] RowsOf(Pooling pooling, int[] rows, Range answer) => pooling switch
    {
        Pooling.Mean => rows[answer],
        Pooling.Last => rows[answer][^1..],
        _ => rows[^1..],
    };

    private static float[] MeanDirection(ReadOnlySpan<float> values, int width, int[] rows)
    {
        var mean = new float[width];
        foreach (var row in rows)
        {
            var state = values.Slice(row * width, width);
            var length = Math.Max(1e-12, Math.Sqrt(ProbeHead.Dot(state, state)));
            TensorPrimitives.MultiplyAdd(state, (float)(1 / (length * rows.Length)), mean, mean);
        }
        return mean;
    }
}
