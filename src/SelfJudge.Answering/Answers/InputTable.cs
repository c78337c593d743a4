using System.Text.Json;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>What a file of answers has to know of all its prompts before its first row.</summary>
/// <param name="Prompts">Empty unless they were to be kept.</param>
internal sealed record InputTable(List<string> Columns, TableShape Shape, bool HasErrors, List<BatchPrompt> Prompts)
{
    /// <summary>Earlier versions left out unnamed columns and Parquet's dates, and their files go on so.</summary>
    public List<string> EarlierColumns => [.. Columns.Except([.. Shape.Unnamed, .. Shape.Dates])];

    /// <summary>The rows of its workbook that have their answer already.</summary>
    public IEnumerable<int> GivenRows =>
        Prompts.Where(prompt => prompt is { Given: not null, IsFilled: false }).Select(prompt => prompt.SheetRow);

    public static async Task<InputTable> Of(IAsyncEnumerable<BatchPrompt> prompts, bool keepsPrompts)
    {
        var table = new InputTable([], new TableShape(), HasErrors: false, []);
        var seen = new HashSet<string>();
        await foreach (var prompt in prompts)
        {
            table.Columns.AddRange(RowOf(prompt).Columns().Where(seen.Add));
            if (keepsPrompts)
                table.Prompts.Add(prompt);
            if (prompt.Shape is { } shape)
                table = table with { Shape = shape };
            if (prompt.Error is not null)
                table = table with { HasErrors = true };
        }

        return table;
    }

    public static JsonElement RowOf(BatchPrompt prompt) =>
        prompt.Columns ?? JsonSerializer.SerializeToElement(new { id = prompt.Id, prompt = prompt.Turns[^1].Content });
}
