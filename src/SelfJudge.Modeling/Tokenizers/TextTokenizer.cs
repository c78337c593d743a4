using System.Security.Cryptography;
using System.Text;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A token of a tokenizer.</summary>
/// <param name="File">The name of the file that defines the token's id.</param>
public sealed record TokenEntry(string Piece, int Id, string File);

/// <summary>The leading spaces that decoding removes from a text.</summary>
public enum DroppedSpaces
{
    None,

    /// <summary>One space, if the first token begins with one.</summary>
    First,

    /// <summary>All spaces in the first token.</summary>
    OfFirstToken,

    /// <summary>One leading space of each token, until the output is no longer empty.</summary>
    OfLeadingTokens,
}

/// <summary>Text to token ids and back, as a checkpoint's own tokenizer does it.</summary>
public abstract class TextTokenizer
{
    private string? _fingerprint;

    /// <summary>Tokens that mean something to the model and never come from plain text.</summary>
    public abstract IReadOnlyDictionary<string, int> SpecialTokens { get; }

    /// <summary>Those of them to which the spaces beside them in a template belong.</summary>
    internal virtual IReadOnlyList<AddedToken> Spaced => [];

    /// <summary>Added tokens for which the model has no embedding. Their spelling is text like any other.</summary>
    internal virtual IReadOnlyList<TokenEntry> LeftOut => [];

    /// <summary>The folder that it was read from, which is its model's; null for one that was made here.</summary>
    internal virtual string? Folder => null;

    /// <summary>The token that begins every sequence, where the model has one.</summary>
    public abstract int? BosToken { get; }

    /// <summary>The token that ends a response in training data.</summary>
    public abstract int EosToken { get; }

    /// <summary>Whether the model's configuration asks for the end token after every sequence, not only after responses.</summary>
    public virtual bool AddsEos => false;

    /// <summary>Ids of plain text; the spelling of a special token in it is text like any other. Adds no begin or end token.</summary>
    public int[] Encode(string text) => Encode(text, begins: true);

    /// <summary>Ids of plain text that may continue an earlier text.</summary>
    /// <param name="begins">Whether nothing precedes the text, not even a special token. Some tokenizers then prepend a space.</param>
    public abstract int[] Encode(string text, bool begins);

    /// <summary>Ids of plain text with the begin and end tokens that the model's configuration asks for.</summary>
    public int[] EncodeWithSpecial(string text) =>
        [.. BosToken is { } bos ? [bos] : Array.Empty<int>(), .. Encode(text), .. AddsEos ? [EosToken] : Array.Empty<int>()];

    /// <summary>Decodes ids to text. Special tokens and ids outside the vocabulary are skipped; invalid UTF-8 becomes U+FFFD.</summary>
    public string Decode(IEnumerable<int> ids)
    {
        var decoder = new StreamingDecoder(this);
        var text = new StringBuilder();
        foreach (var id in ids)
            text.Append(decoder.Feed(id));
        return text.Append(decoder.Finish()).ToString();
    }

    /// <summary>All tokens, including added tokens.</summary>
    public abstract IEnumerable<TokenEntry> Entries { get; }

    /// <summary>A hash that is equal for tokenizers whose ids stand for the same tokens.</summary>
    public string Fingerprint => _fingerprint ??= Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(
        string.Join('\n', Entries.Select(t => $"{t.Id} {t.Piece}").Distinct().Order(StringComparer.Ordinal)))));

    /// <summary>Whether an id is in the vocabulary.</summary>
    public abstract bool Contains(int id);

    /// <summary>The UTF-8 bytes that an id stands for, which may be part of a character; none for special tokens and ids outside the
    /// vocabulary.</summary>
    public abstract ReadOnlyMemory<byte> BytesOf(int id);

    /// <summary>The spaces at the beginning of a text that decoding takes away, since encoding puts one there.</summary>
    public abstract DroppedSpaces DroppedSpaces { get; }

    /// <summary>Whether the tokenizer falls back to single-byte tokens for text that no other token covers. If so, each invalid byte
    /// decodes to its own U+FFFD, instead of one for the whole invalid sequence.</summary>
    public virtual bool HasBytePieces => false;

    /// <summary>The id of an entry of the vocabulary as it is spelled there; null if there is none.</summary>
    public abstract int? IdOf(string piece);

    /// <summary>Writes the files from which a Hugging Face tokenizer is loaded.</summary>
    public abstract void Save(string folder);

    /// <summary>Replaces unpaired surrogates with U+FFFD, as other implementations do, so that the text can be encoded as UTF-8.</summary>
    protected static string WellFormed(string text) =>
        text.AsSpan().IndexOfAnyInRange('\ud800', '\udfff') < 0 ? text : Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));
}
