using System.Text;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>
/// Decodes ids incrementally. A character that spans several tokens is returned with the last of them. The concatenated output equals the
/// result of <see cref="TextTokenizer.Decode"/> for all ids.
/// </summary>
public sealed class StreamingDecoder(TextTokenizer tokenizer)
{
    private readonly Decoder _utf8 = (tokenizer.HasBytePieces ? ReplaceEachByte.Utf8 : Encoding.UTF8).GetDecoder();
    private bool _hasBegun;

    /// <summary>The characters that an id completes; empty if there are none yet. Special tokens and ids outside the vocabulary have no
    /// text.</summary>
    public string Feed(int id)
    {
        var bytes = tokenizer.BytesOf(id).Span;
        if (bytes.Length == 0)
            return "";
        if (!_hasBegun)
        {
            bytes = tokenizer.DroppedSpaces switch
            {
                DroppedSpaces.None => bytes,
                DroppedSpaces.OfFirstToken => bytes.ToArray().Where(b => b != ' ').ToArray(),
                _ => bytes[0] == ' ' ? bytes[1..] : bytes,
            };
            _hasBegun = bytes.Length > 0 || tokenizer.DroppedSpaces != DroppedSpaces.OfLeadingTokens;
        }
        return Take(bytes, flush: false);
    }

    /// <summary>Flushes the decoder. Returns U+FFFD for an incomplete character, or an empty string.</summary>
    public string Finish() => Take([], flush: true);

    private string Take(ReadOnlySpan<byte> bytes, bool flush)
    {
        var characters = new char[_utf8.GetCharCount(bytes, flush)];
        return new string(characters, 0, _utf8.GetChars(bytes, characters, flush));
    }
}
