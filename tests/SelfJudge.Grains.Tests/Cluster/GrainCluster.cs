using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Configuration;
using Orleans.Storage;
using Orleans.Streams;
using Orleans.TestingHost;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Training;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Judging;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Cluster;

/// <summary>An Orleans cluster in this process, each of its silos with a fake model host or none.</summary>
internal sealed class GrainCluster : IAsyncDisposable
{
    private static int _started;

    private readonly InProcessTestCluster _cluster;

    private GrainCluster(InProcessTestCluster cluster, GrainCalls calls, Recorder<TripletBatch> streamed, FakeModelHost host) =>
        (_cluster, Calls, Streamed, Host) = (cluster, calls, streamed, host);

    public GrainCalls Calls { get; }

    /// <summary>What the triplet streams carried.</summary>
    public Recorder<TripletBatch> Streamed { get; }

    /// <summary>The model host of the first silo that has one.</summary>
    public FakeModelHost Host { get; }
    public IGrainFactory Grains => _cluster.Client;
    public InProcessTestCluster Silos => _cluster;

    /// <summary>Where grains keep their state.</summary>
    public IGrainStorage Storage => _cluster.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default");

    /// <summary>A silo for each host; null makes one without.</summary>
    public static async Task<GrainCluster> Start(IReadOnlyList<FakeModelHost?> hosts, PromptGrainOptions? prompts = null,
        TrainerGrainOptions? trainer = null, RunGrainOptions? runs = null,
        SiloWatch? watch = null, TimeProvider? time = null, LongCallOptions? patience = null, JudgeKind? judge = null,
        Action<ISiloBuilder>? configure = null)
    {
        var (calls, streamed) = (new GrainCalls(), new Recorder<TripletBatch>());
        var builder = new InProcessTestClusterBuilder((short)hosts.Count);
        // Checking that every call can be serialized takes a third of a start, and has the same result each time.
        var isFirst = Interlocked.Increment(ref _started) == 1;
        builder.ConfigureHost(host =>
            host.Services.Configure<TypeManifestOptions>(types => types.EnableConfigurationAnalysis = isFirst));
        var silos = 0;
        builder.ConfigureSilo((_, silo) =>
        {
            var host = hosts[Interlocked.Increment(ref silos) - 1];
            if (host is not null)
                silo.Services.AddSingleton<IModelHost>(host);
            silo.Services.AddSingleton(prompts ?? new PromptGrainOptions { ResendAfter = TimeSpan.FromMinutes(5) });
            silo.Services.AddSingleton(trainer ?? new TrainerGrainOptions { CallLength = TimeSpan.Zero });
            silo.Services.AddSingleton(runs ?? new RunGrainOptions());
            silo.Services.AddSingleton(patience ?? new LongCallOptions());
            if (watch is not null)
                silo.Services.AddSingleton(watch);
            if (time is not null)
                silo.Services.AddSingleton(time);
            silo.AddSelfJudgeGrains(host?.Name);
            if (judge is not null)
                silo.AddJudge(judge);
            configure?.Invoke(silo);
            silo.AddMemoryGrainStorageAsDefault();
            silo.Services.AddSingleton(streamed);
            silo.AddIncomingGrainCallFilter(calls);
            silo.AddOutgoingGrainCallFilter(calls);
        });
        builder.ConfigureClient(client =>
        {
            client.Services.AddSelfJudgeExceptions();
            client.AddMemoryStreams(TripletStream.Provider, stream =>
            {
                stream.ConfigurePartitioning(1);
                stream.ConfigureStreamPubSub(StreamPubSubType.ImplicitOnly);
            });
        });
        var cluster = builder.Build();
        await cluster.DeployAsync();
        return new GrainCluster(cluster, calls, streamed, hosts.First(h => h is not null)!);
    }

    public static Task<GrainCluster> Start(PromptGrainOptions? prompts = null, TrainerGrainOptions? trainer = null) =>
        Start([new FakeModelHost()], prompts, trainer);

    /// <summary>Puts a batch onto the triplet stream, as prompt grains do.</summary>
    public Task Publish(TripletBatch batch) =>
        _cluster.Client.GetStreamProvider(TripletStream.Provider).GetStream<TripletBatch>(TripletStream.Of(batch.RunId)).OnNextAsync(batch);

    public async ValueTask DisposeAsync()
    {
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }
}
