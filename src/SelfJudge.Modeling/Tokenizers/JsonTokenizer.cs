namespace SelfJudge.Modeling.Tokenizers;

/// <summary>A Hugging Face <c>tokenizer.json</c>: normalizers, pre-tokenizers, and a BPE, Unigram or WordLevel model.</summary>
public sealed class JsonTokenizer : TextTokenizer
{
    private readonly TokenizerParts _parts;
    private readonly TokenizerSettings _settings;
    private readonly Dictionary<string, int> _special;
    private readonly Dictionary<string, int> _ids;
    private readonly Dictionary<int, byte[]> _bytes = [];
    private readonly HashSet<int> _allIds;
    private readonly AddedTokenFinder _added;
    private readonly AddedTokenFinder _addedNormalized;
    private readonly WordEncoder _model;

    private JsonTokenizer(TokenizerParts parts, TokenizerSettings settings)
    {
        var own = parts.Added.ToLookup(t => settings.Keeps(t) || t.Id == parts.TemplateBos || t.Id == parts.TemplateEos);
        LeftOut = [.. own[false].Select(t => new TokenEntry(t.Content, t.Id, "tokenizer.json")), .. settings.LeftOut];
        parts = parts with { Added = [.. own[true]] };
        _parts = parts;
        _settings = settings;
        var added = parts.Added.Concat(settings.Added).DistinctBy(t => t.Content).ToList();
        _special = added.Where(t => t.IsSpecial || t.Content == settings.Bos || t.Content == settings.Eos)
            .ToDictionary(t => t.Content, t => t.Id, StringComparer.Ordinal);
        // What the configuration names is control even where it is a plain entry of the vocabulary.
        foreach (var named in new[] { settings.Bos, settings.Eos })
            if (named is not null && parts.Vocabulary.TryGetValue(named, out var id))
                _special.TryAdd(named, id);
        _ids = new Dictionary<string, int>(parts.Vocabulary, StringComparer.Ordinal);
        foreach (var token in added)
            _ids[token.Content] = token.Id;
        foreach (var (piece, id) in _ids)
            _bytes[id] = parts.Decoder.BytesOf(piece);
        _allIds = [.. _bytes.Keys];
        foreach (var id in _special.Values)
            _bytes[id] = [];
        Spaced = [.. added.Where(t => _special.ContainsKey(t.Content) && t.TakesSpaces)];
        var found = added.Where(t => !_special.ContainsKey(t.Content)).ToLookup(t => t.IsNormalized);
        _added = new AddedTokenFinder(found[false]);
        _addedNormalized = new AddedTokenFinder(found[true].Select(t => t with { Content = Normalize(t.Content) })
            .Where(t => t.Content.Length > 0).DistinctBy(t => t.Content));
        // Text never becomes a special token, even where the vocabulary has its spelling.
        _model = parts.Model(parts.Vocabulary.Where(p => p.Key.Length > 0 && !_special.ContainsKey(p.Key))
            .ToDictionary(StringComparer.Ordinal));
        BosToken = FindBos();
        EosToken = settings.FindEos(_special) ?? FindSpecial(settings.EosId) ?? parts.TemplateEos
            ?? FindSpecial("<|end_of_text|>") ?? FindSpecial("<|endoftext|>") ?? FindSpecial("</s>")
            ?? throw new InvalidDataException(
                "no file names the end token: name eos_token in tokenizer_config.json or special_tokens_map.json, or eos_token_id in "
                + "config.json");
        AddsEos = settings.AddEos ?? parts.TemplateEos is not null;
    }

    public override IReadOnlyDictionary<string, int> SpecialTokens => _special;
    internal override IReadOnlyList<AddedToken> Spaced { get; }
    internal override IReadOnlyList<TokenEntry> LeftOut { get; }
    internal override string Folder => _settings.Folder;
    public override int? BosToken { get; }
    public override int EosToken { get; }
    public override bool AddsEos { get; }
    public override DroppedSpaces DroppedSpaces => _parts.Decoder.DroppedSpaces;
    public override bool HasBytePieces => _parts.Decoder.HasBytePieces;

    /// <exception cref="InvalidDataException">The file is damaged or asks for what is not supported; the message names it.</exception>
    public static JsonTokenizer Load(string path)
    {
        var settings = TokenizerSettings.Read(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return TokenizerSettings.ReadJson(path, json => new JsonTokenizer(TokenizerJson.Parse(json), settings));
    }

    public override int[] Encode(string text, bool begins)
    {
        var ids = new List<int>();
        foreach (var (part, token) in _added.Split(WellFormed(text)))
        {
            if (token is { } added)
                ids.Add(added);
            else
                EncodePart(Normalize(part), begins, ids);
            begins = false;
        }
        return [.. ids];
    }

    public override bool Contains(int id) => _allIds.Contains(id);

    public override ReadOnlyMemory<byte> BytesOf(int id) => _bytes.GetValueOrDefault(id);

    public override IEnumerable<TokenEntry> Entries =>
        [.. _parts.Vocabulary.Select(p => new TokenEntry(p.Key, p.Value, "tokenizer.json")),
            .. _parts.Added.Select(t => new TokenEntry(t.Content, t.Id, "tokenizer.json")), .. _settings.AddedEntries];

    public override int? IdOf(string piece) => _ids.TryGetValue(piece, out var id) ? id : null;

    public override void Save(string folder) => _settings.CopyTo(folder);

    private string Normalize(string text) => _parts.Normalizers.Aggregate(text, (t, normalize) => normalize(t));

    private void EncodePart(string text, bool begins, List<int> ids)
    {
        foreach (var (part, token) in _addedNormalized.Split(text))
        {
            if (token is { } added)
                ids.Add(added);
            else
            {
                IEnumerable<PreToken> words = [new PreToken(part, begins)];
                foreach (var split in _parts.PreTokenizers)
                    words = words.SelectMany(split);
                foreach (var word in words)
                    if (word.Text.Length > 0)
                        _model(word.Text, ids);
            }
            begins = false;
        }
    }

    private int? FindSpecial(string? spelling) => spelling is not null && _special.TryGetValue(spelling, out var id) ? id : null;

    private int? FindSpecial(int? id) => id is { } known && _special.ContainsValue(known) ? known : null;

    // The configuration decides, then the post-processor. Where neither is there, a model that names a begin token means it.
    private int? FindBos()
    {
        var named = FindSpecial(_settings.Bos) ?? FindSpecial(_settings.BosId);
        return _settings.AddBos switch
        {
            true => named ?? _parts.TemplateBos,
            false => null,
            null => _parts.TemplateBos ?? (_parts.HasTemplate || _settings.IsConfigured ? null : named),
        };
    }
}
