using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Grains.Replicas;

/// <summary>Turns the tokens of a request's samples into pieces of text as they are drawn, and ends a sample at a stop text.</summary>
internal sealed class ReplyWriter : SampleWatcher
{
    private readonly ReplyRequest _request;
    private readonly TextTokenizer _tokenizer;
    private readonly Action<ReplyPiece> _write;
    private readonly Draft?[] _drafts;
    private readonly SpelledTokens _spelled;
    private readonly SampledAnswers? _answers; // null if the replies cannot have thoughts
    private IReadOnlyList<ScoredToken> _scoredPrompt = [];
    private List<ReplyToken>? _echoed; // the same for all samples

    /// <exception cref="ArgumentException">The prompt is empty or too long.</exception>
    /// <exception cref="InvalidDataException">The model's template refuses the dialogue.</exception>
    public ReplyWriter(ReplyRequest request, PromptEncoder encoder, Action<ReplyPiece> write)
    {
        _request = request;
        _tokenizer = encoder.Tokenizer;
        _write = write;
        _drafts = new Draft?[request.Seeds.Count];
        (Alternatives, ScoresPrompt) = (request.Alternatives ?? 0, request is { Echoes: true, Alternatives: not null });
        _spelled = new SpelledTokens(request, _tokenizer);
        var (turns, text, ids) = request.Prompt;
        Prompt = ids ?? (turns is null ? encoder.Encode([new(text, IsControl: true)], begin: true)
            : encoder.EncodeBegun(request.CutsPrompt ? encoder.Ending(turns) : turns, text));
        if (turns is not null && text.Length == 0 && request.Steering?.IsBound != true)
            _answers = SampledAnswers.Of(encoder, turns);
        if (request.CutsPrompt)
            Prompt = encoder.Fit(Prompt, request.Sampling.MaxNewTokens);
        // Clients recognise this error by OpenAI's words.
        if (Prompt.Length >= encoder.MaxLength)
            throw new PromptTooLongException($"This model's maximum context length is {encoder.MaxLength} tokens with the answer, and "
                + $"the prompt has {Prompt.Length}: shorten the prompt");
        if (Prompt.Length == 0)
            throw new ArgumentException("the prompt is empty, and the model has no begin token to start from");
        if (ScoresPrompt && (long)Prompt.Length * request.Seeds.Count * (1 + Alternatives) is var echoed && echoed > request.MostEchoed)
            throw new ArgumentException($"echo: a prompt's choices would repeat {echoed:N0} log-probabilities, and the limit is "
                + $"{request.MostEchoed:N0}: ask for fewer prompts, choices or logprobs");
    }

    public int[] Prompt { get; }

    /// <summary>What a reply has said after its thoughts.</summary>
    public string AnswerOf(string reply) => _answers?.Split(reply)?.Answer ?? reply;

    public override void Read(IReadOnlyList<ScoredToken> prompt) => _scoredPrompt = prompt;

    public override bool Drawn(int sample, ScoredToken token, FinishReason? finish)
    {
        var draft = _drafts[sample] ??= Begin(sample);
        draft.Ids.Add(token.Id);
        draft.LogProb += token.LogProb;
        IReadOnlyList<ReplyToken> tokens = _request.Alternatives is null ? [] : [Described(token, draft.Characters)];
        var text = draft.Held + draft.Feed(token.Id, _spelled.NameOf(token.Id)) + (finish is null ? "" : draft.Decoder.Finish());
        var stop = _request.Stop.Select(s => text.IndexOf(s, StringComparison.Ordinal)).Where(at => at >= 0).Min(at => (int?)at);
        finish = stop is null ? finish : FinishReason.Stop;
        var shown = stop ?? (finish is null ? text.Length - Undecided(text) : text.Length);
        draft.Held = text[shown..];
        if (shown > 0 || tokens.Count > 0 || finish is not null)
            _write(new ReplyPiece(sample, text[..shown], tokens, finish is { } reason ? End(draft, reason) : null));
        return stop is not null;
    }

    private ReplyEnd End(Draft draft, FinishReason reason) => new(reason, new ResponseIds(Prompt, [.. draft.Ids]), draft.LogProb)
    {
        CachedTokens = CachedTokens,
        Answer = _answers?.AnswerOf(draft.Ids),
        ThoughtTokens = _answers?.ThoughtTokens(draft.Ids) ?? 0,
    };

    private Draft Begin(int sample)
    {
        var draft = new Draft(new StreamingDecoder(_tokenizer));
        // The answer to a dialogue is a text of its own. Anything else goes on from the prompt, with the space before its first word.
        if (_request.Prompt is { Turns: not null, Text.Length: 0 })
            return draft;
        var given = _request.Prompt is { Turns: null, Ids: null } ? _request.Prompt.Text : null;
        var (text, tokens) = (new StringBuilder(), new List<ReplyToken>());
        foreach (var (i, id) in Prompt.Index())
        {
            if (ScoresPrompt && _echoed is null)
                tokens.Add(i == 0 ? new ReplyToken(BytesOf(id), null, []) : Described(_scoredPrompt[i - 1], draft.Characters));
            var decoded = draft.Decoder.Feed(id);
            var written = given is null ? decoded : Written(given.AsSpan(text.Length), id, decoded);
            text.Append(written);
            draft.Characters += CodePoints(written);
        }
        var echo = given ?? $"{text}";
        draft.Characters = CodePoints(echo);
        if (_request.Echoes)
            _write(new ReplyPiece(sample, echo, _echoed ??= tokens, null) { IsEcho = true });
        return draft;
    }

    // The beginning of a text that a token stands for. Decoding drops special tokens, and a tokenizer may have added a begin token or a
    // space, or normalized a character.
    private string Written(ReadOnlySpan<char> rest, int id, string decoded)
    {
        if (_tokenizer.BytesOf(id).Length == 0 && Encoding.UTF8.GetString(BytesOf(id)) is var name)
            return rest.StartsWith(name, StringComparison.Ordinal) ? name : "";
        var length = rest.StartsWith(' ') ? decoded.Length : decoded.TrimStart(' ').Length;
        return $"{rest[..Math.Min(length, rest.Length)]}";
    }

    private static int CodePoints(string text) => text.Count(c => !char.IsLowSurrogate(c));

    // The length of the longest end of the text that the next tokens may turn into a stop text.
    private int Undecided(string text)
    {
        for (var length = text.Length; length > 0; length--)
            foreach (var stop in _request.Stop)
                if (stop.AsSpan().StartsWith(text.AsSpan()[^length..]))
                    return length;
        return 0;
    }

    private ReplyToken Described(ScoredToken token, int offset) =>
        new(BytesOf(token.Id), token.LogProb, [.. token.Alternatives.Select(other => Described(other, offset))], offset);

    private byte[] BytesOf(int id) => _tokenizer.BytesOf(id) is { Length: > 0 } bytes ? bytes.ToArray()
        : Encoding.UTF8.GetBytes(_tokenizer.SpecialTokens.FirstOrDefault(special => special.Value == id).Key ?? $"<{id}>");

    private sealed class Draft(StreamingDecoder decoder)
    {
        public StreamingDecoder Decoder => decoder;
        public List<int> Ids { get; } = [];
        public double LogProb { get; set; }
        public string Held { get; set; } = "";
        public int Characters { get; set; }

        public string Feed(int id, string? name)
        {
            var text = name ?? decoder.Feed(id);
            Characters += CodePoints(text);
            return text;
        }
    }
}
