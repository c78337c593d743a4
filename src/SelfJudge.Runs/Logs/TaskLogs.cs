using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>A row of a run's sheet.</summary>
/// <param name="Answer">Null if the row had one already, or has no record.</param>
internal sealed record FilledRow(PromptRow Row, PlayedSample? Answer = null)
{
    /// <summary>The answers that it has beaten; null if the run plays no tournaments for its sheet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public List<PlayedSample>? Others { get; init; }
}

/// <summary>The files in which a run keeps its examples and its sheet, so that the user may change theirs.</summary>
internal static class TaskLogs
{
    private static readonly JsonSerializerOptions Json = new(JsonLines.Json)
    {
        IgnoreReadOnlyProperties = true,
        Converters = { new SnakeCaseEnums() },
    };

    public static List<TaskExample> ReadExamples(RunFolder run) => [.. JsonLines.Read<TaskExample>(run.Examples, Json)];

    /// <summary>The examples of the run that a recipe continues; null if it continues none.</summary>
    /// <param name="own">The recipe's run, which has a copy once it has begun.</param>
    public static List<TaskExample>? Inherited(Recipe recipe, RunFolder? own = null) =>
        recipe.Continues is { } earlier ? ReadExamples(File.Exists(own?.Examples) ? own : new(earlier.Run)) : null;

    /// <summary>The card that a run's examples give; null if it has none.</summary>
    public static TaskCard? CardOf(RunFolder run, Recipe recipe) =>
        recipe.Task is not null && ReadExamples(run) is [_, ..] examples ? ExampleData.CardOf(recipe, examples) : null;

    /// <summary>Reads <see cref="RunFolder.Sheet"/> or <see cref="RunFolder.Filled"/>.</summary>
    public static IEnumerable<FilledRow> ReadRows(string path, int from = 0) =>
        JsonLines.Read<FilledRow>(path, Json, from);

    public static void Write(RunFolder run, IEnumerable<TaskExample> rows) => JsonLines.Write(run.Examples, rows, Json);

    /// <summary>Begins to fill a sheet. Rows that are done stay, unless they are those of another sheet.</summary>
    public static StepJournal<FilledRow> OpenFilled(RunFolder run, List<FilledRow> sheet)
    {
        var lines = sheet.Select(row => JsonSerializer.Serialize(row, Json));
        if (!File.Exists(run.Sheet) || !File.ReadLines(run.Sheet).SequenceEqual(lines))
        {
            File.Delete(run.Filled);
            JsonLines.Write(run.Sheet, sheet, Json);
        }
        // A row is known by its place, so all after a deleted line is filled again.
        var places = new Queue<string>(sheet.Select(row => row.Row.Place));
        return new(run.Filled, Json, row => places.TryDequeue(out var next) && next == row.Row.Place, isWritten: true);
    }
}
