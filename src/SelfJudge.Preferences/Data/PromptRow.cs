using System.Text.Json;
using System.Text.Json.Serialization;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data;

/// <summary>What results say of an answer that their model has not written.</summary>
internal enum CellOrigin
{
    /// <summary>Nothing: the cell is the user's own.</summary>
    Input,

    Corrected,
    Confirmed,

    /// <summary>The cell gets a person's text, which the input did not have.</summary>
    Recalled,

    /// <summary>It may be an earlier model's, and nobody has checked it.</summary>
    Unknown,
}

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

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public CellOrigin Origin { get; init; }

    public string Place { get; init; } = "";

    /// <summary>Its number in its file, from 1.</summary>
    public long Number { get; init; }

    public static PromptRow Of(IReadOnlyList<Turn> prompt, SourceRow row) =>
        new(prompt, row.Original!.Value) { Shape = row.Shape, Place = row.Place, Number = row.Number };
}
