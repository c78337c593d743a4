using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>A row of a run's sheet.</summary>
/// <param name="Answer">Null if the row had one already, or has no record.</param>
internal sealed record FilledRow(PromptRow Row, PlayedSample? Answer = null);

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

    public static IEnumerable<FilledRow> ReadFilled(RunFolder run) => JsonLines.Read<FilledRow>(run.Filled, Json);

    public static void Write(RunFolder run, IEnumerable<TaskExample> rows) => JsonLines.Write(run.Examples, rows, Json);

    public static void Write(RunFolder run, IEnumerable<FilledRow> rows) => JsonLines.Write(run.Filled, rows, Json);
}
