using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Serialization;
using Orleans.Storage;
using SelfJudge.Grains.Training;
using SelfJudge.Hosting.Clustering;
using SelfJudge.SystemTests.Processes;

namespace SelfJudge.Hosting.Tests;

public sealed class PostgresTablesTests : IDisposable
{
    private static readonly GrainId Grain = GrainId.Create("run", "7");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task Of_two_writers_the_later_is_refused_and_a_grain_lives_in_one_place()
    {
        await using var postgres = await Postgres.Start(_folder);
        var server = postgres.Address.Split(':');
        await using var source = new PostgresStore(new DnsEndPoint(server[0], int.Parse(server[1]))).Open();
        // Several at once, as silos start.
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PostgresSchema.Prepare(source, CancellationToken.None)));
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        PostgresTables Of(string cluster) =>
            new(source, cluster, new OrleansGrainStorageSerializer(services.GetRequiredService<Serializer>()));
        await AssertStates(Of("ours"), Of("theirs"));
        await AssertDirectory(Of("ours"), Of("theirs"));
        await AssertMembers(new PostgresMembership(source, Options.Create(new ClusterOptions { ClusterId = "ours" })));
    }

    private static async Task AssertMembers(PostgresMembership table)
    {
        await table.InitializeMembershipTable(tryInitTableVersion: true);
        var then = DateTime.UnixEpoch;
        var silo = new MembershipEntry
        {
            SiloAddress = At(1).SiloAddress!,
            SiloName = "one",
            HostName = "here",
            StartTime = then,
            IAmAliveTime = then,
        };
        var first = (await table.ReadAll()).Version.Next();
        Assert.False(await table.UpdateRow(silo, "", first));
        Assert.True(await table.InsertRow(silo, first));
        var second = (await table.ReadAll()).Version.Next();
        Assert.False(await table.InsertRow(silo, second));
        silo.Status = SiloStatus.Dead;
        silo.SuspectTimes = [new(At(2).SiloAddress!, then), new(At(3).SiloAddress!, then.AddSeconds(1))];
        Assert.False(await table.UpdateRow(silo, "", first));
        Assert.True(await table.UpdateRow(silo, "", second));
        Assert.Equal(silo.ToFullString(), Assert.Single((await table.ReadRow(silo.SiloAddress)).Members).Item1.ToFullString());
        await table.CleanupDefunctSiloEntries(then.AddDays(1));
        Assert.Empty((await table.ReadAll()).Members);
    }

    private static async Task AssertStates(PostgresTables storage, PostgresTables others)
    {
        await GrainStates.AssertKept(storage);
        var theirs = new GrainState<TrainerState>();
        await others.ReadStateAsync("run", Grain, theirs);
        Assert.Equal((0L, false), (theirs.State!.Epoch, theirs.RecordExists));
    }

    internal static async Task AssertDirectory(IGrainDirectory directory, IGrainDirectory others)
    {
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
        Assert.Null(await others.Lookup(Grain));
        await others.UnregisterSilos([third.SiloAddress!]);
        await directory.UnregisterSilos([first.SiloAddress!]);
        Assert.Equal(third, await directory.Lookup(Grain));
        await directory.UnregisterSilos([first.SiloAddress!, third.SiloAddress!]);
        Assert.Null(await directory.Lookup(Grain));
        await directory.Register(second);
        await directory.Unregister(second);
        Assert.Null(await directory.Lookup(Grain));
    }

    internal static GrainAddress At(int port) => new()
    {
        GrainId = Grain,
        SiloAddress = SiloAddress.New(IPAddress.Loopback, port, 1),
        ActivationId = ActivationId.NewId(),
        MembershipVersion = new MembershipVersion(10 * port),
    };
}
