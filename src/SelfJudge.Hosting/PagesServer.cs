using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>Serves the pages on loopback without a silo: for past runs, and for a console whose silos start and stop.</summary>
public sealed class PagesServer : IAsyncDisposable
{
    public const int DefaultPort = 5180;

    private const int PortsTried = 20;

    private readonly WebApplication _app;

    private PagesServer(WebApplication app) => _app = app;

    public Uri Address => new(_app.Urls.Single());

    internal PageVisitors Visitors => _app.Services.GetRequiredService<PageVisitors>();

    internal RunCatalog Catalog => _app.Services.GetRequiredService<RunCatalog>();

    /// <summary>Shows the runs in and below some folders, and those that this user's consoles have noted.</summary>
    /// <param name="port">The preferred port. If it is taken, the next few are tried, then any free one. 0 picks any free port.</param>
    public static async Task<PagesServer> Start(IReadOnlyList<string> folders, int port, TimeProvider time)
    {
        for (var tried = 0; ; tried++)
        {
            var options = new ServerOptions { HttpPort = tried < PortsTried && port + tried <= ushort.MaxValue ? port + tried : 0 };
            var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
            PageAccess.Configure(builder, options with { Advertise = options.Listen });
            builder.Logging.AddFailedRequests();
            builder.Services.AddRoutingCore().AddSingleton(time).AddSingleton<IHostLifetime, SelfJudgeServer.OwnersLifetime>()
                .AddSingleton(new RunCatalog(() => folders.SelectMany(folder => KnownRuns.Below(folder)).Concat(KnownRuns.Noted())));
            builder.Services.AddSingleton<PageVisitors>();
            var app = builder.Build();
            PageAccess.Use(app, options);
            app.Use(app.Services.GetRequiredService<PageVisitors>().Count);
            app.MapRuns(options);
            app.MapPages(options);
            try
            {
                await app.StartAsync();
                return new PagesServer(app);
            }
            catch (IOException e) when (e.InnerException is AddressInUseException && options.HttpPort > 0)
            {
                await app.DisposeAsync();
            }
        }
    }

    /// <summary>Shows the work of a cluster too, until the result is disposed.</summary>
    public IDisposable Show(IGrainFactory grains, Uri? dashboard)
    {
        Catalog.Grains = grains;
        Catalog.Dashboard = dashboard?.ToString();
        return new Shown(Catalog);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private sealed class Shown(RunCatalog catalog) : IDisposable
    {
        public void Dispose() => (catalog.Grains, catalog.Dashboard) = (null, null);
    }
}
