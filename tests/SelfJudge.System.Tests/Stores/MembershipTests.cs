using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests.Stores;

/// <summary>Silos that get in each other's way, or that their cluster has lost.</summary>
public sealed class MembershipTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowTheory, Trait("Tier", "Release")]
    [InlineData("Redis")]
    [InlineData("PostgreSQL")]
    public async Task A_shared_name_is_reported_and_a_silo_that_was_declared_dead_says_so(string product)
    {
        await using var store = TroubledStore.Of(product, _folder);
        await store.Start();
        await using var first = await Silo.Start(_folder, store.SiloOptions);
        await using var second = await Silo.Start(_folder, store.SiloOptions);
        await second.Process.Until(() => second.Process.Output.Contains("--model-host", StringComparison.Ordinal), "a warning");
        var status = await store.Client("cluster", "status", "--cluster", store.Address(first));
        Assert.Matches($"(?s){first.Address} +host-0 +unused.*share the name host-0", status.Output);
        Assert.Contains("share the name host-0", await second.Get("/cluster"));

        first.Process.Freeze();
        using var limit = new CancellationTokenSource(ConsoleProcess.Limit);
        while ((await second.Get("/api/cluster")).Contains($"\"address\":\"{first.Address}\"", StringComparison.Ordinal))
            await Task.Delay(500, limit.Token);
        first.Process.Thaw();
        var ended = await first.Process.End();
        Assert.Equal(1, ended.ExitCode);
        Assert.Matches("^the cluster has declared this silo dead.*\n$", ended.Errors);
        Assert.DoesNotContain("share the name", await second.Get("/cluster"));
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task A_silo_ends_when_its_store_comes_back_with_an_older_membership()
    {
        await using var store = new TroubledRedis(_folder);
        await store.Start();
        await using var first = await Silo.Start(_folder, [.. store.SiloOptions, "--no-model-host"]);
        await store.TakeSnapshot();
        await using var second = await Silo.Start(_folder, [.. store.SiloOptions, "--no-model-host"]);
        await second.AssertEndsWhenTerminated();
        await store.RestoreSnapshot();
        Assert.Contains("has lost later changes of the cluster", (await first.Process.End()).Errors);
    }
}
