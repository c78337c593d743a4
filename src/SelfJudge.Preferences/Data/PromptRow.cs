using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>A prompt, and its row as the file has it.</summary>
internal sealed record PromptRow(IReadOnlyList<Turn> Prompt, JsonElement Columns)
{
    public JsonElement? Id => Columns.Value("id");

    public TableShape? Shape { get; init; }

    /// <summary>Why it cannot be answered; null if it can.</summary>
    public string? Error { get; init; }

    /// <summary>The answer that the row has already; null if its cell is blank.</summary>
    public string? Given { get; init; }

    public Authorship Author { get; init; }

    public string Place { get; init; } = "";

    /// <summary>Its number in its file, from 1.</summary>
    public long Number { get; init; }

    public static PromptRow Of(IReadOnlyList<Turn> prompt, SourceRow row) =>
        new(prompt, row.Original!.Value) { Shape = row.Shape, Place = row.Place, Number = row.Number };
}
