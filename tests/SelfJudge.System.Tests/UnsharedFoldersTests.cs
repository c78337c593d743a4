using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Clusters of machines that have no file system in common.</summary>
public sealed class UnsharedFoldersTests(UninterruptedRun uninterrupted) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_host_that_sees_neither_the_run_nor_its_models_takes_part_and_the_run_ends_the_same()
    {
        // The model that it starts from, and that judges, is in the folder of another run.
        var earlier = await uninterrupted.Folder;
        var model = Path.Combine(earlier, "stages", "JSFT");
        string[] recipe = ["--model", model, .. SmallRun.Set($"stages.Self-Judge.judge={model}", "evaluation.baseline=start")];
        var alone = await _folder.Client(SmallRun.Train(_folder["alone"], recipe));
        Assert.True(alone.ExitCode == 0, alone.ToString());

        await using var redis = await Redis.Start(_folder);
        await using var seeing = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "seeing"]);
        await using var other = await StartOther(redis, earlier);
        var shared = await _folder.Client(SmallRun.Train(Run, [.. recipe, "--cluster", $"redis://{redis.Address}/ours"]));
        Assert.True(shared.ExitCode == 0, shared.ToString());
        await SmallRun.AssertSame(_folder["alone"], Run);
        var hosts = SmallRun.Result(Run)["hosts"]!.AsArray().ToDictionary(h => (string)h!["stage"]!, h => h!);
        Assert.Equal("seeing", (string)Assert.Single(hosts["Self-Judge"]["trained"]!.AsArray())!);
        foreach (var part in new[] { "Self-Judge", "evaluation" })
            Assert.Equal(["other", "seeing"], hosts[part]["sampled"]!.AsArray().Select(h => (string)h!).Order());
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_whose_silo_died_waits_for_one_that_sees_its_folder_or_is_cancelled(bool isCancelled)
    {
        await using var redis = await Redis.Start(_folder);
        var cluster = $"redis://{redis.Address}/ours";
        await using var first = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "seeing"]);
        await using var other = await StartOther(redis);
        using var gate = new RunGate(Run, first.Process.Id);
        await using var client = _folder.StartClient(SmallRun.Train(Run, "--cluster", cluster));
        await client.Until(() => gate.AdvanceTo(SmallRun.JsftSteps + 2), "a checkpoint of self-training");
        await first.Kill();
        while (!(await _folder.Client("show", "run", "--cluster", cluster)).Output.Contains($"waiting for a silo that sees {Run}",
            StringComparison.Ordinal))
        {
            Assert.False(client.HasEnded, client.Output + client.Errors);
            await Task.Delay(500);
        }
        if (isCancelled)
        {
            var cancelled = await _folder.Client("cancel", "run", "--cluster", cluster);
            Assert.True(cancelled.ExitCode == 0, cancelled.ToString());
            Assert.EndsWith($"cancelled; go on with: selfjudge resume {Run}\n", (await client.End()).Output, StringComparison.Ordinal);
            return;
        }
        await using var second = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "seeing"]);
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        await SmallRun.AssertSame(await uninterrupted.Folder, Run);
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task A_run_is_made_where_its_data_are_seen_and_goes_on_there_when_that_silo_dies()
    {
        var data = Directory.CreateDirectory(_folder["data"]).FullName;
        _folder.Write("data/prompts.jsonl", Enumerable.Range(0, 12).Select(i => $$"""{"prompt": "number {{i}}"}"""));
        Directory.CreateDirectory(_folder["runs"]);
        await using var redis = await Redis.Start(_folder);
        string[] Host(string name) => [.. redis.Cluster("ours"), "--model-host", name, "--simulated-speed", "100"];
        // It sees the run's folder, and is there first: whatever does not look for the data begins, or goes on, on it.
        await using var other = await Silo.StartWithout([data], _folder, Host("other"));
        await using var first = await Silo.Start(_folder, Host("first"));
        await using var second = await Silo.Start(_folder, Host("second"));
        await using var client = _folder.StartClient(["train", "--recipe", SmallRun.Recipe("self-judge-trial.yaml"), "--model",
            TestData.Path("llama"), "--out", Run, "--cluster", $"redis://{redis.Address}/ours",
            .. SmallRun.Set($"data.prompts={data}/prompts.jsonl", "sampling.max_new_tokens=16", "stages.Self-Judge.steps=30",
                "stages.Self-Judge.prompts=4", "stages.Self-Judge.samples=2")]);
        await client.Until(() => SmallRun.NewestCheckpoint(Run) > 1, "a checkpoint");
        // Both are there from the start: on a slow machine the run would be over before another silo has joined.
        var isOnFirst = (await first.Metrics()).Contains("step_time{", StringComparison.Ordinal);
        await (isOnFirst ? first : second).Kill();
        var ended = await client.End();
        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.Equal(isOnFirst ? ["first", "second"] : ["second", "first"],
            SmallRun.Result(Run)["hosts"]!.AsArray().Single(h => (string)h!["stage"]! == "Self-Judge")!
            ["trained"]!.AsArray().Select(h => (string)h!));
    }

    [SlowFact]
    public async Task A_host_that_does_not_see_a_console_s_model_gets_it_from_there()
    {
        var model = Directory.CreateDirectory(_folder["model"]).FullName;
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, Path.Combine(model, Path.GetFileName(file)));
        var prompts = _folder.Write("prompts.jsonl",
            string.Join('\n', Enumerable.Range(0, 12).Select(i => $$"""{"prompt": "number {{i}}"}""")));
        Assert.Equal(0, (await _folder.Client(Submit("alone.jsonl", "plain"))).ExitCode);

        await using var redis = await Redis.Start(_folder);
        await using var seeing = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--model-host", "seeing"]);
        await using var other = await StartOther(redis, model);
        var shared = await _folder.Client(Submit("shared.jsonl", "plain", "--cluster", $"redis://{redis.Address}/ours"));
        Assert.True(shared.ExitCode == 0, shared.ToString());
        Assert.Equal(File.ReadAllText(_folder["alone.jsonl"]), File.ReadAllText(_folder["shared.jsonl"]));
        Assert.All([await seeing.SampledTokens(), await other.SampledTokens()], t => Assert.True(t > 0));

        // Templates it would read by itself.
        var template = Path.Combine(model, "own.jinja");
        File.WriteAllText(template, "{% for m in messages %}{{ m.content }}{% endfor %}");
        var refused = await _folder.Client(Submit("refused.jsonl", template, "--cluster", $"redis://{redis.Address}/ours"));
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains($"{template} is not there where the model host other runs", refused.Errors, StringComparison.Ordinal);

        string[] Submit(string answers, string template, params string[] more) => ["submit", prompts, "--model", model, "--template",
            template, "--samples", "2", "--max-new-tokens", "6", "--out", _folder[answers], .. more];
    }

    private string Run => _folder["runs/run"];

    private Task<Silo> StartOther(Redis redis, params string[] hidden)
    {
        Directory.CreateDirectory(_folder["runs"]);
        return Silo.StartWithout([_folder["runs"], .. hidden], _folder, [.. redis.Cluster("ours"), "--model-host", "other"]);
    }
}
