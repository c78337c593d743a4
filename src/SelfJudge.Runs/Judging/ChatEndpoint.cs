using System.ClientModel;
using System.ClientModel.Primitives;
using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.AI;
using OpenAI;
using OpenAI.Chat;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Judging;

/// <summary>A request to a chat endpoint failed. The message says what the user can do, and never shows the key.</summary>
public sealed class ChatEndpointException(string message) : Exception(message);

/// <summary>A model behind an OpenAI-compatible address.</summary>
public sealed class ChatEndpoint : DelegatingChatClient
{
    private const int Retries = 5;
    private const int MaxAnswerBytes = 4 << 20;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // A server that asks for a longer wait has a daily quota.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    // The waits if the server names none. Together they outlast a per-minute quota.
    private static readonly int[] QuotaSeconds = [1, 4, 15, 45, 60];

    // All endpoints share this handler, which keeps the connections.
    private static readonly Bounded Connections = new();

    private readonly JudgeEndpoint _endpoint;
    private readonly Uri _address;
    private readonly string? _key;

    private ChatEndpoint(IChatClient client, JudgeEndpoint endpoint, Uri address, string? key) : base(client)
    {
        _endpoint = endpoint;
        _address = address;
        _key = key;
    }

    /// <summary>Raised with a message for the console while a judge waits for an endpoint's quota.</summary>
    public static event Action<string>? Waiting;

    /// <summary>A judge that asks an endpoint.</summary>
    /// <exception cref="ChatEndpointException">The environment variable of its key is not set.</exception>
    public static ChatJudge Judge(JudgeEndpoint endpoint)
    {
        List<JudgeTemplate> templates = [.. endpoint.Templates.Select(JudgeTemplate.ByName)];
        return templates.Find(t => t.Form == JudgeForm.Pointwise) is not { } pointwise ? new(Open(endpoint), templates, endpoint.Requests)
            : throw new ChatEndpointException($"the judge at {endpoint.Address} compares pairs, and the template {pointwise.Name} is "
                + "pointwise: name a pairwise one");
    }

    /// <exception cref="ChatEndpointException">The environment variable of its key is not set.</exception>
    public static ChatEndpoint Open(JudgeEndpoint endpoint)
    {
        var key = endpoint.KeyEnv is null ? null : Environment.GetEnvironmentVariable(endpoint.KeyEnv);
        if (endpoint.KeyEnv is not null && string.IsNullOrWhiteSpace(key))
            throw new ChatEndpointException(
                $"the judge at {endpoint.Address}: there is no environment variable {endpoint.KeyEnv}, or it is empty");
        var address = new Uri(endpoint.Address);
        // The pipeline sets the time limit for an answer.
        var transport = new HttpClientPipelineTransport(
            new HttpClient(new EndpointDialect(Connections), disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan });
        // The library insists on a key; a server that asks for none takes any.
        var client = new ChatClient(endpoint.Model, new ApiKeyCredential(key ?? "none"),
            new OpenAIClientOptions { Endpoint = address, NetworkTimeout = Patience, RetryPolicy = new Patient(), Transport = transport });
        return new ChatEndpoint(client.AsIChatClient(), endpoint, address, key);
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
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new ChatEndpointException(Redacted($"the judge at {_address} {Problem(e)}"));
        }
    }

    private string Problem(Exception e) => e switch
    {
        ClientResultException { Status: 401 or 403 } refused =>
            $"refuses access ({refused.Status}): "
                + (_endpoint.KeyEnv is { } variable ? $"is the key in {variable} the right one?"
                    : "name the environment variable that holds its key (--judge-key-env; in a recipe key_env)"),
        ClientResultException { Status: 404 } =>
            $"has no {_address.AbsolutePath.TrimEnd('/')}/chat/completions, or no model '{_endpoint.Model}' (404): write the address as "
                + $"https://HOST/v1, and the model as the server names it",
        ClientResultException busy when AskedWait(busy.GetRawResponse()) is { } wait && wait > LongestWait =>
            $"takes no more requests ({busy.Status}) for {wait.TotalHours:0.#} hours; try again then",
        ClientResultException { Status: 429 } =>
            $"takes no more requests (429), after {Retries} repetitions with growing pauses; try again later",
        ClientResultException { Status: >= 500 } failed =>
            $"fails ({failed.Status}), after {Retries} repetitions with growing pauses: {FirstLine(failed)}",
        ClientResultException { Status: > 0 } refused => $"refuses the request ({refused.Status}): {FirstLine(refused)}",
        AggregateException { InnerExceptions: [.., { } last] } => Problem(last),
        ClientResultException { InnerException: { } inner } => Problem(inner),
        HttpRequestException => $"cannot be reached: {FirstLine(e)}",
        OperationCanceledException or TimeoutException => $"gives no answer within {Patience.TotalSeconds:0} s",
        _ => $"answers no chat completion: {FirstLine(e)}",
    };

    private static TimeSpan? AskedWait(PipelineResponse? response)
    {
        if (response is null || !response.Headers.TryGetValue("Retry-After", out var text)
            || !RetryConditionHeaderValue.TryParse(text, out var after))
            return null;
        return after.Delta ?? (response.Headers.TryGetValue("Date", out var sent) && DateTimeOffset.TryParse(sent, out var now)
            ? after.Date - now : null);
    }

    private string Redacted(string text) => _key is null ? text : text.Replace(_key, "***", StringComparison.Ordinal);

    private static string FirstLine(Exception e) =>
        e is JsonException ? "it is not the JSON of one"
            : string.Join(' ', e.Message.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));

    /// <summary>Limits the size of an answer, so that an endless one cannot fill the memory.</summary>
    private sealed class Bounded() : DelegatingHandler(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            try
            {
                await response.Content.LoadIntoBufferAsync(MaxAnswerBytes, cancellationToken);
            }
            catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
            {
                response.Dispose();
                throw new ChatEndpointException($"it has more than {MaxAnswerBytes >> 20} MiB");
            }
            return response;
        }
    }

    /// <summary>Retries with growing pauses after rate limits and server errors. Fails at once if nobody listens at the address.</summary>
    private sealed class Patient() : ClientRetryPolicy(Retries)
    {
        // Concurrent requests wait equally long, and only one of them reports it.
        private readonly ConcurrentDictionary<TimeSpan, bool> _told = [];

        protected override TimeSpan GetNextDelay(PipelineMessage message, int tryCount)
        {
            if (message.Response is not { Status: 429 })
                return base.GetNextDelay(message, tryCount);
            if (tryCount == 1)
                _told.Clear();
            var wait = AskedWait(message.Response) is { Ticks: > 0 } asked ? asked
                : TimeSpan.FromSeconds(QuotaSeconds[Math.Clamp(tryCount, 1, Retries) - 1]);
            if (wait.TotalSeconds > QuotaSeconds[0] && _told.TryAdd(wait, true))
                Waiting?.Invoke($"the judge at {message.Request.Uri?.Authority} has reached its quota: waiting {wait.TotalSeconds:0} s");
            return wait;
        }

        protected override bool ShouldRetry(PipelineMessage message, Exception? exception) =>
            !IsHopeless(message, exception) && base.ShouldRetry(message, exception);

        protected override ValueTask<bool> ShouldRetryAsync(PipelineMessage message, Exception? exception) =>
            IsHopeless(message, exception) ? ValueTask.FromResult(false) : base.ShouldRetryAsync(message, exception);

        private static bool IsHopeless(PipelineMessage message, Exception? exception) =>
            IsNobodyThere(exception) || AskedWait(message.Response) > LongestWait;

        private static bool IsNobodyThere(Exception? e) =>
            e is not null && (e is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.HostNotFound }
                || IsNobodyThere(e.InnerException));
    }
}
