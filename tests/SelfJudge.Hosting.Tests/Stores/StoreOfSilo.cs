using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Storage;
using SelfJudge.Hosting.Clustering;
using SelfJudge.SystemTests.Processes;

namespace SelfJudge.Hosting.Tests.Stores;

/// <summary>A real store, with a silo that has our providers for it.</summary>
internal sealed class StoreOfSilo : IAsyncDisposable
{
    public const string Cluster = "ours";

    private readonly List<IHost> _hosts = [];

    public TemporaryFolder Folder { get; } = new();

    public Redis? Redis { get; private set; }

    public Postgres? Postgres { get; private set; }

    /// <summary>Null for SQLite.</summary>
    public ClusterStore? Store { get; private set; }

    public static IGrainStorage StorageOf(IServiceProvider silo) =>
        silo.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);

    public async Task Start(string kind)
    {
        Redis = kind == "redis" ? await Redis.Start(Folder) : null;
        Postgres = kind == "postgres" ? await Postgres.Start(Folder) : null;
        if ((Redis?.Address ?? Postgres?.Address)?.Split(':') is [var host, var port])
            Store = ClusterStore.Kinds[kind](new DnsEndPoint(host, int.Parse(port)));
    }

    public async Task<IServiceProvider> Silo(string cluster = Cluster, Action<ISiloBuilder>? more = null)
    {
        var host = new HostBuilder().UseOrleans(silo =>
        {
            var port = FreePort.Next();
            silo.Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = cluster);
            silo.ConfigureEndpoints(IPAddress.Loopback, port, FreePort.Next());
            Store?.Configure(silo);
            if (Store is null)
                silo.UseDevelopmentClustering(new IPEndPoint(IPAddress.Loopback, port))
                    .AddAdoNetGrainStorageAsDefault(UseSqlite);
            silo.AddSelfJudgeGrains(null);
            more?.Invoke(silo);
        }).Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host.Services;
    }

    /// <summary>A client's services. It does not connect.</summary>
    public IServiceProvider Client(Action<IClientBuilder> configure)
    {
        var host = new HostBuilder().UseOrleansClient(client =>
            configure(client.Configure<ClusterOptions>(options => options.ClusterId = options.ServiceId = Cluster)));
        _hosts.Add(host.Build());
        return _hosts[^1].Services;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync(TimeSpan.FromSeconds(5)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            host.Dispose();
        }
        await (Redis?.DisposeAsync() ?? Postgres?.DisposeAsync() ?? default);
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        Folder.Dispose();
    }

    private void UseSqlite(AdoNetGrainStorageOptions options)
    {
        options.Invariant = SqliteStorage.Invariant;
        options.ConnectionString = SqliteStorage.Prepare(Folder["grains.db"]);
        options.DeleteStateOnClear = true;
    }
}
