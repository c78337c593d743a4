using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>What consoles ask of a cluster and is no run goes on too when a model host dies.</summary>
public sealed class HostLossTests : IDisposable
{
    private const int Prompts = 400;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task Answers_and_judgments_are_the_same_though_a_model_host_dies_under_each()
    {
        var prompts = _folder.Write("prompts.jsonl",
            Enumerable.Range(0, Prompts).Select(i => $$"""{"prompt": "where does dog {{i}} live ?"}"""));
        string[] submit = ["submit", prompts, "--model", TestData.Path("llama"), "--template", "plain", "--samples", "4",
            "--max-new-tokens", "16", "--out"];
        string[] compare = ["compare", _folder["undisturbed.jsonl"], _folder["others.jsonl"], "--judge", TestData.Path("llama"),
            "--judge-template", "hh-helpful", "--out"];
        await Succeeds(_folder.Client([.. submit, _folder["undisturbed.jsonl"]]));
        await Succeeds(_folder.Client([.. submit, _folder["others.jsonl"], "--seed", "2"]));
        await Succeeds(_folder.Client([.. compare, _folder["judged.jsonl"]]));

        await using var redis = await Redis.Start(_folder);
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        await using var first = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "host-1"]);
        await using (var second = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "host-2"]))
            await AssertGoesOnWithout(second, redis, submit, "undisturbed.jsonl");
        await using var third = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "host-3"]);
        await AssertGoesOnWithout(first, redis, compare, "judged.jsonl");
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task One_answer_verdict_or_file_of_scores_is_the_same_though_the_model_host_dies_that_is_asked()
    {
        string[] model = ["--model", TestData.Path("llama"), "--template", "plain"];
        var rows = _folder.Write("rows.jsonl", Enumerable.Range(0, 20 * Prompts).Select(i =>
            $$"""{"prompt": "where does dog {{i}} live ?", "chosen": "in the house", "rejected": "in the sea , says cat {{i}}"}"""));
        string[] score = ["score", "--data", rows, .. model, "--out"];
        string[] generate = ["generate", "--prompt", "where does the dog live ?", "--max-new-tokens", "80", .. model];
        string[] chat = ["chat", "--max-new-tokens", "80", .. model];
        string[] judge = ["judge", "--prompt", "where does the dog live ?", "--a", "in the house", "--b", "in the sea", "--judge-template",
            "hh-helpful", .. model];
        await Succeeds(_folder.Client([.. score, _folder["undisturbed.jsonl"]]));

        await using var redis = await Redis.Start(_folder);
        string[] there = ["--cluster", $"redis://{redis.Address}/ours"];
        await using var coordinating = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        // The first of them by name is asked, and says its answers slowly.
        Task<Silo> Host(int i) => Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", $"host-{i}", "--simulated-speed", "20"]);
        await using var first = await Host(1);
        await using var second = await Host(2);
        await using (var scoring = _folder.StartClient([.. score, _folder["scores.jsonl"], .. there]))
        {
            await scoring.Until(() => Directory.GetFiles(_folder.Path, "scores.jsonl.writing-*").Any(f => new FileInfo(f).Length > 0),
                "a score");
            await first.Kill();
            await Succeeds(scoring.End());
            Assert.Equal(File.ReadAllLines(_folder["undisturbed.jsonl"]), File.ReadAllLines(_folder["scores.jsonl"]));
        }
        await using var third = await Host(3);
        await AssertSaysTheSameWithout(second, generate, there);
        await using var fourth = await Host(4);
        await AssertSaysTheSameWithout(third, chat, there);

        await using var fifth = await Host(5);
        var expected = await _folder.Client(judge);
        // A warm console asks before the cluster has noticed.
        fourth.Process.Freeze();
        var judged = await _folder.Client([.. judge, .. there]);
        Assert.True(judged.ExitCode == 0, judged.ToString());
        Assert.Equal(expected.Output, judged.Output);
    }

    private async Task AssertSaysTheSameWithout(Silo host, string[] command, string[] there)
    {
        await using var undisturbed = Ask(command);
        var expected = await undisturbed.End();
        await using var client = Ask([.. command, .. there]);
        for (; await host.SampledTokens() == 0; await Task.Delay(50))
            Assert.False(client.HasEnded, client.Output + client.Errors);
        await host.Kill();
        Assert.False(client.HasEnded, "the answer was whole before the host died");
        var ended = await client.End();
        Assert.Equal((0, expected.Output, ""), (ended.ExitCode, ended.Output, ended.Errors));

        ConsoleProcess Ask(string[] command)
        {
            var asking = _folder.StartClient(command);
            if (command[0] == "chat")
            {
                asking.Type("where does the dog live ?");
                asking.Type("");
            }
            return asking;
        }
    }

    private async Task AssertGoesOnWithout(Silo host, Redis redis, string[] command, string expected)
    {
        var output = _folder[$"without {host.ModelHost}.jsonl"];
        await using var client = _folder.StartClient([.. command, output, "--cluster", $"redis://{redis.Address}/ours"]);
        await client.Until(() => File.Exists(output) && File.ReadLines(output).Any(), "a result");
        await host.Kill();
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.Equal(File.ReadAllLines(_folder[expected]), File.ReadAllLines(output));
    }

    private static async Task Succeeds(Task<Ended> command)
    {
        var ended = await command;
        Assert.True(ended.ExitCode == 0, ended.ToString());
    }
}
