using System.Net.Http.Json;
using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>The probe and training to a distance, through the console.</summary>
public sealed class ProbeTests : IDisposable
{
    private const string Liked = "Gladly, here it is.", Disliked = "Go away.";

    private static readonly string Model = TestData.Path("llama");
    private static readonly string[] Small =
        [.. SmallRun.Set("sampling.max_new_tokens=10", "model.dialogue_template=plain", "evaluation.prompts=2")];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task Align_hands_over_a_model_whose_probe_follows_it_and_reads_no_other_model()
    {
        Directory.CreateDirectory(_folder["model"]);
        foreach (var file in Directory.GetFiles(Model))
            File.Copy(file, _folder[$"model/{Path.GetFileName(file)}"]);
        var printed = await Succeed(["align", "--model", "model", "--data", Pairs(60), "--out", "run", .. Small,
            .. SmallRun.Set("stages.Self-Judge.steps=2")]);
        Assert.Contains("The result is the Self-Judge model", printed);
        var check = SmallRun.Result(_folder["run"])["judge_checks"]![0]!;
        Assert.Equal(("the probe", 60, 1.0), ((string)check["judge"]!, (int)check["pairs"]!, (double)check["accuracy"]!));
        Assert.Equal(54, (int)check["training_pairs"]!);
        foreach (var text in new[] { printed.ReplaceLineEndings(" "), File.ReadAllText(_folder["run/report.html"]) })
        {
            Assert.Contains("6 held-out and 54 cross-validated training pairs", text);
            Assert.DoesNotContain("60 held-out", text);
        }
        Assert.Contains("Score against KL", File.ReadAllText(_folder["run/report.html"]));
        var verdict = await Succeed(Judge("run"));
        Assert.EndsWith("verdict: a\n", verdict);
        Assert.Contains("probe that reads", (await _folder.Client("convert", "--model", "run", "--merge", "--out", "merged")).Errors);
        Assert.Equal(verdict, await Succeed(Judge("merged")));
        Directory.Move(_folder["model"], _folder["moved"]);
        foreach (var reader in new string[][] { [], ["--reader", "merged"] })
            Assert.Contains("hidden states of another model", (await _folder.Client([.. Judge("merged"), .. reader])).Errors);
        Assert.Equal(verdict, await Succeed([.. Judge("merged"), "--reader", "moved"]));
        await Succeed("generate", "Hello", "--model", "merged", "--max-new-tokens", "1");
    }

    [SlowFact]
    public async Task With_a_distance_of_0_the_result_is_the_original_model_with_a_judge_of_another_reader()
    {
        var ended = await _folder.Client(["align", "--model", Model, "--data", Pairs(20), "--kl", "0", "--out", "run", .. Small,
            .. SmallRun.Set($"judge.probe.reader={TestData.Path("llama3")}")]);
        Assert.True(ended.Errors.Contains("18 training pairs can teach") && ended.Output.Contains("trained nothing"), $"{ended}");
        Assert.Empty(SmallRun.Metrics(_folder["run"]));
        string[] generate = ["generate", "Hello", "--temperature", "0", "--max-new-tokens", "8", "--template", "plain", "--model"];
        Assert.Equal(await Succeed([.. generate, Model]), await Succeed([.. generate, "run"]));
        Assert.EndsWith("verdict: a\n", await Succeed(Judge("run")));
    }

    [Theory]
    [InlineData("graded", "needs a judge that gives scores")]
    [InlineData("dpo-lora", "has no self-judge stage")]
    public async Task A_distance_is_refused_where_it_cannot_be_kept(string recipe, string message)
    {
        Assert.Contains(message,
            (await _folder.Client("train", recipe, "--model", Model, "--data", Pairs(20), "--kl", "5", "--out", "run")).Errors);
        Assert.False(Directory.Exists(_folder["run"]));
    }

    [SlowTheory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(2, true)]
    public async Task A_stage_comes_to_rest_at_its_distance(double kl, bool isGraded)
    {
        await Succeed(["train", "probe", "--model", Model, "--data", Pairs(60), "--kl", $"{kl}", "--out", "run", .. Small,
            .. isGraded ? ["--grader", Grader()] : Array.Empty<string>(), .. SmallRun.Set("stages.0.steps=80",
                "stages.0.checkpoint_every=80", "stages.0.stop_on_drift=false")]);
        var steps = SmallRun.Metrics(_folder["run"]);
        Assert.InRange(steps[^15..].Average(step => (double)step["policy/kl"]!), 0.6 * kl, 1.4 * kl);
        Assert.True(steps[^15..].Average(step => (double)step["rewards/score"]!) > steps[..3].Max(step => (double)step["rewards/score"]!));
    }

    [SlowFact]
    public async Task A_taught_probe_gives_the_same_bits_after_a_kill_and_on_two_hosts()
    {
        string[] train = ["train", "probe", "--model", Model, "--data", Pairs(30), "--labels", "40", .. Small,
            .. SmallRun.Set("stages.0.steps=20", "rollout.shards=2", "stages.0.checkpoint_every=3"), "--teacher"];
        await Succeed([.. train, Grader(), "--out", "whole"]);
        await using (var first = _folder.StartClient([.. train, Grader(), "--out", "killed"]))
        {
            await first.Until(() => SmallRun.NewestCheckpoint(_folder["killed"]) >= 3, "a checkpoint");
            await first.Kill();
        }
        await Succeed("resume", "killed");
        string[] silo = ["--grader", Grader(), "--workers", "1", "--model-host"];
        await using var one = await Silo.Start(_folder, [.. silo, "one"]);
        await using var two = await Silo.Start(_folder, [.. silo, "two", "--primary", one.Address]);
        await Succeed([.. train, "vowels", "--out", "spread", "--cluster", one.Gateway]);
        Assert.True(await one.SampledTokens() > 0 && await two.SampledTokens() > 0);
        foreach (var file in new[] { "adapter/adapter_model.safetensors", "adapter/probe.json", "labels.jsonl" })
            Assert.All(["killed", "spread"], run =>
                Assert.Equal(File.ReadAllBytes(_folder[$"whole/{file}"]), File.ReadAllBytes(_folder[$"{run}/{file}"])));

        string[] submit = ["submit", Pairs(4), "--model", "whole", "--samples", "4", "--stop", "e"];
        await Succeed([.. submit, "--out", "here.jsonl"]);
        var batch = (await Succeed([.. submit, "--detach", "--cluster", one.Gateway])).Trim();
        await Succeed("watch", batch, "--cluster", one.Gateway);
        await Succeed("results", batch, "--cluster", one.Gateway, "--out", "there.jsonl");
        Assert.Equal(File.ReadAllLines(_folder["here.jsonl"]), File.ReadAllLines(_folder["there.jsonl"]));
    }

    [SlowFact]
    public async Task An_untrained_model_chooses_among_answers_that_keep_a_schema_or_a_stop_text()
    {
        string[] submit = ["submit", Pairs(3), "--model", Model, "--samples", "4", "--judge-form", "probe", "--max-new-tokens", "12"];
        await Succeed([.. submit, "--json-schema", _folder.Write("schema.json", """{"enum": [1, 22]}"""), "--out", "typed.jsonl"]);
        Assert.All(Answers("typed.jsonl"), answer => Assert.Matches(@"^\s*(1|22)\s*$", answer));
        await Succeed([.. submit, "--stop", "e", "--out", "stopped.jsonl"]);
        Assert.All(Answers("stopped.jsonl"), answer => Assert.Matches("^[^e]+$", answer));
        Assert.Contains("name another file", (await _folder.Client([.. submit, "--out", "stopped.jsonl"])).Errors);
        Assert.Contains("by probe", await Succeed("compare", "typed.jsonl", "stopped.jsonl", "--judge", Model, "--judge-form", "probe",
            "--out", "compared.jsonl"));
    }

    [SlowFact]
    public async Task A_quantized_model_is_served_with_a_probe()
    {
        await Succeed("convert", "--model", Model, "--format", "gguf", "--dtype", "q8_0", "--out", "m.gguf");
        await using var server = _folder.StartClient("serve", "--model", "m.gguf", "--name", "m", "--samples", "4", "--judge-form", "probe",
            "--template", "plain", "--listen", "127.0.0.1:0");
        using var http = new HttpClient();
        var reply = await http.PostAsJsonAsync($"{(await server.Line("serving at")).Split(' ')[2]}/chat/completions",
            JsonNode.Parse("""
                {"model": "m", "max_tokens": 9, "seed": 1, "temperature": 1.5, "messages": [{"role": "user", "content": "Hi"}],
                 "self_judge": {"bracket": true}}
                """));
        Assert.Contains("grade_first", await reply.Content.ReadAsStringAsync());
    }

    [SlowFact]
    public async Task A_reward_models_head_decides_the_bracket_of_a_stage_that_names_it()
    {
        _folder.Write("rm.yaml", "revision: 4", "judge: {templates: [hh-helpful]}", "stages:",
            "  - {name: RM, method: rm, steps: 10, prompts: 8, learning_rate: 1e-3}",
            "  - {name: Own, method: self-judge, judge: RM, kl: 1, steps: 1, prompts: 4, samples: 4, learning_rate: 1e-4}");
        await Succeed(["train", "rm.yaml", "--model", Model, "--data", Pairs(60), "--out", "run", .. Small]);
        Assert.Equal(1, (double)SmallRun.Result(_folder["run"])["judge_checks"]![0]!["accuracy"]!);
        var step = SmallRun.Metrics(_folder["run"])[^1];
        Assert.Equal(1, (double)step["judge/ab_mass"]!, 1e-9); // the vocabulary's head gives A and B far less
        Assert.NotNull(step["completions/relevance"]);
    }

    [SlowTheory, Trait("Tier", "Release")]
    [InlineData(20_000, "the probe")]
    [InlineData(1, "JSFT, which did better than the probe")]
    public async Task With_many_pairs_a_judge_is_taught_too_and_held_out_pairs_decide(int ofProbe, string judge)
    {
        // One answer wins half of its pairs and loses the others, which a single pair cannot teach.
        _folder.Write("many.jsonl", Enumerable.Range(0, 2300)
            .Select(i => i % 2 == 0 ? Row(i, Liked, Disliked) : Row(i, Disliked, "Gladly")));
        await Succeed(["align", "--model", Model, "--data", "many.jsonl", "--time", "9h", "--out", "run", .. Small,
            .. SmallRun.Set("stages.Self-Judge.steps=2", "stages.DPO.epochs=0.05", $"judge.probe.pairs={ofProbe}")]);
        Assert.Equal(judge, (string)SmallRun.Result(_folder["run"])["judge_checks"]![0]!["judge"]!);
        Assert.StartsWith(ofProbe > 1 ? "probe" : "template hh-helpful-pointwise", await Succeed(Judge("run")));
    }

    private static string[] Judge(string model) =>
        ["judge", "--model", model, "--template", "plain", "--prompt", "Say 7.", "--a", Liked, "--b", Disliked];

    private static string Row(int i, string chosen, string rejected) =>
        $$"""{"prompt": "Say {{i}}.", "chosen": "{{chosen}}", "rejected": "{{rejected}}"}""";

    private string Pairs(int count) =>
        _folder.Write($"pairs-{count}.jsonl", Enumerable.Range(0, count).Select(i => Row(i, Liked, Disliked)));

    private string Grader() => _folder.Write("rewards.py", "def vowels(completions, **rest):",
        "    return [1000 * sum(map(str(text).count, 'aou')) for text in completions]") + ":vowels";

    private List<string> Answers(string file) =>
        [.. File.ReadLines(_folder[file]).Select(line => (string)JsonNode.Parse(line)!["answer"]!)];

    private async Task<string> Succeed(params string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output;
    }
}
