using System.Globalization;
using System.Text.Json;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Data;

/// <summary>A layout that a user describes by its columns.</summary>
internal static class NamedColumns
{
    private static readonly string[] PromptNames = ["prompt", "question", "input", "text"];
    private static readonly string[] AnswerNames = ["answer", "completion", "output", "response", "label"];

    public static string[] UsualNames => [.. PromptNames, .. AnswerNames];

    /// <summary>What a user would name in a plain table such as question and answer; null for other columns.</summary>
    public static ColumnPaths? Usual(List<string> columns)
    {
        List<string> Among(string[] names) => [.. columns.Intersect(names, StringComparer.OrdinalIgnoreCase)];
        return Among(PromptNames) is [var prompt] && Among(AnswerNames) is [var answer]
            && Among(["instruction", "chosen", "rejected", "kto_tag"]) is []
            ? new() { Prompt = prompt, Chosen = answer, System = columns.Find(PromptColumns.IsSystem) } : null;
    }

    public static RowLayout Layout(ColumnPaths paths, RevisionRules rules)
    {
        string[] named = [.. new[] { paths.Prompt, paths.Chosen, paths.Rejected, paths.System }.OfType<string>().Where(p => p != "")];
        var takesJson = rules.ReadsNamedJsonAnswers && paths is { Rejected: null, NamesOnlyPrompts: false };
        string[] ofJson = takesJson ? [RowLayouts.EveryKey] : [];
        return new RowLayout("the named columns", [.. named.Select(p => p.Split('.')[0]).Distinct()], "as they are named",
            row => Read(row, paths, takesJson))
        { Keys = [.. named, .. named.SelectMany(p => p.Split('.')), .. ofJson] };
    }

    /// <summary>Whether a row has a text or an empty cell at a path.</summary>
    public static bool Has(JsonElement row, string path) =>
        Find(row, path) is { } value ? value.ValueKind == JsonValueKind.String : row.Has(path);

    private static RowComparison Read(JsonElement row, ColumnPaths paths, bool takesJson)
    {
        if (paths.Prompt is null)
            return RowComparison.OfDialogues(HhDialogue.Whole(At(row, paths.Chosen), paths.Chosen),
                HhDialogue.Whole(At(row, paths.Rejected!), paths.Rejected!), lead: 1);
        var prompt = RowTurns.Prompt(At(row, paths.Prompt), paths.Prompt);
        if (paths.System is not null && Find(row, paths.System) is { ValueKind: JsonValueKind.String } system)
            prompt = RowTurns.Behind(system.GetString()!, prompt);
        if (paths.NamesOnlyPrompts)
            return RowComparison.None(prompt, "no responses to compare");
        var chosen = At(row, paths.Chosen);
        var better = takesJson && chosen.ValueKind != JsonValueKind.String && !HasTurn(chosen)
            ? JsonSerializer.Serialize(chosen, JsonStyle.Unescaped) : RowTurns.Answer(chosen, paths.Chosen, prompt);
        return paths.Rejected is null ? RowComparison.OfAnswer(prompt, better)
            : RowComparison.Of(prompt, better, RowTurns.Answer(At(row, paths.Rejected), paths.Rejected, prompt));
    }

    private static bool HasTurn(JsonElement value) => value.ValueKind == JsonValueKind.Array
        ? value.EnumerateArray().Any(HasTurn)
        : value.Has("role") && value.Has("content") || value.Has("from") && value.Has("value")
            || value.Has("tool_calls");

    private static JsonElement At(JsonElement row, string path) =>
        Find(row, path) ?? InAnyCase(row, path)
            ?? throw (row.Has(path) ? row.NoText(path) : new($"the row has no \"{path}\"; {row.Describe()}"));

    private static JsonElement? InAnyCase(JsonElement row, string column) => !row.Has(column)
        && row.Columns().FindAll(name => name.Equals(column, StringComparison.OrdinalIgnoreCase)) is [var only]
            ? row.Value(only) : null;

    // A column's own name may have dots.
    public static JsonElement? Find(JsonElement row, string path)
    {
        if (row.Value(path) is { } whole)
            return whole;
        JsonElement? value = row;
        foreach (var key in path.Split('.'))
            value = value is { ValueKind: JsonValueKind.Array } list
                ? int.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var place) && place < list.GetArrayLength()
                    && list[place].ValueKind != JsonValueKind.Null ? list[place] : null
                : value?.Value(key);
        return value;
    }
}
