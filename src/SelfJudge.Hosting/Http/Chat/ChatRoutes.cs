using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Replies;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Hosting;

/// <summary><c>/v1/chat/completions</c>: single samples, or the champions of tournaments.</summary>
internal static class ChatRoutes
{
    private const string Assistant = "assistant";

    public static void Map(ApiRoutes routes) => routes.Post<ChatCompletionRequest, ChatCompletion>("/v1/chat/completions", "chat",
        "Answer a chat, with one sample or with the champion of a tournament.", Answer);

    public static async Task Answer(ApiCall call, ChatCompletionRequest request)
    {
        var (model, named, usual) = call.Find(request.Model);
        if (named is not null && request.SelfJudge?.Samples is { } other && other != named)
            throw ApiException.Invalid("self_judge.samples", $"contradicts the model {request.Model}: give only one of them");
        var samples = SamplingRequest.Within("self_judge.samples", named ?? request.SelfJudge?.Samples ?? usual, 1,
            ServeOptions.MostSamples);
        var choices = request.Choices(samples);
        var setup = request.SetUp(RequestMessage.TurnsOf(request.Messages), model.Format);
        var maxTokens = SamplingRequest.Within(request.MaxCompletionTokens is null ? "max_tokens" : "max_completion_tokens",
            request.MaxCompletionTokens ?? request.MaxTokens ?? model.Model.Sampling.MaxNewTokens, 1, 1 << 20);
        ReplyRequest Asking(int count, int part) =>
            setup.Prepare(request.Asking(model, setup.Prompt, count, maxTokens, part)) with { Alternatives = request.Alternatives() };

        var rewrites = (named ?? request.SelfJudge?.Samples) is null && model.Rewrites(Asking(1, 0));
        if (rewrites || samples > 1 || request.SelfJudge?.Bracket == true)
        {
            var requests = Enumerable.Range(0, choices).Select(i => Asking(samples, i));
            var contests = await Task.WhenAll(requests.Select(asked =>
                rewrites ? model.Rewritten(asked, call.Cancellation) : model.Best(asked, call.Cancellation)));
            var champions = contests.Select((best, i) => best.Champion with { Sample = i });
            await Write(call, request, setup, champions.ToAsyncEnumerable(), contests);
        }
        else if (request.Stream == true)
            await Write(call, request, setup, model.Stream(Asking(choices, 0), call.Cancellation), []);
        else
            await Write(call, request, setup, (await model.Reply(Asking(choices, 0), call.Cancellation)).ToAsyncEnumerable(), []);
    }

    private static async Task Write(ApiCall call, ChatCompletionRequest request, ChatSetup setup, IAsyncEnumerable<ReplyPiece> pieces,
        BestOfN[] contests)
    {
        var isStream = request.Stream == true;
        var parsers = new Dictionary<int, ReplyParser>();
        var ended = new List<ReplyPiece>();
        var texts = new SortedDictionary<int, string>();
        await foreach (var piece in pieces)
        {
            if (call.Kept is not null)
                texts[piece.Sample] = texts.GetValueOrDefault(piece.Sample) + piece.Text;
            if (piece.End is not null)
                ended.Add(piece);
            if (!isStream)
                continue;
            // OpenAI's stream helpers count log-probabilities twice if the first event of a choice has any.
            if (!parsers.ContainsKey(piece.Sample))
                await call.Send(Response([new ChatChoice(piece.Sample, null, null) { Delta = new(Assistant, "") }], null));
            await call.Send(Response([Choice(piece)], null));
        }
        var usage = call.Count([contests.Length > 0 ? contests.SelectMany(contest => contest.Samples) : ended]);
        // An answer that the request had begun is kept whole. Training data has no place for tools.
        if (call.Kept is { } kept && setup is { HasTools: false, Prompt: { Turns: { } turns } prompt })
            kept.Keep($"chatcmpl-{call.Id}", new KeptChat(PromptTurn.Of(turns), [.. texts.Values.Select(text => prompt.Text + text)]));
        if (!isStream)
        {
            await call.Answer(Response([.. ended.Select(Choice)], usage));
            return;
        }
        if (request.StreamOptions?.IncludeUsage == true)
            await call.Send(Response([], usage));
        await call.Done();

        ChatCompletion Response(IReadOnlyList<ChatChoice> choices, Usage? counted) =>
            new($"chatcmpl-{call.Id}", isStream ? "chat.completion.chunk" : "chat.completion", call.Created, request.Model, choices,
                counted, call.Run);

        ChatChoice Choice(ReplyPiece piece)
        {
            if (!parsers.TryGetValue(piece.Sample, out var parser))
                parsers[piece.Sample] = parser = setup.NewParser();
            var parts = parser.Feed(piece.Text, piece.End is not null);
            var logprobs = request.Logprobs == true ? new ChatLogprobs([.. piece.Tokens.Select(TokenLogprob.Of)]) : null;
            return new ChatChoice(piece.Sample, logprobs, FinishOf(piece, parts))
            {
                Message = isStream ? null : AnswerMessage.Of(Assistant, parts),
                ByPerson = contests.ElementAtOrDefault(piece.Sample) is { IsByPerson: true },
                Delta = isStream ? AnswerMessage.Of(null, parts) : null,
                SelfJudge = request.SelfJudge?.Bracket == true && contests[piece.Sample] is var contest
                    ? TournamentResult.Of([.. contest.Samples.Select(sample => sample.Text)], contest.Bracket) : null,
            };
        }
    }

    private static string? FinishOf(ReplyPiece piece, ReplyParts parts) => piece.End?.Finish switch
    {
        null => null,
        FinishReason.Stop when parts.Calls.Count > 0 => "tool_calls",
        { } finish => SamplingRequest.NameOf(finish),
    };
}
