using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Runs that continue others, and batches that teach their model.</summary>
public sealed partial class LearningBatchTests : IAsyncDisposable
{
    private const string Weights = "adapter/adapter_model.safetensors";

    private readonly TemporaryFolder _folder = new();

    public async ValueTask DisposeAsync()
    {
        await _folder.Client("cluster", "down");
        _folder.Dispose();
    }

    [SlowFact]
    public async Task A_batch_goes_on_from_the_weights_of_a_run_and_keeps_its_reference_and_judge()
    {
        await Align("run", "--data", Pairs("pairs.jsonl", 20), "--set", "answer_tokens=16");
        var before = Hashes("run");
        _folder.Write("monday.csv", ["n,prompt", "0,", .. Enumerable.Range(1, 19).Select(n => $"{n},Tell story {n}")]);
        var said = await Succeed("submit", "monday.csv", "--model", "run", "--learn", "monday", "--out", "all.jsonl");
        Assert.Contains("its probe, with 18 labelled pairs", said);
        Assert.Equal(before, Hashes("run"));
        Assert.Empty(SmallRun.Result(_folder["monday"])["judge_checks"]!.AsArray());
        Assert.Equal(before["probe.json"], Hashes("monday")["adapter/probe.json"]);

        var rows = Rows("all.jsonl");
        Assert.Equal([null, .. Enumerable.Range(0, 19).Select(n => (int?)n / 8)], rows.Select(r => (int?)r["policy_version"]));
        Assert.All(rows.Skip(1), row => Assert.Equal($"Tell story {row["index"]}", $"{row["prompt"]![0]!["content"]}"));
        Assert.Equal(16, rows.SelectMany(row => row["completions"]!.AsArray()).Max(sample => (int)sample!["tokens"]!));
        Assert.Equal(10, Rows("monday/last-step.jsonl").Max(row => row["chosen_ids"]!.AsArray().Count));
        // A new adapter, or a new reference, would begin at a distance of 0.
        Assert.InRange(Figure("run", "policy/kl")[0], -1e-3, 1e-3);
        Assert.InRange(Figure("monday", "policy/kl")[0], 0.1, 100);

        await Succeed("runs", "delete", "run");
        await Succeed("runs", "prune", "monday");
        await Succeed("results", "monday.csv", "--out", "answers.csv");
        Assert.StartsWith("\"n\",\"prompt\",\"policy_version\",\"answer\"", File.ReadAllText(_folder["answers.csv"]));
        await Succeed("data", "export", "monday", "--out", "of-run.jsonl");
        await Succeed("data", "export", "all.jsonl", "--out", "of-file.jsonl");
        Assert.Equal(File.ReadAllText(_folder["of-run.jsonl"]), File.ReadAllText(_folder["of-file.jsonl"]));

        File.Delete(_folder["pairs.jsonl"]);
        await Succeed("align", "--model", "monday", "--data", Pairs("more.jsonl", 10), "--kl", "2", "--out", "tuesday",
            "--set", "stages.0.steps=1");
        Assert.Matches("run +32 +18 .*\n *monday +19 +18 .*\n *tuesday +8 +27 ", await Succeed("show", "tuesday"));
        await Succeed("runs", "delete", "monday");
        Assert.False(Directory.Exists(_folder["monday"]));
    }

    [SlowTheory]
    [InlineData("final", "stages.Self-Judge.adapter=null")]
    [InlineData("adapter", "seed=1")]
    public async Task The_papers_frozen_judge_goes_on_without_a_distance(string result, string setting)
    {
        await Succeed(SmallRun.Train("run", "--set", setting));
        var judge = Hashes("run")["stages/JSFT/model.safetensors"];
        await Succeed("runs", "prune", "run");
        string[] submit = ["submit", _folder.Write("p.txt", Enumerable.Repeat("what is hot ?", 9)), "--model"];
        await Refused("only compares pairs", [.. submit, "run", "--learn", "new", "--kl", "3"]);
        await Refused("does not go with --learn", [.. submit, "run", "--learn", "new", "--stop", "x"]);
        await Refused("learns nothing", [.. submit, "run", "--learn", "new", "--kl", "0"]);
        await Refused("Make one with", [.. submit, TestData.Path("llama"), "--learn", "new"]);
        Assert.Contains("the frozen model of JSFT", await Succeed([.. submit, "run", "--learn", "monday"]));
        // The rewards are log-ratios to the reference.
        Assert.InRange(Math.Abs(Figure("monday", "rewards/chosen")[0]), 1e-5, 10);
        await Succeed("runs", "delete", "run");
        await Succeed([.. submit, "monday", "--learn", "tuesday"]);
        await Succeed("runs", "delete", "monday");
        Assert.Equal(judge, Hashes("tuesday")["stages/JSFT/model.safetensors"]);
        await Succeed("generate", "what is hot ?", "--model", $"tuesday/{result}");
    }

    [SlowFact]
    public async Task After_drift_the_last_sound_model_answers_the_rest()
    {
        // This learning rate ruins the model within a few steps.
        await Succeed(SmallRun.Train("run", SmallRun.Set("stages.Self-Judge.stop_on_drift=true",
            "stages.Self-Judge.steps=1", "stages.Self-Judge.learning_rate=0.03")));
        _folder.Write("p.txt", Enumerable.Repeat("what is hot ?", 403));
        Assert.Contains("Learning ends", await Succeed("submit", "p.txt", "--model", "run", "--learn", "next", "--out", "a.jsonl"));
        var versions = Rows("a.jsonl").ConvertAll(row => (int)row["policy_version"]!);
        var kept = (int)SmallRun.Result(_folder["next"])["stages"]![0]!["model_step"]!;
        Assert.Equal(403, versions.Count);
        var drifted = $"rows {versions.FindIndex(v => v > kept) + 1} to {versions.FindLastIndex(v => v > kept) + 1}";
        Assert.Contains(drifted, await Succeed("results", "next", "--out", "a.csv"));
        Assert.Contains(drifted, await Succeed("show", "next"));
        Assert.True(versions.Max() > versions[^1]);
        Assert.Equal(Figure("next", "policy/version")[kept - 1], versions[^1]);
    }

    [SlowFact]
    public async Task Batches_wait_for_each_other_and_end_alike_when_a_host_the_coordinator_or_the_console_dies()
    {
        await Align("run", "--data", Pairs("pairs.jsonl", 20), "--set", "stages.Self-Judge.stop_on_drift=false");
        _folder.Write("monday.txt", Enumerable.Range(0, 203).Select(n => $"Tell story {n}"));
        _folder.Write("tuesday.txt", Enumerable.Range(0, 20).Select(n => $"Sing song {n}"));
        await using (var console = _folder.StartClient("submit", "monday.txt", "--model", "run", "--learn", "first"))
        {
            await console.Until(() => SmallRun.NewestCheckpoint(_folder["first"]) > 0, "a checkpoint");
            await console.Kill();
        }
        await Succeed("resume", "first");
        await Succeed("submit", "tuesday.txt", "--model", "first", "--learn", "second");

        await Succeed("cluster", "up", "--silos", "3", "--detach", "--port", "0", "--simulated-speed", "1500");
        await Succeed("submit", "monday.txt", "--model", "run", "--learn", "monday", "--detach");
        await Succeed("submit", "tuesday.txt", "--model", "monday", "--learn", "tuesday", "--detach");
        await Kill(silo: 1, afterStep: 2);
        await Kill(silo: 0, afterStep: 10);
        await Succeed("results", "tuesday.txt", "--wait", "--out", "waited.csv");
        Assert.Equal(2, Regex.Matches(File.ReadAllText(_folder["monday/hosts.jsonl"]), @"host-\d").DistinctBy(m => m.Value).Count());
        foreach (var (alone, clustered) in new[] { ("first", "monday"), ("second", "tuesday") })
        {
            Assert.Equal(Hashes(alone)[Weights], Hashes(clustered)[Weights]);
            Assert.Equal(await Answers(alone), await Answers(clustered));
        }

        File.Delete(_folder[$"second/{Weights}"]);
        await Succeed("submit", "monday.txt", "--model", "second", "--learn", "broken", "--detach");
        await Succeed("submit", "monday.txt", "--model", "broken", "--learn", "after", "--detach");
        await Refused("it continues run broken, which has failed", "results", "after", "--wait", "--out", "none.csv");
    }

    private async Task Kill(int silo, int afterStep)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        while (SmallRun.NewestCheckpoint(_folder["monday"]) < afterStep)
            await Task.Delay(TimeSpan.FromMilliseconds(50), limit.Token);
        Assert.False(File.Exists(_folder["monday/result.json"]), "the batch ended before a silo could be killed");
        var state = Path.Combine(ConsoleProcess.StateOf(_folder.Path), "selfjudge", "cluster", "cluster.json");
        using var process = Process.GetProcessById((int)JsonNode.Parse(File.ReadAllText(state))!["silos"]![silo]!["process_id"]!);
        process.Kill();
    }

    private async Task<List<string>> Answers(string run)
    {
        await Succeed("results", run, "--out", $"{run}.jsonl");
        return Rows($"{run}.jsonl").ConvertAll(row => $"{row["policy_version"]} {row["answer"]}");
    }

    private Task<string> Align(string run, params string[] more) =>
        Succeed(["align", "--model", TestData.Path("llama"), "--out", run, .. more,
            .. SmallRun.Set("sampling.max_new_tokens=10", "model.dialogue_template=plain", "evaluation.prompts=2",
                "stages.Self-Judge.steps=4", "stages.Self-Judge.learning_rate=0.005")]);

    private string Pairs(string file, int count) => _folder.Write(file, Enumerable.Range(0, count).Select(n =>
        $$"""{"prompt": "Question {{n}} of {{count}}?", "chosen": "Gladly, here it is.", "rejected": "Go away."}"""));

    private List<JsonNode> Rows(string file) => [.. File.ReadLines(_folder[file]).Select(line => JsonNode.Parse(line)!)];

    private List<double> Figure(string run, string name) =>
        [.. SmallRun.Metrics(_folder[run]).Select(row => (double?)row[name]).OfType<double>()];

    private Dictionary<string, string> Hashes(string run) =>
        Directory.GetFiles(_folder[run], "*", SearchOption.AllDirectories).ToDictionary(
            file => Path.GetRelativePath(_folder[run], file).Replace('\\', '/'),
            file => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file))));

    private async Task Refused(string message, params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.True(ended.ExitCode == 1 && ended.Errors.Contains(message, StringComparison.Ordinal), $"{ended}");
        Assert.False(Directory.Exists(_folder["new"]));
    }

    private async Task<string> Succeed(params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output + ended.Errors;
    }
}
