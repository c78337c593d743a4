using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Replicas;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests;

/// <summary>How a silo that others can replace ends when it is told to.</summary>
[Collection(nameof(Alone))]
public sealed class SiloEndTests
{
    [SlowFact]
    public async Task It_does_not_wait_for_prompts_of_a_batch_that_never_come()
    {
        using var folder = new SystemTests.Processes.TemporaryFolder();
        await using var redis = await Redis.Start(folder);
        var address = redis.Address.Split(':');
        await using var server = SelfJudgeServer.Build(new ServerOptions
        {
            ModelHost = new ModelHostOptions { Name = "real", Workers = 1, CohortTimeout = TimeSpan.FromDays(1) },
            Store = new RedisStore(new DnsEndPoint(address[0], int.Parse(address[1]))),
            LogToConsole = false
        });
        await server.StartAsync();
        var replica = server.Grains.GetGrain<IPolicyReplicaGrain>("real");
        await server.Grains.GetGrain<IModelLoaderGrain>("real").Load(new ModelReference("model", null, new InitialModelSettings
        {
            HiddenSize = 16,
            IntermediateSize = 24,
            Layers = 1,
            Heads = 2,
            KeyValueHeads = 2,
            MaxPositions = 96,
            InitializerRange = 0.02f,
            Seed = 1,
            World = WorldName.Meadow,
        }, null, "world"), owner: null);
        var half = replica.Sample(new SampleRequest("model", [new Turn(Role.User, "name a fruit")], [1], new SamplingOptions(),
            new Cohort("batch", 2, 0)), CancellationToken.None);
        // A later request that waits for nobody overtakes it.
        await replica.Sample(new SampleRequest("model", [new Turn(Role.User, "name a fruit")], [1], new SamplingOptions(), null), default);
        Assert.False(half.IsCompleted);
        // The hurry is for its end alone.
        var limits = server.Services.GetRequiredService<IOptions<GrainCollectionOptions>>().Value;
        Assert.Equal(new GrainCollectionOptions().DeactivationTimeout, limits.DeactivationTimeout);
        var shutdown = server.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;

        // The host would wait a day for the other prompt.
        await server.DisposeAsync().AsTask().WaitAsync(ConsoleProcess.Limit);

        Assert.InRange(limits.DeactivationTimeout, TimeSpan.Zero, shutdown);
        Assert.InRange(shutdown, TimeSpan.Zero, SelfJudgeServer.LongestEnd);
    }
}
