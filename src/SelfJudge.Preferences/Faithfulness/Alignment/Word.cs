using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A word of a text. In scripts without spaces, each character is one.</summary>
/// <param name="Stem">Its beginning in lower case, so that inflected forms match.</param>
/// <param name="Occurrence">1 where the text has this stem for the first time, then 2, and so on.</param>
/// <param name="Start">Its place in the text.</param>
internal sealed partial record Word(string Text, string Stem, int Occurrence, int Start)
{
    private const int StemLength = 5;

    internal const string Unspaced = @"\p{IsCJKUnifiedIdeographs}\p{IsHiragana}\p{IsKatakana}\p{IsHangulSyllables}"
        + @"\p{IsThai}\p{IsLao}\p{IsKhmer}\p{IsMyanmar}";

    /// <summary>A second "high" is another term than the first, because a row may need both.</summary>
    public string Term => Occurrence == 1 ? Stem : $"{Stem}#{Occurrence}";

    public int End => Start + Text.Length;

    public static List<Word> Split(string text)
    {
        Dictionary<string, int> seen = [];
        return [.. from match in Words().Matches(text)
                   let length = char.IsDigit(match.Value[0]) ? match.Length : Math.Min(StemLength, match.Length)
                   let stem = match.Value[..length].ToLowerInvariant()
                   select new Word(match.Value, stem, seen[stem] = seen.GetValueOrDefault(stem) + 1, match.Index)];
    }

    /// <summary>The words and punctuation marks of a text, in lower case.</summary>
    public static string[] WithMarks(string text) =>
        [.. WordsAndMarks().Matches(text.ToLowerInvariant()).Select(match => match.Value)];

    [GeneratedRegex($@"[{Unspaced}]|\d+|[\p{{L}}\p{{M}}-[{Unspaced}]]+")]
    private static partial Regex Words();

    [GeneratedRegex($@"[\w-[{Unspaced}]]+|\S")]
    private static partial Regex WordsAndMarks();
}
