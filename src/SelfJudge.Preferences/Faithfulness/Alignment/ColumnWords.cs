namespace SelfJudge.Preferences.Faithfulness;

/// <summary>The words by which texts state the cells of one column.</summary>
internal sealed record ColumnWords
{
    public const string Yes = "yes", No = "no";

    /// <summary>Two forms of a word share at least this many letters, and differ in at most as many.</summary>
    public const int ShortestRoot = 3;

    /// <summary>The words of its values in the examples.</summary>
    public HashSet<string> Known { get; init; } = [];

    /// <summary>Whether texts often change the endings of its values.</summary>
    public bool Inflects { get; init; }

    /// <summary>The words of its header by which texts state a yes or a no, the best first.</summary>
    public string[] Names { get; init; } = [];

    /// <summary>Its values that mean yes or no, in lower case.</summary>
    public Dictionary<string, bool> Truths { get; init; } = [];

    /// <summary>For a word of a value, the phrases that stand for it, as "March" does for 03.</summary>
    public Dictionary<string, List<string>> Synonyms { get; init; } = [];

    /// <summary>How often a word stands beside its values. That tells equal values of two columns apart.</summary>
    public Dictionary<string, int> Neighbours { get; init; } = [];

    /// <summary>What a value means in the spellings of spreadsheets and databases; null for any other.</summary>
    public static bool? UsualTruth(string value) => value.ToLowerInvariant() switch
    {
        Yes or "true" or "y" or "t" or "1" or "x" or "✓" => true,
        No or "false" or "n" or "f" or "0" or "none" => false,
        _ => null,
    };

    public static bool AreForms(string one, string other, int root = ShortestRoot) => one == other
        || one.AsSpan().CommonPrefixLength(other) >= Math.Max(root, Math.Max(one.Length, other.Length) - ShortestRoot);

    /// <summary>Null if a value is neither a yes nor a no.</summary>
    public bool? TruthOf(string value) => Truths.TryGetValue(value.ToLowerInvariant(), out var truth) ? truth
        : Truths.Count > 0 && Known.Count == 0 ? UsualTruth(value) : null;

    /// <summary>Whether a token of a text states a token of a value.</summary>
    public bool Matches(Token value, Token said)
    {
        // The class A is not the article.
        if (value.Key == said.Key)
            return value.Text is not [var letter] || !char.IsUpper(letter) || char.IsUpper(said.Text[0]);
        if (value.Kind != TokenKind.Word || !AreForms(value.Key, said.Key) || Known.Contains(said.Key))
            return false;
        return Inflects || said.Key.StartsWith(value.Key, StringComparison.Ordinal)
            || char.IsLower(said.Text[0]) && AreForms(value.Key, said.Key, Math.Min(said.Key.Length, ShortestRoot + 1));
    }
}
