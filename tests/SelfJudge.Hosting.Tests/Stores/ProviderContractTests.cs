using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using SelfJudge.Grains.Training;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Runs.Reviews;
using SelfJudge.Tests.Shared;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Tests.Stores;

/// <summary>One contract for each interface, which our providers and those of Orleans must both meet.</summary>
public sealed class ProviderContractTests : IAsyncDisposable
{
    private const string Ours = GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, OfOrleans = "Orleans";
    private static readonly GrainId Grain = GrainId.Create("run", "7");

    private readonly StoreOfSilo _store = new();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    // Redis and SQLite have Orleans' own storage.
    [SlowTheory, InlineData("redis"), InlineData("postgres"), InlineData("sqlite")]
    public async Task A_storage_refuses_the_later_of_two_writers_and_keeps_clusters_apart(string kind)
    {
        await _store.Start(kind);
        await GrainStates.AssertKept(StoreOfSilo.StorageOf(await _store.Silo()));
        // It begins with a first write, which would be refused if the clusters shared that state.
        await GrainStates.AssertKept(StoreOfSilo.StorageOf(await _store.Silo("theirs")));
    }

    [SlowTheory, InlineData("redis"), InlineData("postgres"), InlineData("sqlite")]
    public async Task A_review_keeps_the_first_of_two_edits_until_its_batch_is_removed(string kind)
    {
        await _store.Start(kind);
        var stored = new BatchReviewStore("batch", new RecordStore(await _store.Silo()));
        var book = new ReviewBook(stored);
        var row = JsonSerializer.Deserialize<ReviewRow>(
            """{"Key":"row","Input":"","Cells":[],"Answer":"","Others":[]}""");
        await book.Write(AsyncEnumerable.Repeat(row!, 1), false);

        var told = await Task.WhenAll(book.Save(0, new("row", 1, "a", "")), book.Save(0, new("row", 1, "b", "")));

        Assert.Equal(Assert.Single(told.Distinct()).Text, (await new ReviewBook(stored).Decisions())["row"]);
        await stored.Remove();
        Assert.Null(await book.FindContents());
        Assert.Null(await stored.Read("edits-0", 0));
    }

    [SlowTheory, InlineData("redis", Ours), InlineData("redis", OfOrleans), InlineData("postgres", Ours)]
    public async Task A_directory_keeps_a_grain_in_one_place(string kind, string provider)
    {
        await _store.Start(kind);
        var directory = await Directory(StoreOfSilo.Cluster, provider);
        GrainAddress first = At(1), second = At(2), third = At(3);
        Assert.Null(await directory.Lookup(Grain));
        Assert.Equal(first, await directory.Register(first));
        Assert.Equal(first, await directory.Register(second));
        Assert.Equal(first, await directory.Register(third, second));
        Assert.Equal(third, await directory.Register(third, first));
        Assert.Equal(30, (await directory.Register(second))!.MembershipVersion.Value);
        Assert.Equal(30, (await directory.Lookup(Grain))!.MembershipVersion.Value);
        await directory.Unregister(first);
        Assert.Equal(third, await directory.Lookup(Grain));
        await directory.Unregister(third);
        Assert.Null(await directory.Lookup(Grain));
    }

    [SlowTheory, InlineData("redis"), InlineData("postgres")]
    public async Task Our_directories_drop_a_dead_silos_grains_and_outlast_a_failure_to(string kind)
    {
        await _store.Start(kind);
        var (directory, others) = (await Directory(StoreOfSilo.Cluster, Ours), await Directory("theirs", Ours));
        var address = (await directory.Register(At(1)))!;
        Assert.Null(await others.Lookup(Grain));
        await others.UnregisterSilos([address.SiloAddress!]);
        await directory.UnregisterSilos([At(2).SiloAddress!]);

        await Change("-scan", "activations RENAME TO gone");
        await directory.UnregisterSilos([address.SiloAddress!]);
        await Change("+scan", "gone RENAME TO activations");
        Assert.Equal(address, await directory.Lookup(Grain));

        await directory.UnregisterSilos([At(2).SiloAddress!, address.SiloAddress!]);
        Assert.Null(await directory.Lookup(Grain));

        Task Change(string right, string table) => _store.Redis?.Send("acl", "setuser", "default", right)
            ?? _store.Postgres!.Send($"ALTER TABLE selfjudge.{table}");
    }

    [SlowFact]
    public async Task A_full_Redis_still_activates_grains_and_deletes_states()
    {
        await _store.Start("redis");
        var silo = await _store.Silo(more: AddOrleansDirectory);
        var storage = StoreOfSilo.StorageOf(silo);
        var state = new GrainState<TrainerState>(new());
        await storage.WriteStateAsync("run", Grain, state);
        await _store.Redis!.Send("config", "set", "maxmemory", "1");

        var address = At(1);
        await silo.GetRequiredKeyedService<IGrainDirectory>(Ours).Register(address);
        Assert.Equal(address, await silo.GetRequiredKeyedService<IGrainDirectory>(OfOrleans).Lookup(Grain));
        Assert.True((await Assert.ThrowsAsync<StoreException>(() => storage.WriteStateAsync("run", Grain, state)))
            .IsFull);
        await storage.ClearStateAsync("run", Grain, state);
        Assert.Empty(await _store.Redis.Send("keys", "ours/state/*"));
    }

    [SlowTheory, InlineData("redis"), InlineData("postgres")]
    public async Task Our_gateway_list_waits_for_the_first_silo_and_then_is_that_of_Orleans(string kind)
    {
        await _store.Start(kind);
        var ours = await Gateways(_store.Store!.Configure);
        Assert.Empty(await ours.GetGateways());

        await _store.Silo();
        var reference = await Gateways(client => _ = _store.Store is PostgresStore postgres
            ? client.UseAdoNetClustering(o =>
                (o.Invariant, o.DataSource) = ("Npgsql", new MembershipSource(postgres.Open(), makesTables: false)))
            : client.UseRedisClustering(_store.Redis!.Address));
        Assert.Equal(Assert.Single(await reference.GetGateways()), Assert.Single(await ours.GetGateways()));
    }

    // In Redis all is Orleans'. In PostgreSQL the queries are ours.
    [SlowTheory, InlineData("redis"), InlineData("postgres")]
    public async Task A_membership_takes_only_its_next_version_and_keeps_a_silo_that_was_just_voted_dead(string kind)
    {
        await _store.Start(kind);
        // Several at once, as silos start.
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _store.Store!.Prepare(CancellationToken.None)));
        var table = _store.Client(_store.Store!.Configure).GetRequiredService<IMembershipTable>();
        await table.InitializeMembershipTableAsync(tryInitTableVersion: true);
        var then = DateTime.UnixEpoch;
        var silo = new MembershipEntry { SiloAddress = At(1).SiloAddress!, SiloName = "one", HostName = "here" };
        silo.StartTime = silo.IAmAliveTime = then;
        var first = (await table.ReadAllAsync()).Version.Next();
        Assert.True(await table.InsertRowAsync(silo, first));
        var read = await table.ReadAllAsync();
        var tag = read.Members[0].Item2;
        Assert.False(await table.InsertRowAsync(silo, read.Version.Next()));

        silo.Status = SiloStatus.Dead;
        silo.SuspectTimes = [new(At(2).SiloAddress!, then), new(At(3).SiloAddress!, then.AddDays(2))];
        Assert.False(await table.UpdateRowAsync(silo, tag, first));
        Assert.True(await table.UpdateRowAsync(silo, tag, read.Version.Next()));
        await table.CleanupDefunctSiloEntriesAsync(then.AddDays(1));
        var kept = Assert.Single((await table.ReadRowAsync(silo.SiloAddress)).Members).Item1;
        Assert.Equal(silo.ToFullString(), kept.ToFullString());
        await table.CleanupDefunctSiloEntriesAsync(then.AddDays(3));
        Assert.Empty((await table.ReadAllAsync()).Members);
    }

    [SlowFact]
    public async Task PostgreSQL_forgets_every_old_silo_that_is_not_active()
    {
        await _store.Start("postgres");
        await _store.Store!.Prepare(CancellationToken.None);
        var table = _store.Client(_store.Store.Configure).GetRequiredService<IMembershipTable>();
        await table.InitializeMembershipTableAsync(tryInitTableVersion: true);
        foreach (var status in new[] { SiloStatus.Joining, SiloStatus.Active, SiloStatus.Stopping })
        {
            var silo = new MembershipEntry { SiloAddress = At((int)status).SiloAddress!, Status = status };
            silo.SiloName = silo.HostName = "one";
            silo.StartTime = silo.IAmAliveTime = DateTime.UnixEpoch;
            Assert.True(await table.InsertRowAsync(silo, (await table.ReadAllAsync()).Version.Next()));
        }

        await table.CleanupDefunctSiloEntriesAsync(DateTime.UnixEpoch.AddDays(1));

        Assert.Equal(SiloStatus.Active, Assert.Single((await table.ReadAllAsync()).Members).Item1.Status);
    }

    [SlowFact]
    public async Task PostgreSQL_takes_a_role_that_may_not_replace_an_earlier_cleanup()
    {
        await _store.Start("postgres");
        await _store.Store!.Prepare(CancellationToken.None);
        await _store.Postgres!.Send("CREATE ROLE guest LOGIN PASSWORD 'secret'",
            "GRANT USAGE ON SCHEMA selfjudge TO guest",
            "UPDATE selfjudge.OrleansQuery SET QueryText = '' WHERE QueryKey LIKE 'Cleanup%'");
        await using var guest =
            NpgsqlDataSource.Create($"Host={_store.Postgres.Address};Username=guest;Password=secret;Database=postgres");

        await MembershipQueries.Install(guest, CancellationToken.None);

        await _store.Postgres.Send("UPDATE selfjudge.OrleansQuery SET QueryText = ''");
        await Assert.ThrowsAsync<IOException>(() => MembershipQueries.Install(guest, CancellationToken.None));
    }

    [SlowFact]
    public async Task PostgreSQL_gives_its_gateways_after_a_failed_read_of_the_queries()
    {
        await _store.Start("postgres");
        await _store.Silo();
        var gateways = await Gateways(_store.Store!.Configure);
        await _store.Postgres!.Send("ALTER TABLE selfjudge.OrleansQuery RENAME QueryText TO Gone");
        await Assert.ThrowsAsync<PostgresException>(gateways.GetGateways);

        await _store.Postgres.Send("ALTER TABLE selfjudge.OrleansQuery RENAME Gone TO QueryText");

        Assert.Single(await gateways.GetGateways());
    }

    private static GrainAddress At(int port) => new()
    {
        GrainId = Grain,
        SiloAddress = SiloAddress.New(IPAddress.Loopback, port, 1),
        ActivationId = ActivationId.NewId(),
        MembershipVersion = new MembershipVersion(10 * port),
    };

    private void AddOrleansDirectory(ISiloBuilder silo) => silo.AddRedisGrainDirectory(OfOrleans,
        options => options.ConfigurationOptions = ConfigurationOptions.Parse(_store.Redis!.Address));

    private async Task<IGrainDirectory> Directory(string cluster, string provider) =>
        (await _store.Silo(cluster, provider == OfOrleans ? AddOrleansDirectory : null))
            .GetRequiredKeyedService<IGrainDirectory>(provider);

    private async Task<IGatewayListProvider> Gateways(Action<IClientBuilder> configure)
    {
        var list = _store.Client(configure).GetRequiredService<IGatewayListProvider>();
        await list.InitializeGatewayListProvider();
        return list;
    }
}
