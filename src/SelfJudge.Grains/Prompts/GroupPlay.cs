using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Grains.Prompts;

/// <summary>What was written for a group of cells.</summary>
/// <param name="First">The greedy sentence.</param>
[GenerateSerializer, Immutable, Alias("sj.GroupOutcome")]
internal sealed record GroupOutcome([property: Id(0)] Completion First, [property: Id(1)] Completion Champion,
    [property: Id(2)] List<Triplet> Triplets);

/// <summary>Plays a group of cells as a small prompt: a greedy sentence, and a tournament if that is not good.
/// </summary>
internal static class GroupPlay
{
    private const int Samples = 4, SamplesOfSmallest = 8, MostSmallCells = 2, TokensOfWording = 24;

    /// <summary>It depends on no other cell of the row, and outside training not on the row's seed.</summary>
    public static PromptRequest RequestFor(PromptRequest row, IReadOnlyList<Cell> cells)
    {
        var record = row.Rewriter!.Format.Write(cells);
        // A sentence that loops should not run to the length of a whole text.
        var tokens = Math.Min(row.Sampling.MaxNewTokens, TokensOfWording + Encoding.UTF8.GetByteCount(record));
        return row with
        {
            Index = 0,
            Turns = [.. row.Turns.SkipLast(1), row.Turns[^1] with { Content = record, Row = null }],
            Samples = cells.Count <= MostSmallCells ? SamplesOfSmallest : Samples,
            Sampling = row.Sampling with { GreedyFirst = true, MaxNewTokens = tokens },
            Seed = Seeds.Derive(row.Training is null ? 0 : row.Seed, record),
            Branch = 1,
            Cohort = null,
            TournamentDoubt = Review.WorthChecking,
            Scoring = new(Scorer.None) { Weights = row.Scoring!.Weights },
        };
    }

    /// <param name="key">That of the tournament grain.</param>
    public static async Task<GroupOutcome> Play(IGrainFactory grains, string key, PromptRequest request,
        CancellationToken cancellation)
    {
        var sampled = await SamplingByDoubt.Sample(grains, request, cancellation);
        var samples = sampled.Completions;
        if (samples is [var only])
            return new(only, only, []);
        var compared = await new PromptFeedback(grains, key, request, sampled, cancellation).Get();
        var triplets = request.Training is null ? [] : compared.Triplets;
        return new(samples[0], samples[compared.Bracket.Champion], [.. triplets]);
    }
}
