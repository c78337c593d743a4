using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Graders and teachers, through the console.</summary>
public sealed class GraderTests : IDisposable
{
    // It notes every request, and scores each completion by its length. With a file 'broken' it dies at its eleventh request.
    private const string Counting = """
        import json, os, sys
        for line in sys.stdin:
            if os.path.exists("broken") and os.path.exists("asked") and len(open("asked").readlines()) >= 10:
                sys.exit("out of credit")
            open("asked", "a").write(line)
            print(json.dumps({"scores": [len(text) for text in json.loads(line)["completions"]]}))
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task A_model_learns_what_a_grader_rewards_and_the_run_measures_it()
    {
        var printed = await Succeed([.. Train("run", "--grader", "regex:e", "--grader", "{name: never, check: exact, weight: 2}"),
            .. SmallRun.Set("stages.0.steps=30", "stages.0.learning_rate=1e-2", "stages.0.samples=8", "sampling.temperature=2")]);
        var score = SmallRun.Result(_folder["run"])["evaluation_judge"]!["scores"]![0]!;
        Assert.True((double)score["gain_ci95"]![0]! > 0, score.ToJsonString());
        Assert.Contains("by the grader that it learned from", printed);
        Assert.All(SmallRun.Metrics(_folder["run"]), step => Assert.Equal(0, (double)step["rewards/never/mean"]!));
    }

    [SlowFact]
    public async Task Submit_chooses_by_a_rows_column_and_compare_judges_by_it()
    {
        string[] submit = ["submit", Prompts(4), "--model", TestData.Path("llama"), "--samples", "4", "--max-new-tokens", "3",
            "--temperature", "5"];
        await Succeed([.. submit, "--out", "plain.jsonl"]);
        var plain = Lines("plain.jsonl");
        string Loser(JsonNode line) => (string)line["completions"]![((int)line["winner"]! + 1) % 4]!["text"]!;
        submit[1] = _folder.Write("keyed.jsonl", plain.Select(line =>
            new JsonObject { ["prompt"] = line["prompt"]!.DeepClone(), ["key"] = Loser(line) }.ToJsonString()));
        await Succeed([.. submit, "--grader", "exact:key", "--out", "graded.jsonl"]);
        Assert.Equal(plain.Select(Loser), Lines("graded.jsonl").Select(line => (string)line["answer"]!));
        Assert.All(Lines("graded.jsonl"), line => Assert.Equal(1, (double)line["completions"]![(int)line["winner"]!]!["score"]!));
        Assert.Contains("name another file", (await _folder.Client([.. submit, "--grader", "regex:a", "--out", "graded.jsonl"])).Errors);
        await Succeed("compare", "graded.jsonl", "plain.jsonl", "--prompts", "keyed.jsonl", "--grader", "exact:key", "--out", "c.jsonl");
        Assert.Equal(["a", "a", "a", "a"], Lines("c.jsonl").SkipLast(1).Select(line => (string)line["winner"]!));
    }

    [SlowFact]
    public async Task Trouble_with_a_reward_shows_early()
    {
        Assert.Contains("tell the answers apart in 0 of 3 rows", await Succeed("data", "inspect", "--data", Prompts(400), "--model",
            TestData.Path("llama"), "--grader", "exact", "--max-new-tokens", "4"));
        Assert.Contains("have had the same score",
            $"{await _folder.Client(Train("equal", "--grader", "exact", "--set", "stages.0.steps=5"))}");
        File.AppendAllLines(_folder["prompts.jsonl"], ["""{"prompt": "Say no more."}"""]);
        Assert.Contains("Say no more.", (await _folder.Client(Train("run", "--grader", "exact"))).Errors);
        Assert.False(Directory.Exists(_folder["run"]));
    }

    [SlowFact]
    public async Task A_run_whose_teacher_scores_nothing_fails()
    {
        _folder.Write("silent.py", "def score(prompts, completions):", "    return [None] * len(completions)");
        var ended = await _folder.Client(Train("run", "--teacher", "silent.py:score", "--labels", "4",
            "--set", "stages.0.steps=2"));
        Assert.Matches("the teacher scored none of the [1-4] prompts", ended.Errors);
        Assert.Equal(1, ended.ExitCode);
        Assert.False(File.Exists(_folder["run/result.json"]));
    }

    [Fact]
    public async Task A_comparison_counts_no_score_apart_from_ties()
    {
        foreach (var side in "ab")
            _folder.Write($"{side}.jsonl", Enumerable.Range(0, 2).Select(i => $$"""{"prompt": "{{i}}?", "answer": "{{side}}"}"""));
        _folder.Write("keys.jsonl", """{"prompt": "0?", "key": "a"}""", """{"prompt": "1?", "key": null}""");
        await Succeed("compare", "a.jsonl", "b.jsonl", "--prompts", "keys.jsonl", "--grader", "exact:key", "--out", "c.jsonl");
        Assert.Equal(["a", null], Lines("c.jsonl").SkipLast(1).Select(line => (string?)line["winner"]));
    }

    [SlowTheory]
    [InlineData("--grader", 1 + 6 * 4 + 4)]
    [InlineData("--teacher", 15)]
    public async Task A_run_whose_grader_died_goes_on_to_the_same_weights_and_asks_for_nothing_again(string option, int requests)
    {
        Needs.Posix("the program python3");
        _folder.Write("count.py", [Counting]);
        string[] options = [option, "python3 count.py", .. option == "--teacher" ? ["--labels", "15"] : Array.Empty<string>(),
            .. SmallRun.Set("stages.0.steps=6", "stages.0.checkpoint_every=3", "evaluation.prompts=4", "deterministic=true")];
        await Succeed(Train("whole", options));
        File.Delete(_folder["asked"]);
        _folder.Write("broken", []);
        var failed = await _folder.Client(Train("run", options));
        Assert.Matches("(?s)starts a program in .*: python3 count.py.*grader program failed 3 times.*out of credit", failed.Errors);
        File.Delete(_folder["broken"]);
        await Succeed("resume", "run");
        Assert.Equal(requests, File.ReadAllLines(_folder["asked"]).Length);
        Assert.Equal(File.ReadAllBytes(_folder["whole/adapter/adapter_model.safetensors"]),
            File.ReadAllBytes(_folder["run/adapter/adapter_model.safetensors"]));
        await Succeed("runs", "delete", "run");
        Assert.False(Directory.Exists(_folder["run"]));
    }

    [SlowFact]
    public async Task Every_method_that_samples_takes_a_grader()
    {
        string[] methods = ["off-policy", "rso", "grpo", "raft", "ppo"];
        _folder.Write("all.yaml", ["name: all", "data: {prompts: p}", "model: {path: m}", "judge: {templates: [hh-helpful]}",
            "sampling: {max_new_tokens: 3, temperature: 5}", "stages:",
            .. methods.Select(m => $"  - {{name: {m}, method: {m}, steps: 2, prompts: 4, samples: 4, learning_rate: 1e-3, evaluate: false"
                + (m is "ppo" or "raft" ? ", reward: start}" : "}"))]);
        await Succeed("train", "all.yaml", "--model", TestData.Path("llama"), "--data", Prompts(40), "--grader", "regex:e", "--out", "run");
        Assert.Equal(methods, SmallRun.Metrics(_folder["run"])
            .Where(step => step["rewards/regex/mean"] is not null && step["loss"] is not null)
            .Select(step => (string)step["stage"]!).Distinct());
    }

    [SlowFact]
    public async Task A_cluster_runs_only_the_graders_that_its_operator_registered()
    {
        await using var silo = await Silo.Start(_folder, "--grader", "theirs=regex:e");
        string[] cluster = ["--cluster", silo.Gateway, .. SmallRun.Set("stages.0.steps=1")];
        Assert.Contains("runs only the graders that its operator registered",
            (await _folder.Client(Train("a", ["--grader", "touch started", .. cluster]))).Errors);
        Assert.Contains("there is no grader other on this silo, which has theirs",
            (await _folder.Client(Train("b", ["--grader", "other", .. cluster]))).Errors);
        await Succeed(Train("c", ["--grader", "theirs", .. cluster]));

        // The silo itself refuses, whatever a console lets through.
        var recipe = _folder["b/recipe.yaml"];
        File.WriteAllText(recipe, File.ReadAllText(recipe).Replace("program: \n", "program: touch started\n", StringComparison.Ordinal));
        using var http = new HttpClient { DefaultRequestHeaders = { { "X-Requested-With", "test" } } };
        using var refused = await http.PostAsync(new Uri($"{silo.Pages}/runs/b/resume"), null);
        Assert.Contains("runs only the graders that its operator registered", await refused.Content.ReadAsStringAsync());
        Assert.False(File.Exists(_folder["started"]));
    }

    [SlowFact]
    public async Task A_batch_fails_if_its_grader_scores_no_answer()
    {
        _folder.Write("cats.py", "def score(prompts, completions):", "    return [1 if 'cat' in p else None for p in prompts]");
        await using var silo = await Silo.Start(_folder, "--grader", "cats=cats.py:score");
        foreach (var (last, exitCode) in new[] { ("cat", 0), ("cow", 1) })
        {
            await Succeed(["submit", _folder.Write($"{last}.txt", "dog", last), "--model", TestData.Path("llama"),
                "--template=plain", "--samples=2", "--max-new-tokens=4", "--grader=cats", "--detach", "--cluster", silo.Gateway]);
            var ended = await _folder.Client("results", $"{last}.txt", "--wait", "--out", "-", "--cluster", silo.Gateway);
            Assert.Equal(exitCode, ended.ExitCode);
            Assert.Equal(exitCode == 1, ended.Errors.Contains("scored no answer", StringComparison.Ordinal));
        }
    }

    private string[] Train(string run, params string[] more) =>
        ["train", "graded", "--model", TestData.Path("llama"), "--data", Prompts(400), "--out", run,
            .. SmallRun.Set("sampling={max_new_tokens: 4, temperature: 5}", "stages.0.prompts=4", "stages.0.stop_on_drift=false"),
            .. more];

    private string Prompts(int count) => File.Exists(_folder["prompts.jsonl"]) ? "prompts.jsonl"
        : _folder.Write("prompts.jsonl", Enumerable.Range(0, count).Select(i => $$"""{"prompt": "Say {{i}}.", "answer": "no such"}"""));

    private List<JsonNode> Lines(string file) => [.. File.ReadLines(_folder[file]).Select(line => JsonNode.Parse(line)!)];

    private async Task<string> Succeed(params string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output;
    }
}
