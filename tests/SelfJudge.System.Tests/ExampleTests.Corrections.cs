using System.Text.Json.Nodes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Results that say which rows to check, and come back with corrections.</summary>
public sealed partial class ExampleTests
{
    [SlowFact]
    public async Task Corrected_results_continue_the_run_from_its_own_weights()
    {
        await Succeed(Fill("shop"));
        Assert.Contains("<mark>name: ", File.ReadAllText(_folder["shop/report.html"]));
        Assert.Contains("to check: 10 of 10", await Succeed("results", "shop", "--short", "--out", "a.jsonl"));
        await Refused("has no new example", "align", "--model", "shop", "--data", "a.jsonl", "--out", "new");
        Correct("a.jsonl", "label", "A tall rose.");

        var said = await Succeed(["align", "--model", "shop", "--data", "a.jsonl", "--out", "next", .. Brief,
            "--set", "stages.0.learning_rate=1e-12"]);

        Assert.Contains("1 corrected, 1 confirmed, 8 unchecked, 80 written by you", said);
        Assert.Equal(82, Rows("next/examples.jsonl").Count);
        Assert.Equal(CountedBy("shop", "a tall") + 1, CountedBy("next", "a tall"));
        Assert.Equal(Cells("next/answers.jsonl", "answer")[..16], Cells("next/answers.jsonl", "answer")[16..]);
        Assert.Contains("to check: 8 of 8", await Succeed("results", "next", "--out", "fresh.csv"));
        var header = File.ReadLines(_folder["fresh.csv"]).First().Replace("\"", "");
        Assert.EndsWith("label,doubt,check,answer_hash,job", header);
        Assert.Equal(3, (await Succeed("show", "next")).Split('\n').Count(line => line.Contains("; plant: ")));
        Directory.Delete(_folder["shop"], recursive: true);
        Assert.Contains("to check: ",
            await Succeed("submit", "plants.csv", "--model", "next", "--learn", "third", "--out", "b.csv"));
    }

    [SlowFact]
    public async Task A_corrected_label_becomes_a_possible_answer_and_a_key_does_not()
    {
        _folder.Write("a.csv", ["question,answer", .. Enumerable.Range(0, 20).Select(n => $"Why {n}?,l{n % 2}")]);
        _folder.Write("b.csv", "question,answer", "How?,key", "Who?,key", "When?,key");
        await Succeed([.. Align("run0"), "--data", "a.csv", .. Brief]);
        foreach (var (day, column,
            form) in new[] { (0, "model_answer", "--short=true"), (1, "answer", "--short=false") })
        {
            await Succeed("submit", "b.csv", "--model", $"run{day}", form, "--out", $"{day}.jsonl");
            Correct($"{day}.jsonl", column, $"new{day}");
            Assert.Contains("1 corrected, 1 confirmed, 1 unchecked", await Succeed(
                ["align", "--model", $"run{day}", "--data", $"{day}.jsonl", "--out", $"run{day + 1}", .. Brief]));
        }

        var labels = JsonNode.Parse(File.ReadAllText(_folder["run2/adapter/task.json"]))!["labels"]!.AsArray();
        Assert.Contains("new1", labels.GetValues<string>());
        Assert.DoesNotContain("key", labels.GetValues<string>());
    }

    [SlowFact]
    public async Task Plain_sft_is_measured_and_its_answers_are_scored_against_the_key()
    {
        _folder.Write("a.csv",
            ["system,prompt,completion", .. Enumerable.Range(0, 20).Select(n => $"Be kind.,{n}?,Yes")]);
        _folder.Write("b.csv", "prompt,answer", "How?,KEY", "Who?,KEY");
        await Succeed("train", "--recipe", "sft-lora", "--model", TestData.Path("llama"), "--data", "a.csv", "--out",
            "run");
        var measured = JsonNode.Parse(File.ReadAllText(_folder["run/result.json"]))!["supervised"]!;
        Assert.True((double)measured["loss_after"]! < (double)measured["loss_before"]!, $"{measured}");

        var said = await Succeed("submit", "b.csv", "--model", "run", "--samples", "1", "--max-new-tokens", "2",
            "--grader", "exact", "--out", "c.csv");

        Assert.Contains("Be kind.", said);
        Assert.Contains("score: 0.000 on average, over all 2 rows", said);
        foreach (var (side, scores) in new[] { ("c.csv", "A 0, B 1"), ("b.csv", "A 1, B 1") })
            Assert.Contains($"on 2 of 2 prompts: {scores}",
                await Succeed("compare", side, "b.csv", "--prompts", "b.csv",
                "--grader", "exact", "--out", $"{side}.jsonl"));
    }

    private int CountedBy(string run, string phrase)
    {
        var card = JsonNode.Parse(File.ReadAllText(_folder[$"{run}/adapter/task.json"]))!;
        return (int?)card["judge"]!["cells"]!["phrasing"]!["phrases"]![phrase] ?? 0;
    }

    // Changes the last answer, confirms the one before it, and reverses the rows.
    private void Correct(string file, string column, string answer)
    {
        var rows = Rows(file);
        rows[^1][column] = answer;
        rows[^2]["check"] = "ok";
        _folder.Write(file, rows.Select(row => row.ToJsonString()).Reverse());
    }
}
