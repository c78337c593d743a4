using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>Renders a page once, or again and again as server-sent events. All who watch one address share its renderings.</summary>
internal sealed class PageRenderer(IServiceProvider services)
{
    private const string Events = "text/event-stream";

    // A rendering serves for twenty times what it took, within these limits, so that watching takes little from a run.
    private const double Rest = 20, ShortestSeconds = 1, LongestSeconds = 10;

    private readonly TimeProvider _time = services.GetRequiredService<TimeProvider>();
    private readonly Dictionary<string, Task<(string Html, Task Outdated)>> _shared = [];

    /// <summary>Whether a request is a browser's.</summary>
    public static bool IsAskedFor(HttpRequest request) =>
        request.GetTypedHeaders().Accept.Any(a => a.MediaType.Value is "text/html" or Events);

    public async Task<IResult> Answer<TPage>(HttpRequest request)
        where TPage : PageBase
    {
        var parameters = new Dictionary<string, object?>
        {
            [nameof(PageBase.Id)] = request.RouteValues["run"] ?? "",
            [nameof(PageBase.Batch)] = request.RouteValues["batch"] ?? "",
            [nameof(PageBase.Query)] = new QueryCollection(QueryHelpers.ParseQuery(request.QueryString.Value)),
        };
        // The cluster's page is slow only while it waits for a silo, and then its news matter most.
        var longest = typeof(TPage) == typeof(ClusterPage) ? ShortestSeconds : LongestSeconds;
        var address = request.Path + request.QueryString;
        if (request.Headers.Accept == Events)
            return Results.ServerSentEvents(Follow(address, Render, longest, request.HttpContext.RequestAborted));
        // A page that is loaded now must not be set back by an older rendering, such as to a pair that has its label.
        lock (_shared)
            _shared.Remove(address);
        return Results.Text(await Render(), "text/html; charset=utf-8");

        Task<string> Render() => HtmlReport.Render<TPage>(services, parameters);
    }

    private async IAsyncEnumerable<string> Follow(string address, Func<Task<string>> render, double longest,
        [EnumeratorCancellation] CancellationToken left)
    {
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(left, stopping);
        for (var sent = ""; !over.IsCancellationRequested;)
        {
            var rendering = Shared(address, render, longest);
            await ((Task)rendering).WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!rendering.IsCompletedSuccessfully)
                yield break; // The browser says so, and asks again.
            var (html, outdated) = await rendering;
            if (html != sent)
                yield return sent = html;
            await outdated.WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<(string Html, Task Outdated)> Shared(string address, Func<Task<string>> render, double longest)
    {
        lock (_shared)
            return _shared.GetValueOrDefault(address) ?? (_shared[address] = Task.Run(async () =>
            {
                var (began, html) = (_time.GetTimestamp(), render());
                await ((Task)html).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (html.Exception?.InnerException is { } failure)
                    HttpFailures.LogIfUnexpected(services, address.Split('?')[0], failure);
                var outdated = Forget(Math.Clamp(Rest * _time.GetElapsedTime(began).TotalSeconds, ShortestSeconds, longest));
                return (await html, outdated);
            }));

        async Task Forget(double seconds)
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), _time);
            lock (_shared)
                _shared.Remove(address);
        }
    }
}
