using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The columns of prompt and responses in rows of an unknown layout. Each is a column name or a dotted path into the column's
/// value, in which a number is a list index from 0.</summary>
public sealed record ColumnPaths
{
    [Setting("The column of the prompt, a text or a list of turns. Omit it if both responses are whole dialogues.")]
    public string? Prompt { get; init; }

    [Setting("The column of the chosen response. Dots select nested values: answers.0.text. Omit it for data with prompts alone.")]
    public string Chosen { get; init; } = "";

    [Setting("The column of the rejected response. Omit it for data with single answers.")]
    public string? Rejected { get; init; }

    [Setting("The column of the system message.")]
    public string? System { get; init; }

    internal bool NamesOnlyPrompts => this is { Prompt: not null, Chosen: "", Rejected: null };

    /// <summary>Parses the form of a command-line option: <c>prompt=question,chosen=answers.0,rejected=answers.1</c>.</summary>
    /// <exception cref="FormatException">The text is not of that form; the message says what is wrong.</exception>
    public static ColumnPaths Parse(string text)
    {
        var paths = new ColumnPaths();
        HashSet<string> named = [];
        foreach (var part in text.Split(','))
        {
            if (part.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, { Length: > 0 } path])
                throw new FormatException($"'{part}' is not of the form name=column");
            if (!named.Add(name))
                throw new FormatException($"{name} is named twice: it takes one column, so join the two in the file");
            paths = name switch
            {
                "prompt" => paths with { Prompt = path },
                "chosen" => paths with { Chosen = path },
                "rejected" => paths with { Rejected = path },
                "system" => paths with { System = path },
                _ => throw new FormatException($"'{name}' is none of prompt, chosen, rejected, system"),
            };
        }
        return paths.FindProblem() is { } problem ? throw new FormatException(problem) : paths;
    }

    /// <summary>The paths as a YAML mapping, for a recipe setting.</summary>
    public string ToYaml() =>
        $"{{{string.Join(", ", new[] { ("prompt", Prompt), ("chosen", Chosen), ("rejected", Rejected), ("system", System) }
            .Where(p => p.Item2 is [_, ..]).Select(p => $"{p.Item1}: '{p.Item2!.Replace("'", "''", StringComparison.Ordinal)}'"))}}}";

    /// <summary>What is missing; null where nothing is.</summary>
    internal string? FindProblem() =>
        Chosen.Length == 0 && !NamesOnlyPrompts ? "chosen is missing"
        : Prompt is null && Rejected is null ? "prompt is missing: it may be left out only where chosen and rejected are whole dialogues"
        : null;
}
