using SelfJudge.Answering.Replies;
using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Hosting;

/// <summary>A text or a dialogue, in the keys of vLLM's server or of llama.cpp's.</summary>
internal sealed record TokenizeRequest
{
    /// <summary>The default is the first served model.</summary>
    public string? Model { get; init; }

    /// <summary>A text as /v1/completions reads it, with a begin token if the model has one.</summary>
    public string? Prompt { get; init; }

    /// <summary>A text without a begin token.</summary>
    public string? Content { get; init; }

    /// <summary>A dialogue as /v1/chat/completions reads it.</summary>
    public IReadOnlyList<RequestMessage?>? Messages { get; init; }

    /// <summary>Whether a text gets its begin token.</summary>
    public bool? AddSpecialTokens { get; init; }

    /// <summary>llama.cpp's name for add_special_tokens.</summary>
    public bool? AddSpecial { get; init; }
}

/// <summary>The ids that the model would read.</summary>
/// <param name="MaxModelLen">The most tokens of a prompt with its answer.</param>
internal sealed record TokenizeResponse(int Count, int MaxModelLen, int[] Tokens);

/// <summary><c>/tokenize</c>, by which clients count tokens and find the ids for <c>logit_bias</c>.</summary>
internal static class TokenizeRoutes
{
    public static void Map(ApiRoutes routes)
    {
        var started = routes.Time.GetLocalNow();
        routes.Post<TokenizeRequest, TokenizeResponse>("/tokenize", "tokenize", "Turn a text or a dialogue into ids.", (call, request) =>
        {
            var client = call.Find(request.Model ?? routes.Models.Names.First()).Client;
            var encoder = call.Version.Encoder(started);
            var ids = IdsOf(request, encoder, client);
            return call.Answer(new TokenizeResponse(ids.Length, encoder.MaxLength, ids));
        });
    }

    private static int[] IdsOf(TokenizeRequest request, PromptEncoder encoder, ModelClient client)
    {
        var begins = request.AddSpecialTokens ?? request.AddSpecial ?? request.Prompt is not null;
        return (request.Prompt, request.Content, request.Messages) switch
        {
            ({ } text, null, null) => encoder.Encode([new(text, IsControl: true)], begins),
            (null, { } text, null) => encoder.Encode([new(text, IsControl: true)], begins),
            (null, null, { } messages) when ChatTurns.PromptOf(client.Format.Fitted(RequestMessage.TurnsOf(messages))) is var prompt =>
                encoder.EncodeBegun(prompt.Turns!, prompt.Text),
            _ => throw ApiException.Invalid("prompt", "give one of prompt, content and messages"),
        };
    }
}
