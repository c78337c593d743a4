using System.Text.Json;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class BenchmarkTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string[] _model = ["--model", TestData.Path("llama"), "--template", "plain", "--max-new-tokens", "8", "--out", "out"];

    public BenchmarkTests()
    {
        Directory.CreateDirectory(_folder["bench/reference_answer"]);
        _folder.Write("judge_prompts.jsonl", new[]
        {
            ("pair-v2", "{question}|{answer_a}|{answer_b}"), ("pair-math-v1", "{ref_answer_1}|{answer_a}|{answer_b}"),
            ("single-v1", "{question}|{answer}"), ("single-v1-multi-turn", "{question_2}|{answer_2}"),
            ("single-math-v1", "{ref_answer_1}|{answer}"), ("single-math-v1-multi-turn", "{ref_answer_2}|{answer_2}"),
        }.Select(p => JsonSerializer.Serialize(new { name = p.Item1, system_prompt = "Judge.", prompt_template = p.Item2 })));
        _folder.Write("bench/reference_answer/gpt-4.jsonl", """{"question_id": 2, "choices": [{"turns": ["four", "six"]}]}""");
    }

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task MT_Bench_has_two_turns_references_and_no_tournament_for_greedy_questions_and_goes_on_after_a_failure()
    {
        _folder.Write("bench/question.jsonl", """{"question_id": 1, "category": "writing", "turns": ["a tale {answer}", "more"]}""",
            """{"question_id": 2, "category": "math", "turns": ["2 + 2", "3 + 3"]}""");
        var isDown = true;
        await using var judge = await ChatServer.Start(request => Asked(request).Split('|')[0] switch
        {
            "a tale {answer}" => (200, "Rating: [[8]]"),
            "more" or "Say yes." => (200, "no idea"),
            "four" => (200, "[2]"),
            "six" when !isDown => (200, "[[5]]"),
            _ => (401, "down"),
        });
        string[] command = ["evaluate", "mt-bench", "--questions", "bench/question.jsonl", .. _model, "--samples", "3", .. By(judge)];
        Assert.Contains("(404)", (await _folder.Client([.. command[..^3], judge.Address + "/wrong", .. command[^2..]])).Errors);
        Assert.Empty(Directory.GetFiles(_folder["out/progress"]));
        Assert.Contains("judgment 3 failed", (await _folder.Client(command)).Errors);
        isDown = false;
        var ended = await Succeed(command);
        Assert.Contains("2 answered already", ended.Output);
        Assert.Matches(@"\naverage +5\.00 .* 3\nturn 1 +5\.00 .*\nturn 2 +5\.00 +1\nwriting +8\.00 +1\nmath +3\.50 +2\n", ended.Output);
        Assert.Contains("warning: 1 of 4 judgments", ended.Errors);
        var drawn = Rows("out/progress/llama-best-of-3.answers-2.jsonl").OrderBy(row => row.GetProperty("key").GetInt32()).ToList();
        Assert.Equal([3, 1], drawn.Select(row => row.GetProperty("completions").GetArrayLength()));
        Assert.Equal(drawn[1].GetProperty("response").GetString(),
            Rows("out/model_answer/llama-best-of-3.jsonl")[1].GetProperty("choices")[0].GetProperty("turns")[1].GetString());
        var asked = judge.Requests.Count;
        var again = await Succeed([.. command[..4], "--judgments", "out/model_judgment/gpt_single.jsonl", "--out", "again"]);
        await Succeed(command);
        Assert.Equal((asked, File.ReadAllText(_folder["out/mt-bench.json"])), (judge.Requests.Count,
            File.ReadAllText(_folder["again/mt-bench.json"])));
        Assert.All(again.Output.Split('\n'), line => Assert.InRange(line.Length, 0, 80));

        // A model of random weights is made to begin a rating, and cannot finish one.
        var local = await _folder.Client([.. command[..4], "--answers", "out/model_answer/llama-best-of-3.jsonl", "--limit", "1", "--judge",
            TestData.Path("llama"), "--max-new-tokens", "8", "--out", "local"]);
        Assert.Equal(1, local.ExitCode);
        Assert.Contains("no judgment of llama-best-of-3 has a verdict or rating", local.Errors);
        Assert.Equal([-1, -1], Rows("local/model_judgment/llama_single.jsonl").Select(row => row.GetProperty("score").GetDouble()));
    }

    [SlowFact]
    public async Task Vicuna_judges_both_orders_and_puts_several_models_into_one_table()
    {
        _folder.Write("bench/question.jsonl", """{"question_id": 1, "category": "generic", "turns": ["why"]}""",
            """{"question_id": 2, "category": "math", "turns": ["2 + 2"]}""");
        foreach (var name in new[] { "good", "base" })
            _folder.Write($"{name}.jsonl", new[] { 1, 2 }.Select(id => $$"""{"question_id": {{id}}, "choices": [{"turns": ["{{name}}"]}]}"""));
        await using var judge = await ChatServer.Start(request => (200, Asked(request).EndsWith("|good", StringComparison.Ordinal)
            ? "[[B]]" : "[[A]]"));
        string[] command = ["evaluate", "vicuna", "--questions", "bench/question.jsonl", .. _model, "--answers", "good.jsonl"];
        Assert.Contains("by --baseline", (await _folder.Client([.. command, .. By(judge)])).Errors);
        Assert.Matches(@"half\), %\n  llama against base +50\.00 .*\n  good against base +100\.00 +34\.24–100\.00 +2\n",
            (await Succeed([.. command, "--baseline", "base.jsonl", .. By(judge)])).Output);
        Assert.Contains(judge.Requests, request => Asked(request) == "four|base|good");
        await Succeed([.. command, "--baseline", "base.jsonl", "--judge", TestData.Path("llama")]);
        Assert.All(Rows("out/model_judgment/llama_pair.jsonl"), row => Assert.StartsWith("p(A) ", row.GetProperty("g2_judgment")
            .GetString()));
    }

    [SlowFact]
    public async Task AlpacaEval_writes_outputs_and_annotations_by_an_endpoint_and_by_a_local_judge()
    {
        _folder.Write("questions.json", JsonSerializer.Serialize(new[] { "", new string('x', 200), new string('y', 200), "z"
            + new string('x', 200) }
            .Select((output, i) => new { instruction = $"question {i}", output, generator = "old", dataset = "ours" })));
        await using var judge = await ChatServer.PreferringLonger();
        string[] command = ["evaluate", "alpaca", "--questions", "questions.json", .. _model];
        var ended = await Succeed([.. command, .. By(judge)]);
        Assert.Matches(@"\nwin rate, % +25\.00 ", ended.Output);
        Assert.DoesNotContain("length-controlled", ended.Output);
        List<JsonElement> Items(string file) => [.. JsonElement.Parse(File.ReadAllText(_folder[$"out/llama/{file}"])).EnumerateArray()];
        Assert.Equal([2, 1, 1, 1], Items("gpt/annotations.json").Select(row => row.GetProperty("preference").GetDouble()));
        Assert.Equal(["dataset", "instruction", "output", "generator"], Items("model_outputs.json")[0].EnumerateObject().Select(key =>
            key.Name));
        _folder.Write("gamed.csv", ["index,preference,std_delta_len,instruction_difficulty,not_gamed_baseline",
            .. Enumerable.Range(0, 4).Select(i => $"{i},0.4,0.{i},0.1,False")]);
        Assert.Contains("length-controlled", (await Succeed([.. command, "--gamed", "gamed.csv", "--judge", TestData.Path("llama")]))
            .Output);
        Assert.All(Items("llama/annotations.json"), row => Assert.InRange(row.GetProperty("preference").GetDouble(), 1.001, 1.999));
    }

    private static string[] By(ChatServer judge) => ["--judge", judge.Address, "--judge-model", "gpt"];

    private static string Asked(ChatRequest request) => (string)request.Body["messages"]![1]!["content"]!;

    private List<JsonElement> Rows(string file) => [.. File.ReadLines(_folder[file]).Select(line => JsonElement.Parse(line))];

    private async Task<Ended> Succeed(string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended;
    }
}
