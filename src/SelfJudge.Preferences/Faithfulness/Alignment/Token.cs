using System.Net;
using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Faithfulness;

internal enum TokenKind
{
    Word,
    Number,

    /// <summary>A character that is part of a value, as in -12, A+ and 5 %.</summary>
    Symbol,

    /// <summary>Punctuation, a line break or a tag.</summary>
    Mark,
}

/// <summary>A piece of a text or a value. In scripts without spaces, each character is a word.</summary>
/// <param name="Key">The same for all its spellings: a word in lower case, or a number in its shortest form.</param>
internal sealed partial record Token(string Text, string Key, TokenKind Kind, int Start)
{
    private const int StemLength = 5;

    public int End => Start + Text.Length;

    public bool IsMark => Kind == TokenKind.Mark;

    /// <summary>What the inflected forms of a word mostly share.</summary>
    public string Stem => Kind == TokenKind.Word && Key.Length > StemLength ? Key[..StemLength] : Key;

    /// <param name="groupMark">The mark that separates thousands, where it could also begin three decimals.</param>
    public static List<Token> Split(string text, char groupMark = ',') =>
        [.. Pattern().Matches(text).Where(match => !match.Groups["hyphen"].Success).Select(m => Of(m, groupMark))];

    /// <summary>The words of a header, which may be written as <c>hasWifi</c> or <c>has_wifi</c>.</summary>
    public static List<Token> OfHeader(string column) =>
        Split(CamelHump().Replace(column, " ")).FindAll(token => token.Kind == TokenKind.Word);

    private static Token Of(Match match, char groupMark)
    {
        var text = match.Value;
        if (match.Groups["number"].Success)
            return new(text, NumberKey(text, groupMark), TokenKind.Number, match.Index);
        if (match.Groups["minus"].Success)
            return new(text, "-", TokenKind.Symbol, match.Index);
        if (match.Groups["word"].Success)
            return new(text, text == "×" ? "x" : text.Normalize().ToLowerInvariant(), TokenKind.Word, match.Index);
        var kind = match.Groups["symbol"].Success ? TokenKind.Symbol : TokenKind.Mark;
        var key = match.Groups["tag"].Success ? $"<{match.Groups["tag"].Value}>" : WebUtility.HtmlDecode(text);
        return new(text, key == " " ? text : key, kind, match.Index);
    }

    private static string NumberKey(string text, char groupMark)
    {
        var point = text.LastIndexOfAny(['.', ',']);
        if (point < 0 || SeparatesThousands(text, point, groupMark))
            point = text.Length;
        var whole = Digits(text[..point]).TrimStart('0').PadLeft(1, '0');
        return $"{whole}.{Digits(text[point..]).TrimEnd('0')}".TrimEnd('.');
    }

    private static bool SeparatesThousands(string text, int at, char groupMark) => text.IndexOf(text[at]) < at
        || text[at] == groupMark && text.Length - at == 4 && at is >= 1 and <= 3 && text[0] != '0';

    private static string Digits(string text) =>
        string.Concat(text.Where(char.IsDigit).Select(digit => (char)('0' + char.GetNumericValue(digit))));

    // A date or a version, such as 5.3.2024, is several numbers. A plus before a number says nothing.
    [GeneratedRegex($$"""
        <(?<tag>/?[a-zA-Z]\w*)[^<>]*> | &\#?\w+;
        | (?<number> (?<!\d[.,]) (?: \d{1,3} (?<group>[.,'\u00a0\u2009\u202f]) \d{3} (?:\k<group>\d{3})* (?:[.,]\d+)?
                                    | \d+[.,]\d+ | (?<!\S)\.\d+ ) (?![.,]?\d)
                     | \d+ )
        | (?<minus> (?<![\w%°-[{{Word.Unspaced}}]]) [-−–] (?=\p{Sc}?\.?\d) | (?<=\p{Lu}-?) [-−] (?!\w) )
        | (?<hyphen> (?<=\w) [-‑–'’] (?=[\w\p{Sc}]) | (?<![\w+]) \+ (?=\d) )
        | (?<word> [{{Word.Unspaced}}×] | [\p{L}\p{M}-[{{Word.Unspaced}}]]+ )
        | (?<symbol> [\p{S}\p{No}%‰\#*-[|=]] )
        | \p{Cs}{2} | [\S\n]
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Pattern();

    [GeneratedRegex(@"(?<=\p{Ll}{2})(?=\p{Lu})")]
    private static partial Regex CamelHump();
}
