using System.Globalization;
using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Answering.Answers;

/// <summary>The columns of a results table that say how good each answer is: a grader's score, and a review.</summary>
/// <param name="taken">The input's columns.</param>
internal sealed class RatingColumns(TableShape shape, IReadOnlyList<string> taken)
{
    private static readonly string[] OfReview = [ResultColumns.Doubt, ResultColumns.Check, ResultColumns.Hash];

    private readonly string _score = ResultColumns.Free(ResultColumns.Score, taken);
    private readonly string _prefix = ResultColumns.PrefixFor(taken, OfReview);

    public List<string> Names => field ??= Present(_score, Array.ConvertAll(OfReview, name => _prefix + name));

    private string Doubt => _prefix + ResultColumns.Doubt;

    public IEnumerable<object?> ValuesOf(PromptResult result) => Present<object?>(
        result.Completions.ElementAtOrDefault(result.Winner)?.Score, [result.Doubt, result.Check, result.Hash]);

    /// <summary>The values of cells that were written earlier.</summary>
    public IEnumerable<object?> ValuesOf(IEnumerable<string> cells) =>
        Names.Zip(cells, (_, cell) => cell == "" ? null : NumberOf(cell) ?? (object)cell);

    public IEnumerable<string> Summary(TaskCard? card, IEnumerable<JsonElement> rows)
    {
        var all = (from row in rows
                   let score = row.Value(_score) ?? AnswerRows.WinnerOf(row)?.Value(ResultColumns.Score)
                   select (Score: NumberOf($"{score}"), Doubt: NumberOf($"{row.Value(Doubt)}"))).ToList();
        if (shape.IsScored && all.Count(row => row.Score is not null) is > 0 and var scored)
            yield return $"score: {all.Average(row => row.Score):0.000} on average, over "
                + (scored == all.Count ? $"all {scored} rows" : $"the {scored} of {all.Count} rows that have one");
        var doubtful = all.Count(row => row.Doubt >= Review.WorthChecking);
        var reviewed = shape.IsReviewed ? all.Count(row => row.Doubt is not null) : 0;
        if (reviewed > 0 && card?.LeavesFactsUnchecked() == true)
            yield return $"{Review.Unchecked}; sort by {Doubt} to begin";
        else if (reviewed > 0)
            yield return $"to check: {doubtful} of {reviewed} answers; sort by {Doubt} and read "
                + (doubtful > 0 ? _prefix + ResultColumns.Check : "the top rows anyway");
    }

    private static double? NumberOf(string cell) =>
        double.TryParse(cell, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number : null;

    private List<T> Present<T>(T score, T[] review) =>
        [.. shape.IsScored ? [score] : (T[])[], .. shape.IsReviewed ? review : []];
}
