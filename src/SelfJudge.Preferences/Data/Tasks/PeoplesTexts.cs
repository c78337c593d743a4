using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Data.Tasks;

/// <summary>What people have written or confirmed in a line of runs. The same record gets its text back.</summary>
internal sealed class PeoplesTexts(IEnumerable<TaskExample> examples)
{
    private readonly ILookup<string, string> _texts =
        examples.ToLookup(example => KeyOf(example.Prompt), example => example.Answer);

    public static PeoplesTexts None { get; } = new([]);

    /// <summary>The latest text for exactly this prompt; null if there is none.</summary>
    public string? Find(IEnumerable<Turn> prompt) => _texts[KeyOf(prompt)].LastOrDefault();

    public PromptRow Recall(PromptRow row) => row is { Given: null, Error: null } && Find(row.Prompt) is { } text
        ? row with { Given = text, Origin = CellOrigin.Recalled } : row;

    private static string KeyOf(IEnumerable<Turn> prompt) => string.Join('\0', prompt.Select(turn => turn.Content));
}
