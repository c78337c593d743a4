using System.ClientModel;
using System.ClientModel.Primitives;
using Microsoft.Extensions.AI;
using OpenAI;
using OpenAI.Chat;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Judging;

/// <summary>A request to a chat endpoint failed. The message says what the user can do, and never shows the key.</summary>
public sealed class ChatEndpointException(string message) : Exception(message);

/// <summary>A model behind an OpenAI-compatible address.</summary>
public sealed class ChatEndpoint : DelegatingChatClient
{
    private const string Route = "/chat/completions";
    private const string NoCompletion = "answers no chat completion: check that its address is OpenAI-compatible";

    private readonly string _address;

    private ChatEndpoint(IChatClient client, string address) : base(client) => _address = address;

    /// <summary>Raised with a message for the console while a judge or a grader waits for its server.</summary>
    public static event Action<string>? Waiting
    {
        add => HostedClient.Waiting += value;
        remove => HostedClient.Waiting -= value;
    }

    /// <summary>A judge that asks an endpoint.</summary>
    /// <exception cref="ChatEndpointException">The environment variable of its key is not set.</exception>
    public static ChatJudge Judge(JudgeEndpoint endpoint) => Judge(endpoint, null);

    /// <param name="log">Where a run keeps the verdicts.</param>
    internal static ChatJudge Judge(JudgeEndpoint endpoint, GraderScoreLog? log)
    {
        List<JudgeTemplate> templates = [.. endpoint.Templates.Select(JudgeTemplate.ByName)];
        if (templates.Find(t => t.Form.GivesScores()) is { } pointwise)
            throw new ChatEndpointException($"the judge at {endpoint.Address} compares pairs, and the template {pointwise.Name} is "
                + "pointwise: name a pairwise one");
        var chat = Open(endpoint);
        return new ChatJudge(log?.Around($"{endpoint.Name}/{endpoint.Model}", chat) ?? chat, templates, endpoint.Requests);
    }

    /// <exception cref="ChatEndpointException">The environment variable of its key is not set.</exception>
#pragma warning disable RS0030 // A server's limits go by the real clock.
    public static ChatEndpoint Open(JudgeEndpoint endpoint) => Open(endpoint, TimeProvider.System);
#pragma warning restore RS0030

    internal static ChatEndpoint Open(JudgeEndpoint endpoint, TimeProvider time, HttpMessageHandler? connections = null)
    {
        var key = endpoint.KeyEnv is null ? null : Environment.GetEnvironmentVariable(endpoint.KeyEnv)?.Trim();
        if (endpoint.KeyEnv is not null && string.IsNullOrWhiteSpace(key))
            throw new ChatEndpointException(
                $"the judge at {endpoint.Address}: there is no environment variable {endpoint.KeyEnv}, or it is empty");
        var address = new Uri(endpoint.Address.EndsWith(Route, StringComparison.Ordinal) ? endpoint.Address[..^Route.Length]
            : endpoint.Address);
        var dialect = new EndpointDialect(new HostedClient(endpoint, key, time, connections),
            reply => new ChatEndpointException($"the judge at {address} {Problem(reply, endpoint, address)}"
                + (reply is { Failure: not HostedFailure.None, Status: > 0, Text: not "" } ? $". It says: {reply.Text}" : "")));
        // The library only writes requests and reads completions. The key, retries and time limits are the hosted client's.
        var client = new ChatClient(endpoint.Model, new ApiKeyCredential("none"), new OpenAIClientOptions
        {
            Endpoint = address,
            NetworkTimeout = Timeout.InfiniteTimeSpan,
            RetryPolicy = new ClientRetryPolicy(maxRetries: 0),
            Transport = new HttpClientPipelineTransport(new HttpClient(dialect) { Timeout = Timeout.InfiniteTimeSpan }),
        });
        return new ChatEndpoint(client.AsIChatClient(), $"{address}");
    }

    /// <exception cref="ChatEndpointException">The endpoint is unreachable, refuses the request, fails repeatedly, or returns an unexpected
    /// response.</exception>
    public override async Task<ChatResponse> GetResponseAsync(IEnumerable<Microsoft.Extensions.AI.ChatMessage> messages,
        ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        try
        {
            return await base.GetResponseAsync(messages, options, cancellationToken);
        }
        catch (Exception e) when (e is not ChatEndpointException && !cancellationToken.IsCancellationRequested)
        {
            throw new ChatEndpointException($"the judge at {_address} {NoCompletion}");
        }
    }

    private static string Problem(HostedReply reply, JudgeEndpoint endpoint, Uri address) => reply switch
    {
        { Failure: HostedFailure.None } => NoCompletion,
        { Status: 0 } => reply.Text,
        { Status: 401 or 403 } => $"refuses access ({reply.Status}): "
            + (endpoint.KeyEnv is { } variable ? $"check the key in {variable}"
                : "name the environment variable that holds its key (--judge-key-env; in a recipe key_env)"),
        { Status: 404 } => $"has no {address.AbsolutePath.TrimEnd('/')}{Route}, or no model '{endpoint.Model}' (404): "
            + (endpoint.AzureAdvice ?? "write the address as https://HOST/v1, and the model as the server names it"),
        { Wait: { } wait } when wait > HostedReply.LongestWait =>
            $"takes no more requests ({reply.Status}) for {wait.TotalHours:0.#} hours; try again then",
        { IsRateLimit: true } => "has taken no request for minutes (429); try again later",
        { Failure: HostedFailure.Passing } => $"fails ({reply.Status}), also when it is asked again after growing pauses",
        _ => $"refuses the request ({reply.Status})",
    };
}
