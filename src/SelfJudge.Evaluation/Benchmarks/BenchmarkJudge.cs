using Microsoft.Extensions.AI;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Replies;
using SelfJudge.Evaluation.Comparisons;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Evaluation.Benchmarks;

/// <summary>The judge of a benchmark, an endpoint or a model of ours, which compares two answers or writes what it thinks.</summary>
internal sealed class BenchmarkJudge : IDisposable
{
    // An endpoint gets FastChat's limit. A small model that is decoded greedily often loops up to any limit.
    private const int EndpointTokens = 2048, LocalTokens = 512, OpenedTokens = 6, LocalAtOnce = 32;

    private readonly NamedJudge _named;
    private readonly IPairJudge _pairs;
    private readonly IChatClient _chat;

    private BenchmarkJudge(NamedJudge named, string name, IPairJudge pairs, IChatClient chat)
    {
        _named = named;
        Name = name;
        _pairs = pairs;
        _chat = chat;
    }

    public string Name { get; }

    public bool IsEndpoint => _named.Source.Endpoint is not null;

    public int AtOnce => _named.Source.Endpoint?.Requests ?? LocalAtOnce;

    public static async Task<BenchmarkJudge> Open(NamedJudge named, string name, Func<Task<IGrainFactory>> grains)
    {
        if (named.Source.Endpoint is { } endpoint)
            return new BenchmarkJudge(named, name, ChatEndpoint.Judge(endpoint), ChatEndpoint.Open(endpoint));
        var model = new ModelClient(await grains(), named.Model!.Uncut());
        await model.Open();
        return new BenchmarkJudge(named, name, model, new ModelChatClient(() => Task.FromResult(model), name, samples: 1));
    }

    /// <summary>Asks an endpoint something small, so that a wrong address or key is heard of before any model answers.</summary>
    /// <exception cref="ChatEndpointException">It cannot be asked.</exception>
    public static async Task Try(NamedJudge named, CancellationToken cancellation)
    {
        if (named.Source.Endpoint is not { } endpoint)
            return;
        using var chat = ChatEndpoint.Open(endpoint);
        await chat.GetResponseAsync([new(ChatRole.System, "Be brief."), new(ChatRole.User, "Say yes.")], null, cancellation);
    }

    /// <summary>The verdict on an answer, as response 1, and the baseline's; null where the judge named neither.</summary>
    public async Task<Verdict?> Compare(JudgedItem item, CancellationToken cancellation) => (await _pairs.Judge(
        [new Turn(Role.User, item.Question.Turns[0])], item.Answer.Turns[0], item.Baseline!.Turns[0], cancellation)).Verdict;

    /// <param name="begun">The beginning of what it writes, after which it adds only a few tokens. No endpoint takes one.</param>
    public async Task<string> Write(string system, string user, string? begun, CancellationToken cancellation)
    {
        List<ChatMessage> messages = [new(ChatRole.System, system), new(ChatRole.User, user)];
        if (begun is not null)
            messages.Add(new ChatMessage(ChatRole.Assistant, begun));
        var limit = IsEndpoint ? EndpointTokens : begun is null ? LocalTokens : OpenedTokens;
        try
        {
            return begun + (await _chat.GetResponseAsync(messages, new() { Temperature = 0, MaxOutputTokens = limit }, cancellation)).Text;
        }
        catch (PromptTooLongException e)
        {
            return $"(not judged: {e.Message})";
        }
    }

    public void Dispose()
    {
        (_pairs as IDisposable)?.Dispose();
        _chat.Dispose();
    }
}
