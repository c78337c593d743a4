using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Hosting;

/// <summary>
/// <c>/health</c>: whether the device still does its work. A hung device does not stop a silo from answering pings, so what counts is
/// whether it gets on. Whoever watches over silos asks without a token, and hears that alone.
/// </summary>
internal static class HealthEndpoint
{
    public static void MapHealth(this WebApplication app) => app.MapMethods("/health", ["GET", "HEAD"], (HttpContext context,
        TimeProvider time) =>
    {
        var status = app.Services.GetService<IModelHost>()?.Status;
        var now = time.GetUtcNow();
        double? busy = (now - status?.BusySince)?.TotalSeconds, idle = (now - status?.LastBatchFinished)?.TotalSeconds;
        var hung = app.Services.GetService<HostWatch>() is { Hangs: true };
        var word = hung ? "hung" : "healthy";
        var code = hung ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status200OK;
        if (app.Services.GetService<AccessTokens>() is not null && !context.User.IsInRole(nameof(AccessRole.Metrics)))
            return Results.Json(new { status = word }, statusCode: code);
        return Results.Json(new
        {
            status = word,
            model_host = status is null ? null : app.Services.GetRequiredService<IModelHost>().Name,
            store = app.Services.GetService<StoreWatch>() is { } watch ? watch.Trouble?.State ?? "answers" : null,
            waiting_runs = app.Services.GetService<RunWatch>()?.Waiting,
            queue_length = status?.QueueLength,
            busy_seconds = busy,
            last_batch_finished_seconds_ago = idle,
            models = status?.Models,
        }, statusCode: code);
    }).AllowAnonymous();
}
