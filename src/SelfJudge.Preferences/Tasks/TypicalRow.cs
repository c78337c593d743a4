using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Tasks;

/// <summary>A row to try a task's model with. It has no value that only one or two examples have.</summary>
internal static class TypicalRow
{
    /// <summary>Empty if the model fills no sheet.</summary>
    public static List<Cell> Of(TaskCard? card)
    {
        if (card?.Task is not { Fill: not null } task)
            return [];
        var values = card.Examples.Select(example => example.Input).Distinct().SelectMany(task.Format.Read)
            .ToLookup(cell => cell.Column, cell => cell.Value);
        return [.. task.From.Select(column => new Cell(column, Commonest(values[column]) ?? MadeUp(column)))];

        string MadeUp(string column) => card.Judge.Cells?.Lexicon.Of(column).Truths.Keys.FirstOrDefault()
            ?? (values[column].FirstOrDefault() is [>= '0' and <= '9', ..] ? "12" : "Example");
    }

    private static string? Commonest(IEnumerable<string> values) => values.CountBy(value => value)
        .Where(value => value.Value >= CommonTerms.FewestExamples).OrderBy(value => -value.Value).FirstOrDefault().Key;
}
