using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Streams;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests;

/// <summary>A real silo with a real, small model. Alone: a meter that another test disposes takes the series of the same name
/// along.</summary>
[Collection(nameof(Alone))]
public sealed partial class SelfJudgeServerTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private SelfJudgeServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _server = SelfJudgeServer.Build(new ServerOptions
        {
            ModelHost = new ModelHostOptions { Name = "real", Workers = 1 },
            Storage = _folder.In("grains.db"),
            LogToConsole = false
        });
        await _server.StartAsync();
        _http.BaseAddress = new Uri($"http://127.0.0.1:{_server.Options.HttpPort}/");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_silo_tells_its_version_and_lists_runs_without_tokens()
    {
        Assert.Equal(("selfjudge", SelfJudgeCluster.Version), await ClusterIdQuery.Ask(
            new IPEndPoint(IPAddress.Loopback, _server.Options.GatewayPort), _server.Options.Credentials!, default));
        Assert.Equal("[]", await _http.GetStringAsync("api/runs"));
    }

    [Fact]
    public async Task Health_metrics_and_dashboard_answer()
    {
        using var response = await _http.GetAsync("health");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var health = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.Equal(("healthy", "real", 0), ((string?)health["status"], (string?)health["model_host"], (int)health["queue_length"]!));
        Assert.Null(health["busy_seconds"]);
        using var dashboard = await _http.GetAsync("dashboard");
        Assert.Equal(HttpStatusCode.OK, dashboard.StatusCode);
    }

    [Fact]
    public async Task A_reader_of_triplets_that_is_stopped_has_read_nothing()
    {
        using var queue = TripletQueue.Of(_server.Services, TripletStream.Provider);
        var reader = ((IQueueAdapter)queue).CreateReceiver(QueueId.GetQueueId("q", 0, 0));
        Assert.Empty(await reader.GetQueueMessagesAsync(10, new CancellationToken(canceled: true)));
    }

    [Fact]
    public async Task The_figures_of_a_step_are_on_metrics_by_run_and_stage()
    {
        var recipe = new Recipe
        {
            Data = new DataRecipe { WorldPairs = 20 },
            Model = new ModelRecipe
            {
                Init = new InitRecipe
                {
                    HiddenSize = 16,
                    IntermediateSize = 24,
                    Layers = 1,
                    Heads = 2,
                    KeyValueHeads = 2,
                    MaxPositions = 96
                }
            },
            Stages = [new StageRecipe { Name = "SFT", Method = StageMethod.Sft, Steps = 100_000, LearningRate = 1e-3, PolicyExamples = 2,
                CheckpointEvery = 100_000 }],
        };
        var trainer = _server.Grains.GetGrain<ITrainerGrain>("measured");
        await trainer.OpenStage(new StageAssignment(TestRuns.Request(recipe, _folder.In("run")), "SFT"));
        Assert.Empty(await Series("loss"));
        var outcome = await trainer.TrainOnData();
        await Until(async () => (await Series("loss")).Count > 0);
        var loss = Assert.Single(await Series("loss"));
        Assert.Contains("run=\"measured\"", loss);
        Assert.Contains("stage=\"SFT\"", loss);
        Assert.Equal(outcome.Metrics["loss"], double.Parse(loss.Split("} ")[1].Split(' ')[0]), 6);
        Assert.Single(await Series("policy_version"));
        Assert.Contains((await _http.GetStringAsync("metrics")).Split('\n'), l =>
            l.StartsWith("model_host_trained_tokens", StringComparison.Ordinal));
        await AssertMonitored();
        await trainer.Release();
        // The alert for a run that stands relies on this.
        await Until(async () => (await Series("step_time")).Count == 0);
    }

    [Fact]
    public async Task Stages_that_have_ended_leave_their_places_to_later_ones()
    {
        var instruments = _server.Services.GetRequiredService<RunInstruments>();
        var figures = new Dictionary<string, double> { ["step_time"] = 1 };
        instruments.Record("measured", "early", figures);
        foreach (var stages in Enumerable.Range(0, 450).Chunk(150))
        {
            Array.ForEach(stages, stage => instruments.Record("other", $"{stage}", figures));
            await Until(() => IsExported($"{stages[^1]}"));
            instruments.Forget("other");
        }
        instruments.Record("measured", "late", figures);
        await Until(() => IsExported("late"));
        Assert.Equal(2, (await Series("step_time")).Count);

        async Task<bool> IsExported(string stage)
        {
            var metrics = await _http.GetStringAsync("metrics");
            Assert.DoesNotContain("otel_metric_overflow", metrics);
            return metrics.Contains($"stage=\"{stage}\"", StringComparison.Ordinal);
        }
    }

    // The exporter repeats its last answer for a moment, by a clock of its own.
    private static async Task Until(Func<Task<bool>> isShown)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!await isShown())
            await Task.Delay(50, limit.Token);
    }

    // What the alerts and the dashboard of deploy/monitoring ask Prometheus for.
    private async Task AssertMonitored()
    {
        var metrics = await _http.GetStringAsync("metrics");
        var folder = Path.Combine(TestData.RepositoryRoot(), "deploy", "monitoring");
        var watched = Directory.EnumerateFiles(folder).SelectMany(f => Metric().Matches(File.ReadAllText(f)).Select(m => m.Value))
            .Distinct().ToList();
        Assert.True(watched.Count > 10, $"{watched.Count} metrics in {folder}");
        Assert.All(watched, name => Assert.Matches($"(?m)^{name}[{{ ]", metrics));
    }

    [GeneratedRegex(@"\b(?:(?:model_host|orleans|idle_ratio|policy|silo_memory|silo_store)_[a-z_]+|step_time|loss)\b")]
    private static partial Regex Metric();

    private async Task<List<string>> Series(string name) =>
        [.. (await _http.GetStringAsync("metrics")).Split('\n')
            .Where(l => l.StartsWith(name + "{", StringComparison.Ordinal) && l.Contains("run=\"measured\"", StringComparison.Ordinal))];
}
