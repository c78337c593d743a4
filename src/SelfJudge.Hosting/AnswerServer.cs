using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>Serves models at an address of their own, which shows no runs and no dashboard.</summary>
internal sealed class AnswerServer : IAsyncDisposable
{
    // How long running requests may take to finish when the server stops.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(10), HealthPatience = TimeSpan.FromSeconds(5);

    private readonly WebApplication _app;

    private AnswerServer(WebApplication app) => _app = app;

    public Uri Address => new(_app.Urls.Single());

    /// <summary>Listens, and then loads the models.</summary>
    /// <param name="key">What clients must send as their bearer token; null lets everybody in who names the server by loopback.</param>
    /// <param name="origins">The web pages that may ask from a browser, such as http://localhost:5173.</param>
    /// <exception cref="IOException">The address is taken.</exception>
    public static async Task<AnswerServer> Start(IGrainFactory grains, ServedModels models, IPEndPoint listen, string? key,
        TimeProvider time, string[]? origins = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddEnvironmentVariables();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(listen);
        });
        builder.Logging.AddFailedRequests();
        // Without a key, a stranger's site could have a browser ask for it, by a name of its own that leads here.
        builder.Services.AddHostFiltering(filter => filter.AllowedHosts = key is null ? PageAccess.NamesOf(listen.Address) : ["*"]);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = DrainTime);
        builder.Services.AddRouting().AddCors().AddSingleton(time).AddSingleton<IHostLifetime, SelfJudgeServer.OwnersLifetime>()
            .AddServedModels(models);
        builder.Services.AddOpenTelemetry().WithMetrics(metrics =>
            metrics.AddMeter(RequestInstruments.Name, RunInstruments.MeterName).AddPrometheusExporter());
        builder.Services.AddRequestTraces();
        var app = builder.Build();
        if (key is null)
            app.Use((http, next) => IsOwnName(http.Request.Host, listen.Address) ? next(http) : RefuseName(http));
        PageAccess.Use(app, new ServerOptions());
        if (origins is [_, ..])
            app.UseCors(policy => policy.WithOrigins(origins).AllowAnyHeader().AllowAnyMethod());
        bool HasKey(HttpContext http) => key is null || $"{http.Request.Headers.Authorization}".Split(' ', 2) is [var scheme, var given]
            && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            && CryptographicOperations.FixedTimeEquals(Hash(given), Hash(key));
        app.MapServedModels((http, _) => HasKey(http));
        app.MapAssets();
        app.MapGet("/", () => Results.Redirect("/play"));
        app.MapMethods("/health", ["GET", "HEAD"], () => Health(grains, time));
        app.MapPrometheusScrapingEndpoint("/metrics")
            .AddEndpointFilter((call, next) => HasKey(call.HttpContext) ? next(call) : new(Results.Unauthorized()));
        var server = new AnswerServer(app);
        try
        {
            await app.StartAsync();
            await models.Open(grains);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static bool IsOwnName(HostString host, IPAddress address) =>
        !host.HasValue || PageAccess.NamesOf(address).Contains(host.Host, StringComparer.OrdinalIgnoreCase);

    // The framework's filter would answer with an HTML page, which no client of OpenAI's can show.
    private static Task RefuseName(HttpContext http)
    {
        var refusal = new ApiException(StatusCodes.Status400BadRequest, "without a key this server answers only to localhost and its IP "
            + "address: ask for it by one of those, or start it with --api-key-env", null, "invalid_host");
        http.Response.StatusCode = refusal.Status;
        return http.Response.WriteAsJsonAsync(refusal.Response, PromptResult.Json);
    }

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));

    private static async Task<IResult> Health(IGrainFactory grains, TimeProvider time)
    {
        var asking = grains.GetGrain<IModelHostsGrain>(0).GetStates().WaitAsync(HealthPatience, time);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully && (await asking).Any(host =>
            host.State is not (ModelHostState.Dead or ModelHostState.Suspect))
            ? Results.Json(new { status = "healthy" })
            : Results.Json(new { status = "no model host answers" }, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
