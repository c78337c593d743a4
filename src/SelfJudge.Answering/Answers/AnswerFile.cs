using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>Whole results as JSON Lines, or the input's columns and the answer as JSON Lines or CSV.</summary>
internal enum AnswerForm { Full, Short, Csv }

/// <summary>How the answers of a batch are written, so that an unfinished file can be continued.</summary>
/// <param name="path">Null if they go to a stream.</param>
/// <param name="columns">The columns of all rows of the input.</param>
internal sealed partial class AnswerFile(string? path, AnswerForm form, IReadOnlyList<string> columns)
{
    private readonly string _answer = Free("answer", columns), _job = Free("job", columns);

    public AnswerForm Form => form;

    /// <summary>The first line of a CSV file; else null.</summary>
    public string? Header => form == AnswerForm.Csv ? string.Join(',', columns.Append(_answer).Append(_job).Select(Cell)) : null;

    /// <summary>The form that a file has already, or else the one that its name and the user ask for.</summary>
    public static AnswerForm FormOf(string? path, bool isShort) => (File.Exists(path) ? File.ReadLines(path).FirstOrDefault() : null) switch
    {
        { } first when ShortRow().IsMatch(first) => AnswerForm.Short,
        { } first when FullRow().IsMatch(first) => AnswerForm.Full,
        _ when RowFiles.Ends(path ?? "", ".csv") => AnswerForm.Csv,
        _ => isShort ? AnswerForm.Short : AnswerForm.Full,
    };

    /// <param name="prompts">They are read only for the forms that repeat their columns.</param>
    public static async Task<AnswerFile> Of(string? path, AnswerForm form, IAsyncEnumerable<BatchPrompt> prompts) =>
        new(path, form, form == AnswerForm.Full ? []
            : await prompts.SelectMany(prompt => ColumnsOf(prompt).EnumerateObject().Select(c => c.Name)).Distinct().ToListAsync());

    public string LineOf(BatchPrompt prompt, PromptResult result) => form == AnswerForm.Full ? result.ToJson()
        : Before(prompt) + (form == AnswerForm.Csv ? Cell(result.Response ?? result.Answer) : Json(result.Response ?? result.Answer))
            + After(result.Job);

    /// <summary>Whether a line in a short form is this job's answer to this prompt.</summary>
    public bool IsAnswer(string line, BatchPrompt prompt, string job) =>
        line.StartsWith(Before(prompt), StringComparison.Ordinal) && line.TrimEnd('\r').EndsWith(After(job), StringComparison.Ordinal);

    /// <summary>How a prompt's line begins.</summary>
    public string Before(BatchPrompt prompt) => form switch
    {
        AnswerForm.Full => PromptResult.Beginning,
        AnswerForm.Csv => string.Concat(columns.Select(column => Cell(ColumnsOf(prompt).Value(column)) + ",")),
        _ => $"{{{string.Concat(ColumnsOf(prompt).EnumerateObject().Select(c => $"{Json(c.Name)}:{Json(c.Value)},"))}{Json(_answer)}:",
    };

    /// <summary>The answers' lines that the file has. A last one that a crash has cut short is removed.</summary>
    /// <param name="next">How the line behind those that were read would begin; null if there can be none.</param>
    public IEnumerable<string> Lines(Func<string?> next)
    {
        var header = Header;
        foreach (var line in path is null ? [] : ResultLines.Read(path, () => header ?? next(), isCsv: header is not null))
            if (header is null)
                yield return line;
            else
                header = line.TrimEnd('\r') == header ? null
                    : throw new UserError($"{path}:1: has other columns than these answers; name another file with --out");
    }

    /// <summary>Opens the file for further lines.</summary>
    public StreamWriter Append()
    {
        var lines = ResultLines.Append(path!);
        // Without a byte order mark, Excel does not take a file for UTF-8.
        if (Header is not null && lines.BaseStream.Length == 0)
            lines.Write($"\uFEFF{Header}\n");
        return lines;
    }

    private static JsonElement ColumnsOf(BatchPrompt prompt) =>
        prompt.Columns ?? JsonSerializer.SerializeToElement(new { id = prompt.Id, prompt = prompt.Turns[^1].Content });

    private static string Free(string name, IReadOnlyList<string> taken) =>
        taken.Contains(name, StringComparer.OrdinalIgnoreCase) ? Free($"model_{name}", taken) : name;

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, PromptResult.Json);

    private static string Cell(JsonElement? value) => value?.ValueKind switch
    {
        null => "",
        JsonValueKind.String => Cell(value.Value.GetString()!),
        JsonValueKind.Array or JsonValueKind.Object => Cell(Json(value)),
        _ => Json(value),
    };

    // A spreadsheet would compute a text that begins like a formula. An apostrophe keeps it text.
    private static string Cell(string text)
    {
        var isFormula = (text.TrimStart() is ['=' or '+' or '-' or '@', ..] || text is ['\t' or '\r', ..])
            && !(text[0] == '-' && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _));
        return $"\"{(isFormula ? "'" : "")}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    [GeneratedRegex("""\A\{.*job":"[0-9a-f]{16}"\}\z""")]
    private static partial Regex ShortRow();

    [GeneratedRegex("""\A\{"index":0,"job":""")]
    private static partial Regex FullRow();

    private string After(string job) => form == AnswerForm.Csv ? $",{Cell(job)}" : $",{Json(_job)}:{Json(job)}}}";
}
