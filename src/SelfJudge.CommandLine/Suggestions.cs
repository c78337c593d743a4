namespace SelfJudge.CommandLine;

/// <summary>Finds the option or command that a mistyped word stands for.</summary>
internal static class Suggestions
{
    // What other tools call them.
    private static readonly (string Theirs, string Ours)[] Synonyms =
    [
        ("start", "up"), ("stop", "down"), ("stop", "cancel"), ("kill", "cancel"), ("ls", "jobs"), ("list", "jobs"), ("ps", "jobs"),
        ("status", "show"), ("list", "status"), ("rm", "delete"), ("rm", "remove"), ("drain", "remove"), ("--output", "--out"),
        ("-o", "--out"), ("-m", "--model"), ("-n", "--samples"), ("--max-tokens", "--max-new-tokens"),
    ];

    /// <summary>Null if no name is close.</summary>
    public static string? For(string word, IReadOnlyCollection<string> known)
    {
        word = word.Split('=')[0].Replace('_', '-').ToLowerInvariant();
        var letters = word.TrimStart('-').Length;
        return Synonyms.FirstOrDefault(pair => pair.Theirs == word && known.Contains(pair.Ours)).Ours
            ?? known.Where(name => Distance(word, name) <= (letters + 1) / 4).MinBy(name => Distance(word, name))
            ?? known.FirstOrDefault(name => letters > 2 && name.StartsWith(word, StringComparison.Ordinal));
    }

    // Levenshtein's distance, in which two swapped neighbours count as one edit.
    private static int Distance(string a, string b)
    {
        var edits = new int[a.Length + 1][];
        for (var i = 0; i <= a.Length; i++)
        {
            var row = edits[i] = [.. Enumerable.Range(i, b.Length + 1)];
            for (var j = 1; i > 0 && j <= b.Length; j++)
            {
                row[j] = Math.Min(1 + Math.Min(edits[i - 1][j], row[j - 1]), edits[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                    row[j] = Math.Min(row[j], edits[i - 2][j - 2] + 1);
            }
        }

        return edits[^1][^1];
    }
}
