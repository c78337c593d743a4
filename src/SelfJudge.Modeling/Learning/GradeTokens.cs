using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Learning;

/// <summary>The grade and log-probability of a response, read in one pass.</summary>
/// <param name="Grade">log p(Yes) − log p(No) after the question.</param>
/// <param name="LogProb">The summed log-probability of <see cref="GradePrompt.Scored"/>.</param>
public readonly record struct GradeReading(double Grade, double LogProb);

/// <summary>Reads grades and log-probabilities off a model, in one pass over what the prompts do not share.</summary>
internal static class GradeTokens
{
    /// <param name="prefixes">Only for prompts of which nothing is scored.</param>
    public static GradeReading[] Read(DecoderModel model, IReadOnlyList<GradePrompt> prompts, CachedPrefixes? prefixes = null)
    {
        if (prefixes is not null)
            return Grades(model, prompts, prefixes);
        var (packed, rowsOf) = PackedBatch.WithRows([.. prompts.Select(p => (ReadOnlyMemory<int>)p.Ids)], sharesPrefixes: true);
        List<int> rows = [], targets = [], starts = [];
        foreach (var (prompt, own) in prompts.Zip(rowsOf))
        {
            var (first, count) = prompt.Scored.GetOffsetAndLength(prompt.Ids.Length);
            starts.Add(rows.Count);
            rows.AddRange([own[^1], own[^1], .. Enumerable.Range(first, count).Select(t => own[t - 1])]);
            targets.AddRange([prompt.Yes, prompt.No, .. prompt.Ids[prompt.Scored]]);
        }
        var distinct = DistinctTargets.Of([.. rows], [.. targets]);
        var logProbs =
            distinct.Spread(TokenLogProbs.Forward(model, model.Hidden(packed), distinct.Rows, distinct.Targets));
        return [.. starts.Zip([.. starts.Skip(1), rows.Count], (start, end) =>
            new GradeReading((double)logProbs[start] - logProbs[start + 1], logProbs[(start + 2)..end].Sum(p => (double)p)))];
    }

    private static GradeReading[] Grades(DecoderModel model, IReadOnlyList<GradePrompt> prompts, CachedPrefixes prefixes)
    {
        var shared = new SharedBatch([.. prompts.Select(p => (ReadOnlyMemory<int>)p.Ids)], prefixes);
        var logProbs = TokenLogProbs.Forward(model, model.HiddenOf(shared.Batch, shared.LastRows),
            [.. shared.Readings.SelectMany(row => new[] { row, row })], [.. prompts.SelectMany(p => new[] { p.Yes, p.No })]);
        return [.. logProbs.Chunk(2).Select(both => new GradeReading((double)both[0] - both[1], 0))];
    }
}
