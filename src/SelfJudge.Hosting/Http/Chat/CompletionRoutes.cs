using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Hosting;

/// <summary>A request to continue texts, without any template.</summary>
internal sealed record CompletionRequest : SamplingRequest
{
    /// <summary>A text, a list of token ids, or a list of either. In a text, the names of special tokens stand for those tokens.</summary>
    public required JsonElement Prompt { get; init; }

    /// <summary>Whether each choice begins with its prompt, and with the prompt's log-probabilities.</summary>
    public bool? Echo { get; init; }

    /// <summary>Asks for log-probabilities, with so many of the most likely tokens at each position, up to 20.</summary>
    public int? Logprobs { get; init; }

    public int? Alternatives() => Logprobs is { } count ? Within("logprobs", count, 0, MostAlternatives) : null;

    public List<ReplyPrompt> Prompts() => One(Prompt) is { } only ? [only]
        : Prompt.ValueKind == JsonValueKind.Array && Prompt.EnumerateArray().Select(One).ToList() is [_, ..] all && !all.Contains(null)
            ? [.. all.OfType<ReplyPrompt>()]
        : throw ApiException.Invalid("prompt", "must be a text, a list of token ids, or a list of either");

    private static ReplyPrompt? One(JsonElement value) => TextOf(value) is { } text ? new ReplyPrompt(null, text)
        : value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0
            && value.EnumerateArray().All(id => id.ValueKind == JsonValueKind.Number && id.TryGetInt32(out _))
            ? new ReplyPrompt(null, Ids: [.. value.EnumerateArray().Select(id => id.GetInt32())]) : null;
}

/// <summary>The continuations of all prompts, or one event of their stream.</summary>
internal sealed record TextCompletion(string Id, string Object, long Created, string Model, IReadOnlyList<TextChoice> Choices,
    Usage? Usage, string? SystemFingerprint);

/// <summary>A continuation.</summary>
/// <param name="Index">The prompt's place times n, plus the place of the choice.</param>
internal sealed record TextChoice(int Index, string Text, TextLogprobs? Logprobs, string? FinishReason);

/// <summary>Log-probabilities at temperature 1. Nothing predicts the first token of a prompt, so it has null.</summary>
internal sealed record TextLogprobs(IReadOnlyList<string> Tokens, IReadOnlyList<float?> TokenLogprobs,
    IReadOnlyList<IReadOnlyDictionary<string, float>?> TopLogprobs, IReadOnlyList<int> TextOffset)
{
    // As at OpenAI, the token itself is always among the alternatives.
    public static TextLogprobs Of(IReadOnlyList<ReplyToken> tokens) => new([.. tokens.Select(TokenLogprob.TextOf)],
        [.. tokens.Select(t => t.LogProb)], [.. tokens.Select(t => t.LogProb is null ? null
            : t.Alternatives.Append(t).DistinctBy(TokenLogprob.TextOf).ToDictionary(TokenLogprob.TextOf, other => other.LogProb!.Value))],
        [.. tokens.Select(t => t.Offset)]);
}

/// <summary><c>/v1/completions</c>, by which evaluation harnesses also score given texts.</summary>
internal static class CompletionRoutes
{
    private const int UsualTokens = 16;

    // This many log-probabilities take about 100 MB on their way to the client.
    private const int MostEchoed = 500_000;

    public static void Map(ApiRoutes routes) => routes.Post<CompletionRequest, TextCompletion>("/v1/completions", "text_completion",
        "Continue texts or token ids, or score them.", Answer);

    public static async Task Answer(ApiCall call, CompletionRequest request)
    {
        var (model, samples, _) = call.Find(request.Model);
        if (samples > 1)
            throw ApiException.Invalid("model", "a tournament needs a dialogue: use /v1/chat/completions, or leave out the @");
        var prompts = request.Prompts();
        var choices = request.Choices(prompts.Count);
        var maxTokens = SamplingRequest.Within("max_tokens", request.MaxTokens ?? UsualTokens, 0, 1 << 20);
        var asked = prompts.ConvertAll(prompt => request.Asking(model, prompt, choices, Math.Max(1, maxTokens)) with
        {
            Alternatives = request.Alternatives(),
            Echoes = request.Echo == true,
            MostEchoed = MostEchoed / prompts.Count,
        });
        if (request.Stream != true)
        {
            var replies = await Task.WhenAll(asked.Select(async one =>
                ReplyPiece.Join((await model.Reply(one, call.Cancellation)).Select(Wanted))));
            await call.Answer(Response([.. replies.SelectMany((pieces, i) => pieces.Select(p => Choice(i, p)))], call.Count(replies)));
            return;
        }
        var ended = new List<(int Prompt, ReplyPiece Piece)>();
        foreach (var (i, one) in asked.Index())
            await foreach (var piece in model.Stream(one, call.Cancellation).Select(Wanted))
            {
                if (piece.End is not null)
                    ended.Add((i, piece));
                await call.Send(Response([Choice(i, piece)], null));
            }
        var usage = call.Count(ended.GroupBy(e => e.Prompt, e => e.Piece));
        if (request.StreamOptions?.IncludeUsage == true)
            await call.Send(Response([], usage));
        await call.Done();

        // A host always draws a token, also for a request that only wants its prompt scored.
        ReplyPiece Wanted(ReplyPiece piece) => maxTokens > 0 || piece.End is not { } end ? piece
            : new ReplyPiece(piece.Sample, "", [], new ReplyEnd(FinishReason.Length, end.Ids with { Response = [] }, 0));

        TextChoice Choice(int prompt, ReplyPiece piece) => new(prompt * choices + piece.Sample, piece.Text,
            request.Logprobs is null ? null : TextLogprobs.Of(piece.Tokens), piece.End is { } end ? SamplingRequest.NameOf(end.Finish)
                : null);

        TextCompletion Response(IReadOnlyList<TextChoice> made, Usage? counted) =>
            new($"cmpl-{call.Id}", "text_completion", call.Created, request.Model, made, counted, call.Run);
    }
}
