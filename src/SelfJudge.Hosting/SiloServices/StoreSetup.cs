using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SelfJudge.Grains.Runs;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>Checks and watches the store of a silo whose jobs outlive it.</summary>
internal sealed partial class StoreSetup(ServerOptions options, TimeProvider time, ILogger<StoreSetup> logger)
    : IDisposable
{
    private StorageClaim? _claim;

    public static void AddTo(IServiceCollection services, ServerOptions options)
    {
        services.AddSingleton(s => ActivatorUtilities.CreateInstance<StoreSetup>(s, options));
        services.AddSingleton<IStoreProbe>(_ =>
            options.Store is { } store ? new StoreProbe(store) : new SqliteFile(options.Storage!));
        services.AddSingleton<StoreWatch>().AddHostedService(s => s.GetRequiredService<StoreWatch>());
        services.AddSingleton(s =>
            RunOptions(options.Store, s.GetRequiredService<StoreWatch>(), s.GetService<IStoreProbe>() as SqliteFile));
    }

    /// <exception cref="IOException">This silo cannot use the store.</exception>
    public async Task BeforeJoining(CancellationToken cancellation)
    {
        if (options.Store is { } store)
        {
            await store.Try(cancellation);
            foreach (var risk in await store.Prepare(cancellation))
                LogRisk(store.Product, store.Address, risk);
            return;
        }
        using var file = new SqliteFile(options.Storage!);
        var own = new IPEndPoint(options.Advertise!, options.SiloPort);
        var first = options.Primary ?? own;
        _claim = new StorageClaim(file.Address, time);
        await _claim.Take(first, first.Equals(own), cancellation);
        foreach (var risk in file.Risks)
            LogRisk(file.Product, file.Address, risk);
    }

    public void AfterJoining()
    {
        if (options.Primary is { } first && _claim is not null && _claim.Holder != $"{first}")
            LogRisk(SqliteFile.Name, options.Storage!, "is not the first silo's, so jobs can get lost: share one --storage");
    }

    public void Dispose() => _claim?.Dispose();

    private static RunGrainOptions RunOptions(ClusterStore? store, StoreWatch watch, SqliteFile? file) => new()
    {
        GoesOnByItself = true,
        Store = store?.Product ?? SqliteFile.Name,
        IsStoreAway = () => watch.Trouble is not null,
        StoreWait = () => watch.Awaited,
        MakeRoom = () => file?.MakeRoom(watch),
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "the {Store} at {Address} {Risk}")]
    private partial void LogRisk(string store, string address, string risk);
}
