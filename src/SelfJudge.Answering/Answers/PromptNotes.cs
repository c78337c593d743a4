using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>Signs that a batch's rows will not be asked as their user means them.</summary>
internal static class PromptNotes
{
    public static IEnumerable<string> Of(List<PromptRow> rows, SubmittedModel model)
    {
        var columns = rows[0].Columns.Columns();
        var varying = columns.Except(["id"]).Where(name => rows.DistinctBy(row => Cell(row, name)).Skip(1).Any());
        if (rows.TrueForAll(row => row.Prompt.SequenceEqual(rows[0].Prompt)) && varying.ToList() is [_, ..] unread)
            yield return $"every row has the same prompt, and the model does not see {string.Join(", ", unread)}: put "
                + "them into the prompt, or teach the model these columns with 'align --fill'";
        if (rows[0].Shape is { Fill: null } && columns.Contains(ResultColumns.Answer)
            && rows.TrueForAll(row => Cell(row, ResultColumns.Answer) == ""))
            yield return "the column \"answer\" stays empty, and a table of results gets \"model_answer\"";
        if (model.TaughtSystem is { } system && rows.Exists(row => row.Prompt[0].Role != Role.System))
            yield return "rows lack the system message that all of this model's examples had. Put it into a column "
                + $"\"system\": {system}";
    }

    private static string Cell(PromptRow row, string column) => $"{row.Columns.Value(column)}";
}
