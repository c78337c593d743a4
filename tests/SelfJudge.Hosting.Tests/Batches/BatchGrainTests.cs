using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

public sealed class BatchGrainTests : IDisposable
{
    private const int Prompts = 20;

    private readonly TemporaryFolder _folder = new();
    private readonly string _id = JobIds.OfNewBatch();

    public BatchGrainTests()
    {
        Directory.CreateDirectory(Model);
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, Path.Combine(Model, Path.GetFileName(file)));
    }

    private string Model => _folder.In("model");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_batch_waits_for_a_model_host_goes_on_in_the_next_silo_and_answers_nothing_twice()
    {
        await using (var first = await Start(hasHost: false))
        {
            await Submit(first.Grains);
            await Until(first.Grains, batch => batch.Message == "waiting for a model host");
            // As if a silo had died after it stored one result.
            var records = first.Services.GetRequiredService<RecordStore>();
            await records.Add(_id, 7, new StoredLines { Lines = ["earlier"] });
            Assert.Equal(["earlier"], (await records.Add(_id, 7, new StoredLines { Lines = ["later"] })).Lines);
        }
        await using var second = await Start(hasHost: true);
        // Nobody asks for the batch: the silo looks after it.
        var store = second.Services.GetRequiredService<RecordStore>();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (await store.Read(_id, Prompts - 1) is null)
            await Task.Delay(50, limit.Token);
        var done = await Until(second.Grains, batch => batch.State == RunState.Completed);
        var lines = await second.Grains.ResultsOf(done).Select(result => result.Lines[0]).ToListAsync();
        Assert.Equal("earlier", lines[7]);
        var results = lines.Where((_, i) => i != 7).Select(PromptResult.FromJson).ToList();
        Assert.Equal(Enumerable.Range(0, Prompts).Where(i => i != 7), results.Select(result => result.Index));
        var host = second.Services.GetRequiredService<IModelHost>();
        while (host.Status.Work is not null) // a sample can end before its slice is counted
            await Task.Delay(10, limit.Token);
        Assert.Equal(results.Sum(result => result.Completions.Sum(sample => sample.Tokens)), host.Status.Totals.SampledTokens);

        await second.Grains.GetGrain<IBatchGrain>(_id).Delete();
        Assert.Empty(await second.Grains.AllBatches());
        Assert.Null(await store.Read(_id, 0));
        Assert.Null(await store.Read(done.Input.Id, 0));
    }

    [SlowFact]
    public async Task A_batch_fails_rather_than_go_on_with_another_model_and_may_name_none_outside_the_roots()
    {
        await using var silo = await Start(hasHost: false, new CallersRoots(_folder.In("runs"), Model));
        await Assert.ThrowsAsync<ForbiddenException>(() => Submit(silo.Grains, TestData.Path("llama")));
        await Submit(silo.Grains);
        File.AppendAllText(Path.Combine(Model, "config.json"), " ");
        var failed = await Until(silo.Grains, batch => batch.State == RunState.Failed);
        Assert.StartsWith($"{Model} has changed since the batch was submitted", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_record_is_written_once_and_those_of_an_earlier_version_are_kept()
    {
        await using (var earlier = await Start(hasHost: false))
            await earlier.Services.GetRequiredKeyedService<Orleans.Storage.IGrainStorage>("Default").WriteStateAsync("record",
                GrainId.Create("record", "b/0"), new GrainState<StoredLines>(new() { Lines = ["old"] }));
        await using var silo = await Start(hasHost: false);
        var records = silo.Services.GetRequiredService<RecordStore>();
        var written = await Task.WhenAll(Enumerable.Range(0, 50).Select(i => records.Add("b", 1, new() { Lines = [$"{i}"] })));
        Assert.All(written, record => Assert.Equal(["0"], record.Lines));
        Assert.Equal(["old"], (await records.Read("b", 0))!.Lines);
        await records.RemoveAll("b", 2);
        Assert.Null(await records.Read("b", 0) ?? await records.Read("b", 1));
    }

    [Fact]
    public async Task A_lost_answer_is_made_again_and_lost_prompts_are_named()
    {
        await using var silo = await Start(hasHost: true);
        var (grains, table) = (silo.Grains, silo.Services.GetRequiredService<SqliteRecords>());
        await Submit(grains);
        var expected = await Read();
        await table.Remove(_id, 7, 7);
        Assert.Contains("the first at index 7", (await Assert.ThrowsAsync<StoreException>(Read)).Message);
        Assert.Equal(expected, await Read());

        await table.Remove((await grains.Ended(_id)).Input.Id, 0, 0);
        await table.Remove(_id, 12, Prompts);
        await table.Remove($"{_id}/seal", 0, 0);
        var failed = await grains.Ended(_id);
        Assert.Equal(RunState.Failed, failed.State);
        Assert.EndsWith("submit its prompts 13 to 20 as a new batch", failed.Message);
        Assert.Equal(expected[..12], await Read());

        async Task<string[]> Read() =>
            await grains.ResultsOf(await grains.Ended(_id)).Select(result => result.Lines[0]).ToArrayAsync();
    }

    [Fact]
    public async Task Work_that_is_cancelled_is_repeated_unless_its_caller_has_cancelled_it()
    {
        await using var silo = await Start(hasHost: true);
        using var hosts = new HostPool(silo.Grains, [], []);
        await hosts.Open();
        var cancelled = new CancellationToken(canceled: true);
        var attempts = 0;

        Assert.Equal(2, await hosts.Run(0, CancelledAtFirst, CancellationToken.None));
        attempts = 0;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hosts.Run(0, CancelledAtFirst, cancelled));
        Assert.Equal(1, attempts);

        Task<int> CancelledAtFirst(string host) =>
            ++attempts == 1 ? Task.FromCanceled<int>(cancelled) : Task.FromResult(attempts);
    }

    [Fact]
    public async Task A_second_cluster_is_kept_off_the_storage()
    {
        await using var first = await Start(hasHost: false);
        var lone = new ServerOptions { Storage = first.Options.Storage, ModelHost = null, LogToConsole = false };
        foreach (var options in new[] { lone, lone with { Primary = new(lone.Listen, SystemTests.Processes.FreePort.Next()) } })
        {
            await using var second = SelfJudgeServer.Build(options);
            var refusal = await Assert.ThrowsAsync<RefusedException>(() => second.StartAsync());
            Assert.Contains($"--primary 127.0.0.1:{first.Options.SiloPort}", refusal.Message);
        }
    }

    private async Task<SelfJudgeServer> Start(bool hasHost, CallersRoots? roots = null)
    {
        var server = SelfJudgeServer.Build(new ServerOptions
        {
            Storage = _folder.In("grains.db"),
            ModelHost = hasHost ? new ModelHostOptions { Workers = 1 } : null,
            Roots = roots,
            LogToConsole = false,
        });
        await server.StartAsync();
        return server;
    }

    private async Task Submit(IGrainFactory grains, string? folder = null)
    {
        var model = NamedModel.Resolve(folder ?? Model, "plain", null) with { Sampling = new SamplingOptions(1, MaxNewTokens: 3) };
        var lines = Enumerable.Range(0, Prompts).Select(i => new BatchPrompt([new PromptTurn(Role.User, $"dog {i}")], null).ToJson());
        var input = await grains.Upload("prompts", "", DateTimeOffset.UtcNow, lines.ToAsyncEnumerable(), default);
        var plan = BatchPlan.Of(new BatchModel("llama", model, 2));
        await grains.GetGrain<IBatchGrain>(_id).Start(new BatchRequest(input, "", plan.ToJson()));
    }

    private async Task<BatchStatus> Until(IGrainFactory grains, Func<BatchStatus, bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        BatchStatus batch;
        while (!condition(batch = (await grains.FindBatch(_id))!))
        {
            Assert.True(batch.IsActive, $"{batch}");
            await Task.Delay(50, limit.Token);
        }
        return batch;
    }
}
