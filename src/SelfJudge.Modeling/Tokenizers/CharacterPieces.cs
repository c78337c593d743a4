using System.Text;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>Byte-pair encoding that begins with characters, as SentencePiece does it: what the vocabulary has no piece for becomes its
/// UTF-8 bytes, or the unknown token.</summary>
internal sealed class CharacterPieces
{
    private readonly Dictionary<string, int> _symbols;
    private readonly BytePairMerges _merges;
    private readonly int[] _byteIds;
    private readonly int? _unknown;
    private readonly bool _fusesUnknown;
    private readonly HashSet<int> _joints;
    private readonly Dictionary<int, string> _unlisted;
    private readonly EncodedWords _words;

    /// <param name="symbols">The ids of all that text may become while it is merged.</param>
    /// <param name="merges">By the ids of left and right: the rank, lowest first, and the id of what they become.</param>
    /// <param name="byteIds">The ids of the 256 byte pieces, -1 where there is none; empty without byte fallback.</param>
    /// <param name="unknown">The unknown token; null leaves such characters out.</param>
    /// <param name="fusesUnknown">Whether neighbouring unknown characters become one token.</param>
    /// <param name="count">The ids from here on are of characters that occur in pieces and are none themselves.</param>
    public CharacterPieces(Dictionary<string, int> symbols, Dictionary<(int Left, int Right), (int Rank, int Merged)> merges,
        int[] byteIds, int? unknown, bool fusesUnknown, int count = int.MaxValue)
    {
        _symbols = symbols;
        _merges = new BytePairMerges(merges);
        _byteIds = byteIds;
        _unknown = unknown;
        _fusesUnknown = fusesUnknown;
        _unlisted = symbols.Where(s => s.Value >= count).ToDictionary(s => s.Value, s => s.Key);
        var (first, last) = (new Dictionary<int, char>(), new Dictionary<int, char>());
        foreach (var (text, id) in symbols)
            (first[id], last[id]) = (text[0], text[^1]);
        _joints = [.. merges.Keys.Where(m => last.ContainsKey(m.Left) && first.ContainsKey(m.Right))
            .Select(m => Joint(last[m.Left], first[m.Right]))];
        _words = new EncodedWords(EncodeStretch);
    }

    /// <summary>Appends the ids of a text. Between characters that no merge joins it is cut, which changes nothing: mostly before
    /// words.</summary>
    public void Encode(ReadOnlySpan<char> text, List<int> output)
    {
        var (begin, from) = (output.Count, 0);
        for (var i = 1; i <= text.Length; i++)
        {
            if (i < text.Length && (char.IsLowSurrogate(text[i]) || _joints.Contains(Joint(text[i - 1], text[i]))))
                continue;
            foreach (var id in _words[text[from..i]])
                if (!(_fusesUnknown && id == _unknown && output.Count > begin && output[^1] == id))
                    output.Add(id);
            from = i;
        }
    }

    /// <summary>The spelling of a byte's piece.</summary>
    public static string SpellingOf(int value) => $"<0x{value:X2}>";

    /// <summary>The byte whose piece is spelled so.</summary>
    public static byte? ByteOf(string piece) =>
        piece.Length == 6 && piece.StartsWith("<0x", StringComparison.Ordinal) && piece[5] == '>'
            && byte.TryParse(piece.AsSpan(3, 2), System.Globalization.NumberStyles.AllowHexSpecifier, null, out var value) ? value : null;

    /// <summary>The bytes of a piece that spells spaces as U+2581.</summary>
    public static byte[] BytesOf(string piece) => Encoding.UTF8.GetBytes(piece.Replace('▁', ' '));

    /// <summary>Appends what stands for text that has no piece.</summary>
    public static void Spell(ReadOnlySpan<char> text, int[] byteIds, int? unknown, List<int> output)
    {
        Span<byte> utf8 = stackalloc byte[4];
        foreach (var rune in text.EnumerateRunes())
        {
            var bytes = utf8[..rune.EncodeToUtf8(utf8)];
            var isSpelled = byteIds.Length > 0;
            foreach (var value in bytes)
                isSpelled = isSpelled && byteIds[value] >= 0;
            if (isSpelled)
                foreach (var value in bytes)
                    output.Add(byteIds[value]);
            else if (unknown is { } id)
                output.Add(id);
        }
    }

    private static int Joint(char left, char right) => left << 16 | right;

    private int[] EncodeStretch(ReadOnlySpan<char> text)
    {
        var find = _symbols.GetAlternateLookup<ReadOnlySpan<char>>();
        var symbols = new List<int>(text.Length);
        for (int i = 0, length; i < text.Length; i += length)
        {
            length = char.IsHighSurrogate(text[i]) && i + 1 < text.Length ? 2 : 1;
            if (find.TryGetValue(text.Slice(i, length), out var id))
                symbols.Add(id);
            else
                Spell(text.Slice(i, length), _byteIds, _unknown, symbols);
        }
        var all = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(symbols);
        var merged = all[.._merges.Apply(all)];
        if (_unlisted.Count == 0)
            return merged.ToArray();
        var ids = new List<int>(merged.Length);
        foreach (var id in merged)
            if (_unlisted.TryGetValue(id, out var character))
                Spell(character, _byteIds, _unknown, ids);
            else
                ids.Add(id);
        return [.. ids];
    }
}
