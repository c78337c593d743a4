using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Modeling.Learning;

/// <summary>An answer in its dialogue, followed by its end token and perhaps a question.</summary>
/// <param name="Answer">The answer with its end token.</param>
/// <param name="Scored">The tokens whose log-probability is wanted too; null if none is.</param>
internal sealed record StatePrompt(int[] Ids, Range Answer, Feature[] Features, Range? Scored)
{
    /// <summary>The tokens whose states a feature pools.</summary>
    public Range PlacesOf(Feature feature) => feature.Pooling switch
    {
        Pooling.Mean => Answer,
        Pooling.Last => (Answer.End.GetOffset(Ids.Length) - 1)..Answer.End,
        _ => ^1..,
    };
}

/// <summary>Reads a probe's features off a model, in one pass that goes only as deep as they need.</summary>
internal static class StateReadings
{
    public static AnswerStates[] Read(DecoderModel model, IReadOnlyList<StatePrompt> prompts)
    {
        var traced = prompts.Select(prompt => TracedAnswer.Take(model, prompt)).ToList();
        var known = new Queue<AnswerStates>(TracedAnswer.Read(model, [.. traced.OfType<TracedAnswer>()]));
        var others = new Queue<AnswerStates>(ReadWhole(model, [.. prompts.Where((_, i) => traced[i] is null)]));
        return [.. traced.Select(answer => (answer is null ? others : known).Dequeue())];
    }

    private static AnswerStates[] ReadWhole(DecoderModel model, List<StatePrompt> prompts)
    {
        if (prompts.Count == 0)
            return [];
        var (packed, rowsOf) = PackedBatch.WithRows([.. prompts.Select(p => (ReadOnlyMemory<int>)p.Ids)], sharesPrefixes: true);
        var layers = prompts.SelectMany(prompt => prompt.Features).Select(feature => feature.Layer).ToHashSet();
        var states = prompts.Select(_ => new Dictionary<Feature, float[]>()).ToList();
        var depth = prompts.Any(prompt => prompt.Scored is not null) ? model.Config.NumHiddenLayers : layers.DefaultIfEmpty().Max();
        var hidden = model.Observe(packed, depth, (layer, x) =>
        {
            if (!layers.Contains(layer))
                return;
            using var scope = Ops.Scope();
            var asked = prompts.Index().SelectMany(
                prompt => prompt.Item.Features.Where(feature => feature.Layer == layer),
                (prompt, feature) => (Own: states[prompt.Index], Feature: feature,
                    Rows: rowsOf[prompt.Index][prompt.Item.PlacesOf(feature)])).ToList();
            var means = MeanDirections.Of(x, asked.ConvertAll(one => one.Rows), model.Kernels.AreForGpu);
            foreach (var (one, mean) in asked.Zip(means))
                one.Own[one.Feature] = mean;
        });
        var scored = prompts.Select(prompt => Enumerable.Range(0, prompt.Ids.Length).ToArray()[prompt.Scored ?? default]).ToList();
        int[] predicting = [.. scored.SelectMany((places, i) => places.Select(place => rowsOf[i][place - 1]))];
        var logProbs = new Queue<float>(predicting.Length == 0 ? []
            : TokenLogProbs.Forward(model, hidden, predicting, [.. prompts.SelectMany(prompt => prompt.Ids[prompt.Scored ?? default])]));
        return [.. prompts.Select((prompt, i) =>
            new AnswerStates(states[i], prompt.Scored is null ? null : scored[i].Sum(_ => (double)logProbs.Dequeue()), scored[i].Length))];
    }
}
