using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A cell's value, or one item of its list, and where a text states it.</summary>
/// <param name="Item">Its place in the cell's value.</param>
/// <param name="Words">Its tokens without marks. A yes or a no is one word.</param>
/// <param name="Truth">Null unless the cell is a yes or a no.</param>
internal sealed record Mention(Cell Cell, Range Item, List<Token> Words, bool? Truth)
{
    public string Column => Cell.Column;

    public string Value => Cell.Value[Item];

    /// <summary>For each word, the token of the text that states it.</summary>
    public int?[] Places { get; } = new int?[Words.Count];

    public bool IsFound => Array.Exists(Places, place => place is not null);

    /// <summary>Whether the text has all its words side by side and in their order.</summary>
    public bool IsWhole { get; set; }

    /// <summary>False if the text's words mean a no without a negation, as "unscented" does.</summary>
    public bool Affirms { get; set; } = true;
}
