using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests.Stores;

/// <summary>Every kind of job is under way while a store gets into trouble, and must end as if it had not.</summary>
public sealed class StoreTroubleTests(UninterruptedRun uninterrupted) : IAsyncDisposable
{
    private const int Prompts = 600;

    private readonly TemporaryFolder _folder = new();
    private TroubledStore _store = null!;
    private Silo? _silo;
    private string _earlier = "", _batch = "";

    private string Run => _folder["run"];

    public static IEnumerable<TheoryDataRow<string, string>> Table() =>
        from product in new[] { "Redis", "PostgreSQL", "SQLite" }
        from trouble in new[] { "away", "full", "read-only", "forgetful" }
        select new TheoryDataRow<string, string>(product, trouble).WithTrait("Store", $"{product} {trouble}");

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper!.Write(_silo?.Process.Output ?? "");
        await (_silo?.DisposeAsync() ?? default);
        await _store.DisposeAsync();
        _folder.Dispose();
    }

    [SlowFact]
    public Task Jobs_outlast_a_full_Redis() => Jobs_outlast_a_store_that_is("Redis", "full");

    [SlowTheory, MemberData(nameof(Table)), Trait("Tier", "Release")]
    public async Task Jobs_outlast_a_store_that_is(string product, string trouble)
    {
        _store = TroubledStore.Of(product, _folder);
        await _store.Start();
        _silo = await Silo.Announced(StartSilo());
        _folder.Write("prompts.txt", Enumerable.Range(0, Prompts).Select(i => $"dog {i}"));
        _earlier = await Submit();
        var expected = await Results(_earlier);
        var lessons = _folder.Write("lessons.txt", Enumerable.Repeat("what is hot ?", 80));
        string[] learn = ["submit", lessons, "--model", await uninterrupted.Folder, "--learn"];
        Assert.Equal(0, (await _folder.Client([.. learn, "undisturbed"])).ExitCode);
        await Task.WhenAll(Succeed(SmallRun.Train(Run, "--detach")), Succeed([.. learn, "learning", "--detach"]));
        _batch = await Submit();
        await Until(async () => await Done() > 0);

        await (trouble switch
        {
            "away" => WaitOut(_store.SetAway, product, trouble),
            "full" => WaitOut(_store.SetFull, product, trouble, () => FetchAndDelete(_earlier, expected)),
            "read-only" when product == "SQLite" => StopAndStartAgain(),
            "read-only" => WaitOut(_store.SetReadOnly, product, trouble),
            _ => LoseWrites(),
        });

        await Succeed("watch", Run);
        await SmallRun.AssertSame(await uninterrupted.Folder, Run);
        Assert.Equal(await Learned("undisturbed"), await Learned("learning"));
        await FetchAndDelete(_batch, expected);
        Assert.Contains("learning-", await _store.Keys());
        await Succeed("runs", "delete", Run, "learning");
        Assert.DoesNotMatch("(run|learning)-[0-9a-f]{16}", await _store.Keys());
    }

    private static async Task Until(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        while (!await condition())
            await Task.Delay(200, limit.Token);
    }

    private async Task WaitOut(Func<bool, Task> set, string product, string trouble, Func<Task>? meanwhile = null)
    {
        await set(true);
        await Until(async () => (string?)(await _silo!.Health())["store"] == trouble);
        Assert.Matches($"silo_store_{(trouble == "away" ? "away" : "refusing")}{{.*}} 1", await _silo!.Metrics());
        Assert.Matches($"The store needs attention:.* {product} ", await _silo.Get("/cluster"));
        // Longer than the clients of the stores wait by themselves.
        await Task.Delay(TimeSpan.FromSeconds(12));
        Assert.StartsWith($"waiting for the cluster's {product}", (string?)(await Status(_batch))["message"]);
        Assert.DoesNotContain("Error from storage provider", _silo.Process.Output);
        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        await set(false);
        await Until(async () => (string?)(await _silo.Health())["store"] == "answers");
    }

    private async Task StopAndStartAgain()
    {
        var gateway = _silo!.Gateway.Split(':')[1];
        await _silo.Kill();
        await _store.SetReadOnly(true);
        await using var refused = StartSilo();
        Assert.Matches("grains.db cannot be used: .*readonly", (await refused.End()).Errors);
        await _store.SetReadOnly(false);
        _silo = await Silo.Announced(StartSilo("--gateway-port", gateway));
    }

    // Once under the running jobs, and once more when the batch is completed.
    private async Task LoseWrites()
    {
        await _store.TakeSnapshot();
        var later = Math.Min(await Done() + 50, Prompts);
        await Until(async () => await Done() >= later);
        await _store.RestoreSnapshot();
        await Results(_batch);
        await _store.RestoreSnapshot();
        await Until(async () => (string?)(await _silo!.Health())["store"] == "answers");
    }

    private async Task FetchAndDelete(string batch, string expected)
    {
        Assert.Equal(expected, await Results(batch));
        var keys = $"{batch}|{(await Status(batch))["input"]!["id"]}";
        Assert.Matches(keys, await _store.Keys());
        await Succeed("jobs", "delete", batch);
        Assert.DoesNotMatch(keys, await _store.Keys());
    }

    // The answers of a learning batch, and its weights.
    private async Task<string[]> Learned(string run)
    {
        var rows = (await Results(run)).Split('\n').Select(line => JsonNode.Parse(line)!);
        var weights = await File.ReadAllBytesAsync(_folder[$"{run}/adapter/adapter_model.safetensors"]);
        return [.. rows.Select(row => $"{row["policy_version"]} {row["answer"]}"), Convert.ToBase64String(weights)];
    }

    // Slow, so that the jobs are not over before the trouble begins.
    private ConsoleProcess StartSilo(params string[] more) =>
        ConsoleProcess.Start(Programs.Silo, _folder.Path, [.. _store.SiloOptions, "--simulated-speed", "400", .. more]);

    private Task<string> Submit() => Succeed("submit", "prompts.txt", "--model", TestData.Path("llama"), "--template",
        "plain", "--samples", "1", "--max-new-tokens", "4", "--detach");

    private Task<string> Results(string batch) => Succeed("results", batch, "--wait", "--out", "-");

    private async Task<JsonNode> Status(string batch) => JsonNode.Parse(await _silo!.Get($"/api/batches/{batch}"))!;

    private async Task<int> Done() => (int)(await Status(_batch))["done"]!;

    private async Task<string> Succeed(params string[] arguments)
    {
        var ended = await _store.Client([.. arguments, "--cluster", _store.Address(_silo!)]);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output.TrimEnd();
    }
}
