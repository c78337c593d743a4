using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Dashboard;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Prompts;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Switching;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;

namespace SelfJudge.Hosting;

/// <summary>A silo process: model host, grains, dashboard, health and metrics.</summary>
public sealed class SelfJudgeServer : IAsyncDisposable
{
    // When a silo comes or goes, the stream's queue may move and lose its contents. A step then waits this long.
    private static readonly TimeSpan ResendPeriod = TimeSpan.FromSeconds(3);

    // How long the grains of a stopping silo may take to finish their calls. Callers on other silos wait meanwhile.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(3);

    // Whatever is still waited for then, such as a batch of which some prompts never come, goes with the silo.
    private static readonly TimeSpan OrderedEnd = TimeSpan.FromSeconds(10);

    /// <summary>The longest time that a replaceable silo takes to end, cleanly or not.</summary>
    public static readonly TimeSpan LongestEnd = TimeSpan.FromSeconds(20);

    private readonly WebApplication _app;
    private readonly ReservedPorts _ports;
    private bool _hasJoined;

    private SelfJudgeServer(WebApplication app, ServerOptions options, ReservedPorts ports)
    {
        _app = app;
        Options = options;
        _ports = ports;
    }

    /// <summary>The options with the ports that were taken.</summary>
    public ServerOptions Options { get; }
    public IServiceProvider Services => _app.Services;
    public IGrainFactory Grains => _app.Services.GetRequiredService<IGrainFactory>();
    public Uri Dashboard => PageAccess.IsPublic(Options)
        ? new Uri($"https://{new IPEndPoint(Options.Advertise!, Options.HttpPort)}/dashboard")
        : new Uri($"http://127.0.0.1:{Options.HttpPort}/dashboard");

    /// <exception cref="IOException">The grain storage cannot be used.</exception>
    /// <exception cref="AuthenticationException">Other machines could reach the silo and it has no certificates, or a token may submit runs
    /// and paths are not restricted.</exception>
    public static SelfJudgeServer Build(ServerOptions requested)
    {
        if (!IPAddress.IsLoopback(requested.Listen) && requested.Credentials is not ClusterCertificates)
            throw new AuthenticationException($"a silo that listens at {requested.Listen} is reached from other machines, and needs "
                + "certificates: --tls-cert, --tls-key and --tls-ca, which 'selfjudge certificates' makes");
        if (requested is { Tokens.MaySubmit: true, Roots: null })
            throw new AuthenticationException("an access token that may submit needs --runs-root and --models-root: otherwise its holder "
                + "can read and write every file that the silo's user can");
        var served = requested is { IsEmbedded: true, Serve: null } ? null
            : new ServedModels(requested.Serve ?? new([]), mayBeSwitched: IsLasting(requested));
        var free = new ReservedPorts(requested.Listen, 3);
        var options = requested with
        {
            SiloPort = requested.SiloPort != 0 ? requested.SiloPort : free.Numbers[0],
            GatewayPort = requested.GatewayPort != 0 ? requested.GatewayPort : free.Numbers[1],
            HttpPort = requested.HttpPort != 0 ? requested.HttpPort : free.Numbers[2],
            Advertise = requested.Advertise ?? requested.Listen,
            Store = requested.Store is { } server ? server with { Cluster = requested.ClusterId } : null,
            Credentials = requested.Credentials ?? UserSecret.OpenOrMake(),
        };
        // No file is watched for changes: every file of a run that lies below the working directory would be an event.
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { Args = ["--hostBuilder:reloadConfigOnChange=false"] });
        PageAccess.Configure(builder, options);
        builder.Logging.ClearProviders();
        // The program that holds the silo says when it is to end.
        builder.Services.AddSingleton<IHostLifetime, OwnersLifetime>();
        StoreWatch? storeWatch = null;
        if (options.LogToConsole)
            builder.Logging.AddSimpleConsole(console => Format(console, options))
                .AddFilter(level => level >= LogLevel.Warning).AddFilter("SelfJudge", LogLevel.Information)
                .AddFilter(typeof(SiloReporter).FullName, LogLevel.Warning) // Orleans logs its ring under this name
                .AddFilter("Microsoft.AspNetCore.HostFiltering", LogLevel.Information) // names a host that it refuses
                .ClearProviders().Services.AddSingleton<ILoggerProvider>(s => new StartLogFilter(
                    new OutageLogFilter(ActivatorUtilities.CreateInstance<ConsoleLoggerProvider>(s), () => storeWatch),
                    s.GetRequiredService<TimeProvider>()));
        if (!options.IsEmbedded)
            builder.Services.AddHostedService<NotesLog>();
        if (options.ModelHost is { } modelHost)
        {
            builder.Services.AddSingleton(s => new ModelHost(modelHost, s.GetRequiredService<TimeProvider>()));
            builder.Services.AddSingleton<IModelHost>(s => s.GetRequiredService<ModelHost>());
            builder.Services.AddHostedService<ModelHostService>();
        }
        builder.UseOrleans(silo => Configure(silo, options));
        if (options.ModelHost is not null)
        {
            builder.Services.AddSingleton<HostWatch>();
            builder.Services.AddHostedService(s => s.GetRequiredService<HostWatch>());
            builder.Services.AddHostedService<NameWatch>();
        }
        if (options.Store is { } store)
        {
            builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = OrderedEnd);
            builder.Services.AddSingleton(store);
        }
        if (options.OwnsProcess)
            builder.Services.AddSingleton<IFatalErrorHandler, SiloEnd>();
        if (IsLasting(options))
            builder.Services.AddSingleton<RunWatch>().AddHostedService(s => s.GetRequiredService<RunWatch>());
        if (options.Store is not null || options.Primary is not null)
            builder.Services.AddSingleton<MembershipWatch>().AddHostedService(s => s.GetRequiredService<MembershipWatch>());
        builder.Services.AddSingleton<HealthInstruments>();
        builder.Services.AddSingleton(s => new RunCatalog(() => FoldersOf(options))
        {
            Grains = s.GetRequiredService<IGrainFactory>(),
            Monitor = s.GetRequiredService<ClusterMonitor>(),
            Dashboard = "/dashboard",
            TakesRuns = !options.IsEmbedded,
            IsLocalCluster = options.IsSupervised,
        });
        builder.Services.AddOwnMetrics(RunInstruments.MeterName, RequestInstruments.Name, "Microsoft.Orleans");
        if (served is not null)
        {
            builder.Services.AddServedModels(served);
            builder.Services.AddSingleton(s => ActivatorUtilities.CreateInstance<ServingWatch>(s, options.IsSupervised))
                .AddHostedService(s => s.GetRequiredService<ServingWatch>());
        }
        // The program around an embedded silo exports the spans of the whole process.
        if (!options.IsEmbedded)
            builder.Services.AddRequestTraces();
        var app = builder.Build();
        storeWatch = app.Services.GetService<StoreWatch>();
        // Only from then on: Orleans has one limit for every deactivation and migration.
        if (options.Store is not null)
            app.Lifetime.ApplicationStopping.Register(() =>
                app.Services.GetRequiredService<IOptions<GrainCollectionOptions>>().Value.DeactivationTimeout = DrainTime);
        PageAccess.Use(app, options);
        app.MapHealth();
        app.MapHosts(options);
        app.MapRuns(options);
        app.MapPages(options);
        if (served is not null)
            app.MapServedModels((http, role) => options.Tokens is null || http.User.IsInRole($"{role}"));
        app.MapPrometheusScrapingEndpoint("/metrics").Needs(AccessRole.Metrics, options);
        app.MapDashboardLazily("/dashboard");
        return new SelfJudgeServer(app, options, free);
    }

    /// <exception cref="IOException">The cluster's store cannot be reached or used.</exception>
    /// <exception cref="AuthenticationException">The cluster is another user's.</exception>
    public async Task StartAsync(CancellationToken cancellation = default)
    {
        // Before a model host begins to load anything.
        if (Options.Primary is { } primary)
            await TryPrimary(primary, cancellation);
        var store = _app.Services.GetService<StoreSetup>();
        if (store is not null)
            await store.BeforeJoining(cancellation);
        _ = _app.Services.GetServices<RegisteredGrader>(); // a wrong one must stop the silo before it joins
        await Join(cancellation);
        store?.AfterJoining();
        // What a model host does is to be seen before, and without, a run that trains on it.
        _ = _app.Services.GetRequiredService<RunInstruments>();
        _ = _app.Services.GetRequiredService<HealthInstruments>();
        _app.Services.GetRequiredService<FetchedModels>().Clean();
        if (_app.Services.GetService<ServingWatch>() is { } serving)
            await serving.Open().WaitAsync(cancellation);
    }

    /// <summary>Completes when the model host's device hangs, which only ending the process can fix. Null without a model host.</summary>
    public Task? DeviceHung => _app.Services.GetService<HostWatch>()?.Hung;

    internal string? DeviceFailure => _app.Services.GetService<HostWatch>()?.Failure;

    /// <summary>Completes when the cluster's membership is lost and this silo must restart. Null for a first silo.</summary>
    public Task? Forgotten => _app.Services.GetService<MembershipWatch>()?.Forgotten;

    /// <summary>Waits for cancellation, and completes once the server has stopped.</summary>
    public Task WaitForShutdownAsync(CancellationToken cancellation) => _app.WaitForShutdownAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        _ports.Dispose();
        // Orleans refuses to stop a silo that has not finished starting. That error would hide why it has not.
        await _app.StopAsync()
            .ConfigureAwait(_hasJoined ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.SuppressThrowing);
        await _app.DisposeAsync();
    }

    private async Task Join(CancellationToken cancellation)
    {
        try
        {
            await _app.StartAsync(cancellation);
            _hasJoined = true;
        }
        catch (OrleansException e) when (cancellation.IsCancellationRequested)
        {
            // Orleans reports a cancelled start as the failure of whatever it was trying.
            throw new OperationCanceledException("the silo was stopped while it started", e, cancellation);
        }
    }

    private async Task TryPrimary(IPEndPoint primary, CancellationToken cancellation)
    {
        try
        {
            await Options.Credentials!.Try(primary, cancellation);
        }
        catch (SocketException)
        {
            // It may be on its way: silos that are started together wait for the first of them.
        }
    }

    private static void Format(SimpleConsoleFormatterOptions console, ServerOptions options)
    {
        console.SingleLine = true;
        // Control characters that others wrote into a message are made visible, and colours would be too.
        console.ColorBehavior = LoggerColorBehavior.Disabled;
        // A supervisor adds the time itself.
        console.TimestampFormat = options.IsSupervised ? null : "yyyy-MM-dd HH:mm:ss ";
    }

    // Whether jobs outlive the silo. A console's own silo ends with its one command.
    private static bool IsLasting(ServerOptions options) =>
        options.Store is not null || options is { Storage: not null, IsEmbedded: false };

    // Without tokens the pages are for the silo's own user, and show that user's runs as the console lists them.
    private static IEnumerable<RunFolder> FoldersOf(ServerOptions options) => options switch
    {
        { Roots: { } roots } => KnownRuns.Below(roots.Runs),
        { Tokens: null, IsEmbedded: false } => KnownRuns.Noted(),
        _ => [],
    };

    private static void Configure(ISiloBuilder silo, ServerOptions options)
    {
        if (IsLasting(options))
        {
            StoreSetup.AddTo(silo.Services, options);
            silo.Services.AddSingleton(new PromptGrainOptions { ResendAfter = ResendPeriod });
        }
        silo.AddSelfJudgeGrains(options.ModelHost?.Name);
        foreach (var grader in options.Graders)
            silo.AddGrader(grader);
        if (options.IsSupervised)
            silo.Services.AddSingleton<IAddedGraders, LocalGraders>();
        silo.AddMonitoring();
        silo.AddDashboard();
        if (Collector.IsNamed)
            silo.AddActivityPropagation();
        // Beside a model host that keeps every core busy, a turn of a second is nothing to warn of.
        silo.Configure<SchedulingOptions>(o => o.TurnWarningLengthThreshold = TimeSpan.FromSeconds(10));
        CredentialsGate.Configure(silo, options.Credentials!, options.ClusterId);
        if (options.Roots is { } roots)
            silo.AddIncomingGrainCallFilter(new RootsFilter(roots)).Services.AddSingleton(roots);
        silo.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (options.ClusterId, options.ClusterId));
        silo.Configure<EndpointOptions>(o =>
        {
            o.AdvertisedIPAddress = options.Advertise!;
            o.SiloPort = options.SiloPort;
            o.GatewayPort = options.GatewayPort;
            o.SiloListeningEndpoint = new IPEndPoint(options.Listen, options.SiloPort);
            o.GatewayListeningEndpoint = new IPEndPoint(options.Listen, options.GatewayPort);
        });
        if (options.Store is { } store)
        {
            silo.Configure<ClusterMembershipOptions>(Attend);
            store.Configure(silo);
            return;
        }
        silo.UseDevelopmentClustering(options.Primary ?? new IPEndPoint(options.Advertise!, options.SiloPort));
        if (options.Storage is { } storage)
        {
            // Now, so that a file which cannot be used is an error of its own, and not one of a host half started.
            var connection = SqliteStorage.Prepare(storage);
            silo.AddAdoNetGrainStorageAsDefault(o =>
                (o.Invariant, o.ConnectionString, o.DeleteStateOnClear) = (SqliteStorage.Invariant, connection, true));
            silo.Services.AddSingleton(s => new SqliteRecords(connection, new(storage), s.GetService<StoreWatch>()));
        }
        else
            silo.AddMemoryGrainStorageAsDefault();
    }

    // By Orleans' own settings a silo that hangs is missed after a minute, and a cluster that was killed whole starts again only when
    // its members have been silent for longer than that.
    private static void Attend(ClusterMembershipOptions membership)
    {
        membership.ProbeTimeout = TimeSpan.FromSeconds(1);
        membership.MaxProbeTimeout = TimeSpan.FromSeconds(2);
        membership.NumMissedProbesLimit = 3;
        membership.TableRefreshTimeout = TimeSpan.FromSeconds(10);
        membership.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(5);
        membership.DefunctSiloExpiration = TimeSpan.FromHours(1);
        membership.DefunctSiloCleanupPeriod = TimeSpan.FromHours(1);
    }

    internal sealed class OwnersLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
