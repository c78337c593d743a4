using System.Text.Json;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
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

    public static IEnumerable<FilledRow> ReadFilled(RunFolder run) => JsonLines.Read<FilledRow>(run.Filled, Json);

    public static void Write(RunFolder run, IEnumerable<TaskExample> rows) => JsonLines.Write(run.Examples, rows, Json);

    public static void Write(RunFolder run, IEnumerable<FilledRow> rows) => JsonLines.Write(run.Filled, rows, Json);
}
