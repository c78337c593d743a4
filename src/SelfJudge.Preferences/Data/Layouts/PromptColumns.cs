using System.Text.Json;

namespace SelfJudge.Preferences.Data;

/// <summary>Columns that belong to the prompt in any layout: a system message is read, and the others are named if they are not.</summary>
internal static class PromptColumns
{
    private static readonly HashSet<string> SystemNames =
        new(["system", "system_prompt", "system_message"], StringComparer.OrdinalIgnoreCase);

    private static readonly HashSet<string> Names = new(
        [.. SystemNames, "input", "inputs", "context", "history", "instruction", "instructions", "question", "query", "passage", "document",
            "documents", "background", "tools"], StringComparer.OrdinalIgnoreCase);

    public static bool IsSystem(string column) => SystemNames.Contains(column);

    public static bool IsOne(string column) => Names.Contains(column);

    /// <summary>A row's system message; empty if it has none.</summary>
    public static string SystemOf(JsonElement row) => row.ValueKind != JsonValueKind.Object ? "" : row.EnumerateObject()
        .Where(column => column.Value.ValueKind == JsonValueKind.String && IsSystem(column.Name))
        .Select(column => column.Value.GetString()!)
        .FirstOrDefault(text => !string.IsNullOrWhiteSpace(text), "");

    public static RowComparison Behind(string system, RowComparison comparison) => system.Length == 0 ? comparison
        : comparison.With(prompt => RowTurns.Behind(system, prompt));

    /// <summary>The columns of a row that look like a part of its prompt, and whose text the prompt lacks.</summary>
    public static IEnumerable<string> Unread(JsonElement row, RowLayout layout, RowComparison read) =>
        from column in row.EnumerateObject()
        where IsOne(column.Name) && !layout.Columns.Contains(column.Name)
        let text = $"{column.Value}".Trim()
        where text is not ("" or "[]" or "{}") && (column.Value.ValueKind == JsonValueKind.String
            ? !read.Prompt.Any(turn => turn.Content.Contains(text, StringComparison.Ordinal)) : !layout.Keys.Contains(column.Name))
        select column.Name;
}
