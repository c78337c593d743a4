using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Access;

namespace SelfJudge.Hosting;

/// <summary>Maps the routes of served models, with all that they have in common: access, limits, errors and telemetry.</summary>
/// <param name="isAllowed">Whether a request's key or token has a role.</param>
internal sealed class ApiRoutes(WebApplication app, Func<HttpContext, AccessRole, bool> isAllowed)
{
    private readonly ServedModels _models = app.Services.GetRequiredService<ServedModels>();
    private readonly ConcurrencyLimiter _places = app.Services.GetRequiredService<ConcurrencyLimiter>();
    private readonly RequestInstruments _instruments = app.Services.GetRequiredService<RequestInstruments>();
    private readonly TimeProvider _time = app.Services.GetRequiredService<TimeProvider>();

    public ServedModels Models => _models;

    public TimeProvider Time => _time;

    public void Get<TResponse>(string route, string summary, Func<HttpRequest, TResponse> answer) =>
        Described<TResponse>(app.MapGet(route, (Delegate)((HttpContext http) => Guard(http, AccessRole.Look, null,
            () => http.Response.WriteAsJsonAsync(answer(http.Request), PromptResult.Json)))), summary);

    /// <param name="operation">Its name in metrics and traces.</param>
    public void Post<TRequest, TResponse>(string route, string operation, string summary, Func<ApiCall, TRequest, Task> answer)
        where TRequest : notnull =>
        // Any content type reaches the handler, which can say what is wrong in OpenAI's shape.
        Described<TResponse>(app.MapPost(route, (Delegate)(async (HttpContext http) =>
        {
            using var telemetry = new RequestTelemetry(_instruments, operation, http.Request, _time);
            var began = _time.GetTimestamp();
            await Guard(http, AccessRole.Submit, telemetry, () => Limit(http, async cancellation =>
            {
                var now = _time.GetUtcNow().ToUnixTimeSeconds();
                using var call = new ApiCall(http, _models, telemetry, cancellation) { Created = now };
                await answer(call, await RequestBody.Read<TRequest>(http, cancellation));
            }));
            if (telemetry.Model is { } model)
                _models.Record(model, _time.GetElapsedTime(began), telemetry.Error is not null, _time);
        })), summary).Accepts<TRequest>("application/json", "*/*");

    /// <summary>Maps a route that asks no model itself. It needs the role that may submit, because it shows what was submitted.</summary>
    /// <param name="answer">Gives the response, or null if it has written one.</param>
    public RouteHandlerBuilder Manage<TResponse>(string method, string route, string summary, Func<HttpContext, Task<TResponse?>> answer) =>
        Described<TResponse>(app.MapMethods(route, [method], (Delegate)((HttpContext http) => Guard(http, AccessRole.Submit, null,
            async () =>
            {
                // Another site can make a browser send a form, but not with either of these headers.
                if (method == HttpMethods.Post && http.Request.Headers is { Authorization.Count: 0, XRequestedWith.Count: 0 })
                    throw new ApiException(StatusCodes.Status401Unauthorized, "send the header 'Authorization: Bearer KEY'; on a server "
                        + "without keys, any key will do", null, "invalid_api_key");
                if (await answer(http) is { } response)
                    await http.Response.WriteAsJsonAsync(response, PromptResult.Json);
            }))), summary);

    /// <summary>Answers everything else below a prefix with 404.</summary>
    public void Refuse(string prefix) => app.Map(prefix + "/{**rest}", (HttpContext http) => Guard(http, AccessRole.Look, null, () =>
        throw new ApiException(StatusCodes.Status404NotFound, $"there is no route {http.Request.Method} {http.Request.Path}; "
            + "/openapi/v1.json lists them", null, "unknown_url"))).AllowAnonymous().ExcludeFromDescription();

    // Access is checked here and not by the framework, whose refusals do not have OpenAI's shape.
    private static RouteHandlerBuilder Described<TResponse>(RouteHandlerBuilder route, string summary) =>
        route.AllowAnonymous().WithSummary(summary).Produces<TResponse>().Produces<ErrorResponse>(StatusCodes.Status400BadRequest)
            .Produces<ErrorResponse>(StatusCodes.Status429TooManyRequests);

    private async Task Guard(HttpContext http, AccessRole role, RequestTelemetry? telemetry, Func<Task> answer)
    {
        try
        {
            if (!isAllowed(http, role))
                throw new ApiException(StatusCodes.Status401Unauthorized, "the key is missing, wrong or not allowed to do this: send the "
                    + "header 'Authorization: Bearer KEY'", null, "invalid_api_key");
            await _models.Loaded.WaitAsync(_models.Options.RequestTimeout, _time, http.RequestAborted);
            if (!_models.Names.Any())
                throw new ApiException(StatusCodes.Status404NotFound,
                    "no model is served here: add one with 'cluster serve NAME=RUN'", "model", "model_not_found");
            await answer();
        }
        catch (Exception e) when (http.IsLostConnection(e))
        {
            telemetry?.Error = "aborted";
            http.Abort();
        }
#pragma warning disable CA1031 // The client is told of every failure.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (ApiException.Of(e) is not { } error)
            {
                HttpFailures.LogIfUnexpected(app.Services, http.Request.Path, e);
                error = new ApiException(StatusCodes.Status500InternalServerError, e.Message);
            }
            telemetry?.Error = $"{error.Status}";
            await Fail(http.Response, error);
        }
    }

    private static Task Fail(HttpResponse response, ApiException error)
    {
        if (response.HasStarted)
        {
            ApiCall.WriteEvent(response, error.Response);
            return Task.CompletedTask;
        }
        response.StatusCode = error.Status;
        if (error.Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
            response.Headers.RetryAfter = "1";
        return response.WriteAsJsonAsync(error.Response, PromptResult.Json);
    }

    private async Task Limit(HttpContext http, Func<CancellationToken, Task> answer)
    {
        var options = _models.Options;
        using var place = _places.AttemptAcquire();
        if (!place.IsAcquired)
            throw new ApiException(StatusCodes.Status429TooManyRequests,
                $"{options.MaxRequests} requests are under way, which is the limit; try again in a moment", null, "rate_limit_exceeded");
        using var late = new CancellationTokenSource(options.RequestTimeout, _time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, late.Token);
        try
        {
            await answer(over.Token);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            throw new ApiException(StatusCodes.Status504GatewayTimeout,
                $"no answer within {options.RequestTimeout.TotalSeconds:0} s: ask for fewer tokens or samples", null, "timeout");
        }
        catch
        {
            // One prompt of several has failed, and the others are wanted no more.
            await over.CancelAsync();
            throw;
        }
    }
}
