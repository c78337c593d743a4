using System.Security.Cryptography;
using System.Text;
using Polly;
using Polly.Retry;
using Polly.Timeout;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// Posts the requests of a hosted judge, grader or teacher, at its server's pace and through passing failures.
/// </summary>
internal sealed class HostedClient : IDisposable
{
    private const int MaxAnswerBytes = 4 << 20;

    // The pauses double from half a second, so all retries take two minutes. A server that has never answered gets
    // fewer, and fewer still if it gives no response either: its address or its timeout is more likely wrong.
    private const int Retries = 8, RetriesAtFirst = 5, RetriesInSilence = 2;

    // Longer than any quota of a minute.
    private static readonly TimeSpan LongestStall = TimeSpan.FromMinutes(3), NotePeriod = TimeSpan.FromSeconds(30);

    // A redirect would take the key and the texts to an address that nobody named.
    private static readonly SocketsHttpHandler Connections = new()
    {
        AllowAutoRedirect = false,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5), // so that a busy client notices a change in DNS
    };

    private readonly string? _key;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;
    private readonly SemaphoreSlim _places;
    private readonly RequestPace _pace;
    private readonly ResiliencePipeline _timeout;
    private readonly ResiliencePipeline<HostedReply> _retries;
    private volatile bool _hasAnswered;
    private long _nextNote;

    /// <param name="key">Sent as a bearer token.</param>
    public HostedClient(JudgeEndpoint endpoint, string? key, TimeProvider time, HttpMessageHandler? connections = null)
    {
        _key = key;
        _time = time;
        _places = new SemaphoreSlim(endpoint.Requests);
        _pace = new RequestPace(time, endpoint.Requests);
        _http = new HttpClient(connections ?? Connections, disposeHandler: false)
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxAnswerBytes,
            DefaultRequestHeaders = { Authorization = key is null ? null : new("Bearer", key) },
        };
        _timeout = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddTimeout(new TimeoutStrategyOptions
            { TimeoutGenerator = _ => new(TimeSpan.FromSeconds(endpoint.Timeout)) })
            .Build();
        var server = new Uri(endpoint.Address).Authority;
        _retries = new ResiliencePipelineBuilder<HostedReply> { TimeProvider = time }
            .AddRetry(AfterFailures(server)).AddRetry(AfterRateLimits(server)).Build();
    }

    /// <summary>Raised with a message for the console while requests wait.</summary>
    public static event Action<string>? Waiting;

    /// <summary>The answer, or the failure that remains.</summary>
    public async Task<HostedReply> Post(Uri address, string body, CancellationToken cancellation)
    {
        await _places.WaitAsync(cancellation);
        try
        {
            return await _retries.ExecuteAsync(stop => Attempt(address, body, stop), cancellation);
        }
        finally
        {
            _places.Release();
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _places.Dispose();
    }

    private RetryStrategyOptions<HostedReply> AfterFailures(string server) => new()
    {
        MaxRetryAttempts = Retries,
        ShouldHandle = attempt =>
            new(attempt.Outcome.Result is { Failure: HostedFailure.Passing, IsRateLimit: false } reply
            && (_hasAnswered || attempt.AttemptNumber < (reply.Status == 0 ? RetriesInSilence : RetriesAtFirst))),
        DelayGenerator = attempt => new(Pause(attempt.AttemptNumber, attempt.Outcome.Result!.Wait)),
        OnRetry = retry => Note(retry.RetryDelay > TimeSpan.FromSeconds(1.5) || retry.Duration > NotePeriod,
            $"the judge at {server} is asked again: {retry.Outcome.Result!.Text}"),
    };

    // A server may lengthen a pause, but not shorten it. The jitter keeps requests from coming back all at once.
    private static TimeSpan Pause(int attempt, TimeSpan? asked)
    {
        var jitter = 1 + RandomNumberGenerator.GetInt32(100) / 1000.0;
        var backoff = TimeSpan.FromSeconds(0.5 * Math.Pow(2, attempt) * jitter);
        return asked > backoff ? asked.Value : backoff;
    }

    // A request may lose to the others any number of times. It gives up only when none gets through.
    private RetryStrategyOptions<HostedReply> AfterRateLimits(string server) => new()
    {
        MaxRetryAttempts = int.MaxValue,
        ShouldHandle = attempt => new(attempt.Outcome.Result is { IsRateLimit: true }
            && (attempt.AttemptNumber < RetriesAtFirst || _pace.Stall < LongestStall)),
        DelayGenerator = attempt => new(attempt.Outcome.Result!.Wait is { Ticks: > 0 } asked ? asked
            : TimeSpan.FromSeconds(Math.Clamp(_pace.Stall.TotalSeconds / 2, 0.25, 5))),
        OnRetry = retry => Note(retry.RetryDelay > TimeSpan.FromSeconds(1),
            $"the judge at {server} has reached its quota: waiting {retry.RetryDelay.TotalSeconds:0} s"),
    };

    private async ValueTask<HostedReply> Attempt(Uri address, string body, CancellationToken cancellation)
    {
        var turn = await _pace.WaitForTurn(cancellation);
        try
        {
            var reply = await _timeout.ExecuteAsync(stop => Send(address, body, stop), cancellation);
            if (reply.IsRateLimit)
                _pace.Refused(turn);
            if (reply.Failure is HostedFailure.None or HostedFailure.OfPrompt)
            {
                _hasAnswered = true;
                _pace.Answered();
            }
            return reply;
        }
        catch (TimeoutRejectedException e)
        {
            return new(HostedFailure.Passing, 0,
                $"gives no answer within {e.Timeout.TotalSeconds:0.#} s: give it a longer "
                + "timeout or fewer requests (--judge-timeout, --judge-requests; for a grader timeout, requests)");
        }
        catch (HttpRequestException e)
        {
            return e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded
                ? new(HostedFailure.Lasting, 0, $"answers with more than {MaxAnswerBytes >> 20} MiB")
                : new(HostedFailure.Passing, 0, $"cannot be reached: {e.GetBaseException().Message}");
        }
    }

    private async ValueTask<HostedReply> Send(Uri address, string body, CancellationToken cancellation)
    {
        using var content = new StringContent(body, null, "application/json");
        using var response = await _http.PostAsync(address, content, cancellation);
        var text = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellation))
            .TrimStart('\uFEFF');
        var headers = response.Headers;
        var wait = headers.TryGetValues("retry-after-ms", out var exact)
            && uint.TryParse(exact.First(), out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : headers.RetryAfter?.Delta ?? headers.RetryAfter?.Date - (headers.Date ?? _time.GetUtcNow());
        return HostedReply.Of((int)response.StatusCode, text, wait, _key);
    }

    // Many requests wait at once, and one of them speaks for all.
    private ValueTask Note(bool isNoticeable, string note)
    {
        var now = _time.GetUtcNow().UtcTicks;
        var due = _nextNote;
        if (isNoticeable && now >= due
            && Interlocked.CompareExchange(ref _nextNote, now + NotePeriod.Ticks, due) == due)
            Waiting?.Invoke(note);
        return default;
    }
}
