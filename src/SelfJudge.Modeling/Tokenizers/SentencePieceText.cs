using Microsoft.ML.Tokenizers;
using SelfJudge.Modeling.Files;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A SentencePiece <c>tokenizer.model</c>, as Llama 1 and 2 use it.</summary>
/// <remarks>
/// Microsoft.ML.Tokenizers reads the file and identifies the control tokens. Its normalizer drops one-character texts, and its merges and
/// Unigram byte handling differ from the reference implementation, so this class does its own encoding and decodes byte by byte.
/// </remarks>
public sealed class SentencePieceText : TextTokenizer
{
    private const int LongestPiece = 1024;
    private const long MaxBytes = 64 << 20;

    private readonly TokenizerSettings _settings;
    private readonly SentencePieceNormalizer _normalizer;
    private readonly string[] _pieceTexts;
    private readonly Dictionary<string, int> _special;
    private readonly Dictionary<int, byte[]> _bytes = [];
    private readonly Dictionary<string, int> _ids;
    private readonly HashSet<int> _allIds;
    private readonly CharacterPieces? _merged;
    private readonly UnigramPieces? _unigram;
    private readonly AddedTokenFinder _added;
    private readonly AddedTokenFinder _userDefined;

    private SentencePieceText(SentencePieceFile file, TokenizerSettings settings, SentencePieceTokenizer tokenizer)
    {
        (_settings, _normalizer) = (settings, file.Normalizer);
        var pieces = file.Pieces;
        _pieceTexts = [.. pieces.Select(p => p.Text)];
        _special = new Dictionary<string, int>(StringComparer.Ordinal);
        _ids = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var id = 0; id < pieces.Count; id++)
        {
            var piece = pieces[id];
            if (piece.Text.Length is 0 or > LongestPiece)
                throw new InvalidDataException($"piece {id} has {piece.Text.Length:N0} characters");
            if (piece.Type == PieceType.Unused)
                throw new InvalidDataException($"piece {id}, '{piece.Text}', is marked as unused, which is not supported");
            _ids.TryAdd(piece.Text, id);
            if (piece.Type is PieceType.Control or PieceType.Unknown)
                _special.TryAdd(piece.Text, id);
            else if (piece.Type == PieceType.Byte)
                _bytes[id] = CharacterPieces.ByteOf(piece.Text) is { } value ? [value]
                    : throw new InvalidDataException($"piece {id} is a byte, but is spelled '{piece.Text}'");
            else
                _bytes[id] = CharacterPieces.BytesOf(piece.Text);
        }
        // SentencePiece goes by its kind, whatever id the file has for it elsewhere.
        int[] unknown = [.. pieces.Index().Where(p => p.Item.Type == PieceType.Unknown).Select(p => p.Index)];
        if (unknown.Length != 1)
            throw new InvalidDataException($"it has {unknown.Length} unknown tokens, where a model has one");
        List<AddedToken> plain = [];
        foreach (var token in settings.Added.Where(t => !_special.ContainsKey(t.Content) && !_ids.ContainsKey(t.Content)))
        {
            if (token.IsSpecial)
                _special.Add(token.Content, token.Id);
            else
                plain.Add(token);
            _ids.Add(token.Content, token.Id);
            _bytes[token.Id] = token.IsSpecial ? [] : System.Text.Encoding.UTF8.GetBytes(token.Content);
        }
        _allIds = [.. Enumerable.Range(0, pieces.Count), .. settings.Added.Select(t => t.Id)];
        _added = new AddedTokenFinder(plain);
        Spaced = [.. settings.Added.Where(t => t.IsSpecial && t.TakesSpaces)];
        var text = pieces.Index().Where(p => p.Item.Type is PieceType.Normal or PieceType.UserDefined).DistinctBy(p => p.Item.Text)
            .ToList();
        _userDefined = new AddedTokenFinder(text.Where(p => p.Item.Type == PieceType.UserDefined)
            .Select(p => new AddedToken(p.Item.Text, p.Index, IsSpecial: false)));
        int[] bytes = !tokenizer.ByteFallback ? []
            : [.. Enumerable.Range(0, 256).Select(b => _ids.GetValueOrDefault(CharacterPieces.SpellingOf(b), -1))];
        if (file.IsBytePair)
            _merged = SentencePieceMerges.Of(pieces.Count, [.. text.Select(p => (p.Item.Text, p.Index, p.Item.Score))], bytes,
                unknown[0]);
        else
            _unigram = Unigram(text, bytes, unknown[0]);
        BosToken = settings.AddBos == false ? null
            : Special(settings.Bos) ?? (settings.Bos is null && settings.BosId is { } bos && _special.ContainsValue(bos) ? bos
                : _special.TryGetValue(tokenizer.BeginningOfSentenceToken, out var own) ? own : null);
        EosToken = settings.FindEos(_special) ?? (settings.EosId is { } eos && _special.ContainsValue(eos) ? eos
            : tokenizer.EndOfSentenceId);
        AddsEos = settings.AddEos == true;
    }

    public override IReadOnlyDictionary<string, int> SpecialTokens => _special;
    internal override IReadOnlyList<AddedToken> Spaced { get; }
    internal override IReadOnlyList<TokenEntry> LeftOut => _settings.LeftOut;
    internal override string Folder => _settings.Folder;
    public override int? BosToken { get; }
    public override int EosToken { get; }
    public override bool AddsEos { get; }
    public override bool HasBytePieces => true;

    public override DroppedSpaces DroppedSpaces => _normalizer switch
    {
        { Escapes: false } => DroppedSpaces.None,
        { RemovesExtra: true } => DroppedSpaces.OfLeadingTokens,
        { AddsDummyPrefix: true } => DroppedSpaces.First,
        _ => DroppedSpaces.None,
    };

    /// <exception cref="InvalidDataException">The file is not a SentencePiece model, or a file beside it is damaged.</exception>
    public static SentencePieceText Load(string path)
    {
        var settings = TokenizerSettings.Read(Path.GetDirectoryName(Path.GetFullPath(path))!);
        if (new FileInfo(path).Length is > MaxBytes and var length)
            throw new InvalidDataException($"{path} has {length:N0} bytes: no SentencePiece model is that large");
        try
        {
            FileKind.Check(path);
            var bytes = File.ReadAllBytes(path);
            if (IsTiktoken(bytes))
                throw new InvalidDataException("it is a vocabulary of tiktoken: put the tokenizer.json of the model beside it");
            var file = SentencePieceFile.Parse(bytes);
            using var stream = new MemoryStream(bytes);
            return new SentencePieceText(file, settings,
                SentencePieceTokenizer.Create(stream, addBeginningOfSentence: false, addEndOfSentence: false));
        }
#pragma warning disable CA1031 // Whatever the parser stumbles over, the file is not what it should be.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw new InvalidDataException($"{path} is not a SentencePiece model that is supported: {e.Message}", e);
        }
    }

    public override int[] Encode(string text, bool begins)
    {
        var ids = new List<int>();
        foreach (var (part, added) in _added.Split(WellFormed(text)))
        {
            if (added is { } token)
                ids.Add(token);
            else
                EncodePart(_normalizer.Normalize(part, _userDefined, addsPrefix: begins || _settings.IsLegacy), ids);
            begins = false;
        }
        return [.. ids];
    }

    public override bool Contains(int id) => _allIds.Contains(id);

    public override ReadOnlyMemory<byte> BytesOf(int id) => _bytes.GetValueOrDefault(id);

    public override IEnumerable<TokenEntry> Entries =>
        [.. _pieceTexts.Select((text, id) => new TokenEntry(text, id, "tokenizer.model")), .. _settings.AddedEntries];

    public override int? IdOf(string piece) => _ids.TryGetValue(piece, out var id) ? id : null;

    public override void Save(string folder) => _settings.CopyTo(folder);

    // Lines of a token in base64 and its rank.
    private static bool IsTiktoken(ReadOnlySpan<byte> bytes) => bytes[..Math.Min(bytes.Length, 1024)].IndexOf((byte)'\n') is > 0 and var end
        && System.Text.Encoding.UTF8.GetString(bytes[..end]).Split(' ') is [var token, var rank]
        && System.Buffers.Text.Base64.IsValid(token) && rank.All(char.IsAsciiDigit);

    private void EncodePart(string text, List<int> ids)
    {
        if (_unigram is not null)
            _unigram.Encode(text, ids);
        else
            // What a user has defined is no part of a merge.
            foreach (var (stretch, userDefined) in _userDefined.Split(text))
                if (userDefined is { } id)
                    ids.Add(id);
                else
                    _merged!.Encode(stretch, ids);
    }

    // A symbol of the user's costs next to nothing, and so is always taken where it occurs.
    private static UnigramPieces Unigram(IReadOnlyList<(int Index, SentencePiece Item)> pieces, int[] bytes, int unknown)
    {
        var scores = pieces.Where(p => p.Item.Type == PieceType.Normal).Select(p => p.Item.Score).DefaultIfEmpty().ToList();
        var highest = Math.Max(scores.Max(), 0);
        return new UnigramPieces(pieces.Select(p => new ScoredPiece(p.Item.Text, p.Index, p.Item.Type == PieceType.Normal ? p.Item.Score
            : System.Text.Encoding.UTF8.GetByteCount(p.Item.Text) * highest - 0.1)), scores.Min(), bytes, unknown, isSingle: true);
    }

    private int? Special(string? spelling) => spelling is not null && _special.TryGetValue(spelling, out var id) ? id : null;
}
