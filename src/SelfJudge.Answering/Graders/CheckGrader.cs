using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Json.Schema;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Graders;

/// <summary>The built-in graders. Their scores lie between 0 and 1.</summary>
/// <param name="checkOf">Makes the check of a prompt from its row.</param>
internal sealed class CheckGrader(Func<JsonElement, Func<string, double?>> checkOf, bool readsThoughts = false) : IGrader
{
    private static readonly TimeSpan LongestMatch = TimeSpan.FromSeconds(5);

    public static CheckGrader Instructions() => new(row =>
    {
        var instructions = Ifeval.InstructionsOf(Column(row, "instruction_id_list"), Column(row, "kwargs"));
        return text => instructions.Average(instruction => instruction.IsKept(text) ? 1.0 : 0);
    });

    public static CheckGrader Exact(string column) => OfAnswer(column, answer => text => text.Trim() == answer.Trim());

    public static CheckGrader Number(string column) => OfAnswer(column, answer =>
    {
        var right = FinalNumber.Of(answer) ?? throw new GraderException($"finds no number in the {column} {GraderProtocol.Quote(answer)}");
        return text => FinalNumber.Of(text)?.Matches(right) == true;
    });

    /// <exception cref="ArgumentException">The pattern is not a regular expression.</exception>
    public static CheckGrader Pattern(string pattern)
    {
        var regex = new Regex(pattern, RegexOptions.CultureInvariant, LongestMatch);
        // A pattern that names the marks of thoughts is about them.
        return new(_ => text => regex.IsMatch(text) ? 1 : 0, Array.Exists(["think>", @"THINK\]", @"channel\|"], pattern.Contains));
    }

    /// <exception cref="JsonException">The text is not JSON.</exception>
    /// <exception cref="JsonSchemaException">It is not a schema.</exception>
    public static CheckGrader Schema(string json)
    {
        var schema = JsonSchema.FromText(json, new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
        return new(_ => text => AsJson(text) is { } value && schema.Evaluate(value).IsValid ? 1 : 0);
    }

    public Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<double?>>(
            [.. candidates.Texts.Select(text => readsThoughts ? text : ThoughtMarks.SplitAny(text).Answer).Select(For(candidates.Prompt))]);

    /// <summary>The check of one prompt's answers.</summary>
    /// <exception cref="GraderException">Its row lacks what the check needs.</exception>
    public Func<string, double?> For(IReadOnlyList<Turn> prompt)
    {
        try
        {
            return checkOf(JsonElement.Parse(prompt[^1].Row ?? "{}"));
        }
        catch (Exception e) when (e is GraderException or FormatException or InvalidOperationException && prompt[^1].Row is not null)
        {
            throw new GraderException($"{(e is GraderException ? "" : "failed: ")}{e.Message}; mend or remove the row with the prompt "
                + GraderProtocol.Quote(prompt[^1].Content));
        }
    }

    // A row whose answer is null belongs to another task.
    private static CheckGrader OfAnswer(string column, Func<string, Func<string, bool>> testOf) => new(row =>
    {
        var answer = Column(row, column);
        if (answer.ValueKind == JsonValueKind.Null)
            return _ => null;
        if (answer.ValueKind is JsonValueKind.True or JsonValueKind.False)
            return text => bool.TryParse(text, out var said) && said == answer.GetBoolean() ? 1 : 0;
        var isRight = testOf(answer.ValueKind == JsonValueKind.String ? answer.GetString()! : answer.GetRawText());
        // A table's column of real numbers gives 2.0 for the cell 2, and 1.5 for 1.50.
        var real = answer.ValueKind == JsonValueKind.Number && answer.GetRawText().Contains('.') ? answer.GetDouble() : double.NaN;
        return text => isRight(text) || double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var n) && n == real
            ? 1 : 0;
    });

    private static JsonElement Column(JsonElement row, string name) => row.TryGetProperty(name, out var value) ? value
        : row.EnumerateObject().Where(column => column.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).ToList() is [var other, ..]
            ? other.Value
        : throw new GraderException($"needs the column \"{name}\" beside each prompt, but "
            + (row.EnumerateObject().Any() ? $"it is not in {GraderProtocol.Quote(row.GetRawText())}" : "this prompt is not from a file"));

    private static JsonElement? AsJson(string text)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
