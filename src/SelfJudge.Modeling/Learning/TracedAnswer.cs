using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Probes;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Learning;

/// <summary>
/// An answer that a probe reads from its sample's trace. Only its end and the question are left to compute.
/// </summary>
/// <param name="Held">The tokens that the trace has.</param>
internal sealed record TracedAnswer(StatePrompt Prompt, SampleTrace Trace, TokenTrace[] Held)
{
    private int[] ScoredIds => Prompt.Ids[Prompt.Scored ?? default];

    private bool NeedsReference => ScoredIds.Length > 0 && Trace.Layout.BelowAdapter is not null;

    /// <summary>Null if the answer has to be read whole.</summary>
    public static TracedAnswer? Take(DecoderModel model, StatePrompt prompt)
    {
        var ids = prompt.Ids;
        if (model.Traces?.TakeForProbe(model.Weights, ids, prompt.Answer.Start.GetOffset(ids.Length)) is not { } trace)
            return null;
        var layout = trace.Layout;
        var matching = trace.Matching(ids);
        var (first, scored) = (prompt.Scored ?? default).GetOffsetAndLength(ids.Length);
        var hasScored = scored == 0 || first >= trace.PromptLength && first + scored <= matching;
        var hasFeatures = prompt.Features.All(f => f.Layer <= layout.ProbedLayers && layout.Depths.Contains(f.Layer));
        var held = Math.Min(matching, Math.Min(trace.Ids.Length, ids.Length) - 1);
        return hasScored && hasFeatures ? new(prompt, trace, trace.Tokens[..held]) : null;
    }

    public static IEnumerable<AnswerStates> Read(DecoderModel model, List<TracedAnswer> answers)
    {
        if (answers.Count == 0)
            return [];
        model.Traces!.CountReuse(answers.Count);
        var features = FeaturesOf(model, answers);
        var read = new Queue<double>(ReferenceLogProbs(model, answers.FindAll(answer => answer.NeedsReference)));
        return [.. answers.Zip(features, (answer, own) =>
            new AnswerStates(own, answer.NeedsReference ? read.Dequeue()
                : answer.SampledLogProb(), answer.ScoredIds.Length))];
    }

    private static List<Dictionary<Feature, float[]>> FeaturesOf(DecoderModel model, List<TracedAnswer> answers)
    {
        using var scope = Ops.Scope();
        var features = answers.ConvertAll(_ => new Dictionary<Feature, float[]>());
        var depths = answers.SelectMany(answer => answer.Prompt.Features).Select(feature => feature.Layer).ToHashSet();
        var rest = PackedBatch.Of([.. answers.Select(answer => answer.Prompt.Ids[answer.Held.Length..])],
            answers.ConvertAll(answer => answer.Held.Length));
        model.Observe(rest, depths.DefaultIfEmpty().Max(), Pool, KeysValuesOf(answers));
        return features;

        void Pool(int depth, Tensor x)
        {
            var computed = depths.Contains(depth) ? HostRows.Split(x) : [];
            foreach (var (i, answer) in answers.Index())
                foreach (var feature in answer.Prompt.Features.Where(feature => feature.Layer == depth))
                    features[i][feature] = answer.Pooled(feature, computed[rest.Offsets[i]..rest.Offsets[i + 1]]);
        }
    }

    private static Func<int, HeldRows> KeysValuesOf(List<TracedAnswer> answers)
    {
        var tokens = answers.SelectMany(answer => answer.Held).Distinct().ToList();
        var places = tokens.Index().ToDictionary(token => token.Item, token => token.Index);
        int[] rows = [.. answers.SelectMany(answer => answer.Held).Select(token => places[token])];
        var offsets = new int[answers.Count + 1];
        foreach (var (i, answer) in answers.Index())
            offsets[i + 1] = offsets[i] + answer.Held.Length;
        return layer =>
        {
            var own = tokens.ConvertAll(token => token.KeysValues[layer]);
            return new HeldRows(HostRows.Stack(own, own[0].Length), offsets, rows);
        };
    }

    private static double[] ReferenceLogProbs(DecoderModel model, List<TracedAnswer> answers)
    {
        if (answers.Count == 0)
            return [];
        using var scope = Ops.Scope();
        var sequences = answers.ConvertAll(a => (a.Prompt.Ids[..a.Prompt.Scored!.Value.Start], a.ScoredIds));
        var responses = new ResponseBatch(sequences, sharesPrefixes: true);
        var hidden = model.Predicting(responses.Batch);
        return responses.Sums(TokenLogProbs.Forward(model, hidden, responses.Rows, responses.Targets));
    }

    private float[] Pooled(Feature feature, float[][] computed)
    {
        // Only tokens of the prompt can lack their states, and those are not pooled.
        float[][] all = [.. Held.Select(token => Trace.Layout.StateOf(token, feature.Layer)!), .. computed];
        return MeanDirections.Of(all[Prompt.PlacesOf(feature)]);
    }

    private double? SampledLogProb() => Prompt.Scored?.GetOffsetAndLength(Prompt.Ids.Length) is var (first, count)
        ? Trace.Tokens.Skip(first).Take(count).Sum(token => (double)token.LogProb!.Value) : null;
}
