using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Serialization;
using Orleans.Storage;
using Orleans.TestingHost;
using SelfJudge.Hosting.Clustering;
using SelfJudge.SystemTests.Processes;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Tests;

public sealed class RedisTablesTests
{
    [Fact(Explicit = true)]
    public async Task They_read_what_Orleans_providers_wrote_and_a_full_Redis_refuses_only_records()
    {
        using var folder = new TemporaryFolder();
        await using var redis = await Redis.Start(folder);
        var connection = ConfigurationOptions.Parse(redis.Address);
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = new OrleansGrainStorageSerializer(services.GetRequiredService<Serializer>());
        RedisTables Of(string id) => new(connection, new ClusterOptions { ClusterId = id, ServiceId = id }, serializer, null);
        using RedisTables ours = Of("ours"), theirs = Of("theirs");
        var builder = new InProcessTestClusterBuilder(1) { Options = { ClusterId = "ours", ServiceId = "ours" } };
        builder.ConfigureSilo((_, silo) => silo.AddRedisGrainDirectory("reference", o => o.ConfigurationOptions = connection)
            .AddRedisGrainStorage("reference", o => (o.ConfigurationOptions, o.GrainStorageSerializer) = (connection, serializer)));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var reference = cluster.Silos[0].ServiceProvider;

        var address = PostgresTablesTests.At(1);
        await reference.GetRequiredKeyedService<IGrainDirectory>("reference").Register(address);
        Assert.Equal(address, await ours.Lookup(address.GrainId));
        await ours.Unregister(address);
        var id = GrainId.Create(RecordStore.Kind, "größe/7");
        GrainState<StoredLines> written = new(new() { Lines = ["old"] }), read = new();
        await reference.GetRequiredKeyedService<IGrainStorage>("reference").WriteStateAsync(RecordStore.Kind, id, written);
        await ours.ReadStateAsync(RecordStore.Kind, id, read);
        Assert.Equal(("old", written.ETag), (read.State!.Lines[0], read.ETag));

        await redis.Send("config", "set", "maxmemory", "1");
        await GrainStates.AssertKept(ours);
        await PostgresTablesTests.AssertDirectory(ours, theirs);
        var refusal = await Assert.ThrowsAsync<StoreException>(() => ours.WriteStateAsync(RecordStore.Kind, id, read));
        Assert.StartsWith("the cluster's Redis is full", refusal.Message);
    }
}
