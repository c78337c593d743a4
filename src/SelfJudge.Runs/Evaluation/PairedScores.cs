using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Evaluation;

/// <summary>A yardstick's answers with their scores. Means leave out a row unless it has both scores.</summary>
internal sealed record PairedScores(string Measure, List<YardstickRow> Rows, IReadOnlyList<ScorePair> Scores)
{
    /// <summary>The same beside the line's best run; null unless that is earlier than the rival.</summary>
    public (string Run, PairedScores Scores)? Best { get; init; }

    public List<double> Before => [.. Complete.Select(pair => pair.Before!.Value)];

    public List<double> After => [.. Complete.Select(pair => pair.After!.Value)];

    public int Count => Complete.Count();

    public bool AreEnough => Count >= YardstickResult.FewestPrompts;

    public List<double> Changes => [.. After.Zip(Before, (after, before) => after - before)];

    public Estimate Change => Count == 0 ? new(0, 0, 0) : Estimate.OfFew(Changes);

    /// <summary>Whether the run has not shown that it is as good as its line's best.</summary>
    public bool IsBehind => Best?.Scores.IsBehind ?? (!AreEnough || Change.Mean < 0);

    private IEnumerable<ScorePair> Complete => Scores.Where(pair => pair is { Before: not null, After: not null });

    /// <summary>The model that gives the answers before.</summary>
    public static string RivalOf(Recipe recipe) => recipe.Control ?? recipe.Continues?.Policy ?? EvaluationRecipe.Start;

    public YardstickResult InLine(Lineage line)
    {
        var result = new YardstickResult(Measure, Count, line.LastSound().Name, Summary(Before, row => row.Before!),
            Summary(After, row => row.After!), Change);
        return result with { Decline = DeclineTo(result, line) };
    }

    private YardstickScores Summary(List<double> scores, Func<YardstickRow, Completion> answer) => new(
        scores.DefaultIfEmpty().Average(),
        Share(row => Degeneration.Echoes(row.Prompt[^1].Content, answer(row).JudgedText())),
        Share(row => Degeneration.Loops(answer(row).JudgedText())),
        Share(row => answer(row).Finish == FinishReason.Length));

    private double Share(Func<YardstickRow, bool> has) => Rows.Count(has) / Math.Max(1.0, Rows.Count);

    // The best of many scores is partly luck, so the gap must exceed a whole interval, and it rejects nothing.
    private static string? DeclineTo(YardstickResult own, Lineage line)
    {
        var earlier = line.Earlier.Select(run => run.Yardstick).OfType<YardstickResult>()
            .Where(other => other is { IsByOwnJudge: false, Prompts: > 0 } && other.Measure == own.Measure).ToList();
        var best = earlier.MaxBy(other => other.Before.Score);
        var usualWidth = earlier.Append(own).Average(run => run.Change.High - run.Change.Low);
        var isLower = best?.Before.Score - own.After.Score > usualWidth;
        return isLower && best!.Earlier != own.Earlier && own.Verdict == YardstickVerdict.NoClearChange
            ? $"The line has declined since {best.Earlier}, which scored {own.Text(best.Before.Score)}." : null;
    }
}
