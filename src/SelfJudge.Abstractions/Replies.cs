using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Abstractions;

/// <summary>Asks a policy replica for texts that a person or a program reads, one for each seed.</summary>
/// <param name="Model">The id of the model on the host.</param>
[GenerateSerializer, Immutable, Alias("sj.ReplyRequest")]
public sealed record ReplyRequest(
    [property: Id(0)] string Model,
    [property: Id(1)] ReplyPrompt Prompt,
    [property: Id(2)] IReadOnlyList<ulong> Seeds,
    [property: Id(3)] SamplingOptions Sampling)
{
    /// <summary>A reply ends before the first of these texts.</summary>
    [Id(4)]
    public IReadOnlyList<string> Stop { get; init; } = [];

    /// <summary>How many of the most likely tokens to name at each position; null if no log-probabilities are wanted.</summary>
    [Id(5)]
    public int? Alternatives { get; init; }

    /// <summary>Whether each reply begins with a piece that repeats the prompt.</summary>
    [Id(6)]
    public bool Echoes { get; init; }

    /// <summary>Whether a prompt that is too long loses its beginning. Otherwise it is refused.</summary>
    [Id(7)]
    public bool CutsPrompt { get; init; }

    /// <summary>Logit adjustments in addition to <see cref="Sampling"/>; null if there are none.</summary>
    [Id(8)]
    public ReplySteering? Steering { get; init; }

    /// <summary>The limit on log-probabilities in the echoes of all replies together. A request for more is refused.</summary>
    [Id(9)]
    public int? MostEchoed { get; init; }

    /// <summary>Special tokens that appear in the text because they mark thoughts or tool calls. All others are omitted.</summary>
    [Id(10)]
    public IReadOnlyList<string> Spelled { get; init; } = [];

    /// <summary>Only requests with the same salt find each other's tokens in the prefix cache.</summary>
    [Id(11)]
    internal string? CacheSalt { get; init; }
}

/// <summary>A dialogue, a text or token ids.</summary>
/// <param name="Turns">Put into the model's dialogue template; null for a prompt without one.</param>
/// <param name="Text">The text to continue: the whole prompt, or after a dialogue the beginning of the answer.</param>
/// <param name="Ids">If given, the whole prompt.</param>
[GenerateSerializer, Immutable, Alias("sj.ReplyPrompt")]
public sealed record ReplyPrompt([property: Id(0)] IReadOnlyList<Turn>? Turns, [property: Id(1)] string Text = "",
    [property: Id(2)] int[]? Ids = null);

/// <summary>A part of a reply, or a whole one.</summary>
/// <param name="Sample">The index of the reply's seed in the request.</param>
/// <param name="Text">The piece's text. It never ends inside a character, or with the possible start of a stop text.</param>
/// <param name="Tokens">Empty unless log-probabilities are wanted.</param>
/// <param name="End">Null while the reply goes on.</param>
[GenerateSerializer, Immutable, Alias("sj.ReplyPiece")]
public sealed record ReplyPiece([property: Id(0)] int Sample, [property: Id(1)] string Text,
    [property: Id(2)] IReadOnlyList<ReplyToken> Tokens, [property: Id(3)] ReplyEnd? End)
{
    /// <summary>Whether it repeats the prompt.</summary>
    [Id(4)]
    public bool IsEcho { get; init; }

    /// <summary>Joins pieces into one for each sample, in the order of the samples.</summary>
    public static IReadOnlyList<ReplyPiece> Join(IEnumerable<ReplyPiece> pieces) =>
    [
        .. pieces.GroupBy(p => p.Sample).OrderBy(own => own.Key).Select(own =>
            new ReplyPiece(own.Key, string.Concat(own.Select(p => p.Text)), [.. own.SelectMany(p => p.Tokens)], own.Last().End)),
    ];
}

/// <summary>The details of a finished reply.</summary>
/// <param name="Ids">The token ids of the prompt and of everything sampled, including any end token or stop text.</param>
/// <param name="LogProb">The log-probability of all sampled tokens, in nats.</param>
[GenerateSerializer, Immutable, Alias("sj.ReplyEnd")]
public sealed record ReplyEnd([property: Id(0)] FinishReason Finish, [property: Id(1)] ResponseIds Ids, [property: Id(2)] double LogProb)
{
    /// <summary>How many of the prompt's tokens came from the prefix cache.</summary>
    [Id(3)]
    public int CachedTokens { get; init; }

    /// <summary>As <see cref="Completion.Answer"/>.</summary>
    [Id(4)]
    public string? Answer { get; init; }

    /// <summary>How many of the sampled tokens are thoughts or their marks.</summary>
    [Id(5)]
    internal int ThoughtTokens { get; init; }
}

/// <summary>A token of a reply.</summary>
/// <param name="Bytes">Its UTF-8 bytes, which may be part of a character. A special token has those of its name.</param>
/// <param name="LogProb">At temperature 1 and with nothing truncated, in nats; null for the first token of a prompt.</param>
/// <param name="Alternatives">The most likely tokens at its position, best first.</param>
/// <param name="Offset">The number of characters of the reply before it.</param>
[GenerateSerializer, Immutable, Alias("sj.ReplyToken")]
public sealed record ReplyToken([property: Id(0)] byte[] Bytes, [property: Id(1)] float? LogProb,
    [property: Id(2)] IReadOnlyList<ReplyToken> Alternatives, [property: Id(3)] int Offset = 0);

/// <summary>A prompt leaves the model no room for an answer.</summary>
public sealed class PromptTooLongException(string message) : ArgumentException(message);
