using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Runs that learn a task from examples.</summary>
public sealed partial class ExampleTests : IAsyncDisposable
{
    private const string Weights = "stages/Self-Judge/adapter_model.safetensors";

    private static readonly string[] Plants =
        File.ReadAllLines(Path.Combine(TestData.RepositoryRoot(), "samples", "plants", "plants.csv"));

    private static readonly string[] Brief = [.. SmallRun.Set("stages.0.steps=3", "sampling.max_new_tokens=12")];

    private readonly TemporaryFolder _folder = new();

    public ExampleTests() => _folder.Write("plants.csv", Plants[..91]);

    public async ValueTask DisposeAsync()
    {
        await _folder.Client("cluster", "down");
        _folder.Dispose();
    }

    [SlowFact]
    public async Task A_sheet_is_filled_and_later_sheets_need_no_options()
    {
        var said = await Succeed([.. Fill("shop"), "--system", "Write a label."]);
        Assert.Contains("80 examples, 16 of them held out for the check, and 10 other rows", said);
        Assert.Contains("left out: item (an id)", said);
        Assert.Contains("\"remark_first\":\"missing: ", File.ReadAllText(_folder["shop/tournaments.jsonl"]));

        await Succeed("results", "shop", "--short", "--out", "filled.jsonl");
        var filled = Cells("filled.jsonl", "label");
        Assert.Equal(Plants[1..81].Select(row => row.Split(',', 10)[9].Trim('"')), filled[..80]);
        Assert.DoesNotContain("", filled);

        // The columns are reversed and in capitals, and the first row has its label.
        _folder.Write("later.csv", Plants[81..91].Prepend(Plants[0].ToUpperInvariant())
            .Select((row, i) => (i == 1 ? "mine" : "") + string.Join(',', row.Split(',').Reverse())));
        await Succeed("submit", "later.csv", "--model", "shop/adapter", "--short", "--out", "a.jsonl");
        Assert.Equal(["mine", .. filled[81..]], Cells("a.jsonl", "LABEL"));
        await Succeed("submit", "later.csv", "--model", "shop/checkpoints/step-5", "--samples", "1", "--short",
            "--out", "c.jsonl");
        var greedy = Cells("c.jsonl", "LABEL");
        Assert.Equal("mine", greedy[0]);

        await Succeed("submit", "later.csv", "--model", "shop", "--learn", "next", "--out", "b.jsonl");
        Assert.Equal("mine", Cells("b.jsonl", "answer")[0]);
        var played = Rows("b.jsonl")[1];
        Assert.Equal("Write a label.", $"{played["prompt"]![0]!["content"]}");
        Assert.Equal(greedy[1], $"{played["completions"]![0]!["text"]}".Trim());

        string[] import = ["--for-import", "--with-doubtful", "--out"];
        Assert.Contains("10 cells filled", await Succeed(["results", "shop", .. import, "shop.csv"]));
        Assert.Equal(Plants[..81], File.ReadLines(_folder["shop.csv"]).Take(81));
        Assert.Contains("9 cells filled", await Succeed(["results", "next", .. import, "next.csv"]));
        await Succeed(["submit", "plants.csv", "--model", "shop", .. import, "again.csv"]);
        Assert.Equal(File.ReadAllBytes(_folder["shop.csv"]), File.ReadAllBytes(_folder["again.csv"]));
        await Refused("not there yet", ["results", "shop", .. import, "plants.csv"]);

        _folder.Write("lacking.csv", "name,plant", "Echo,rose");
        await Refused("there is no column \"colour\"", "submit", "lacking.csv", "--model", "next", "--learn", "new");
    }

    [Theory]
    [InlineData("there is no column \"lable\", only item, name", "--fill", "lable")]
    [InlineData("there is no column \"color\"", "--fill", "label", "--from", "name,color")]
    [InlineData("plants.csv:2: this row is too long", "--fill", "label", "--set", "model.max_length=20")]
    [InlineData("--fil: align has no such option", "--fil", "label")]
    [InlineData("--kl is for preferences", "--fill", "label", "--kl", "2")]
    [InlineData("with --fill")]
    public Task Wrong_input_is_refused_before_there_is_a_run(string message, params string[] options) =>
        Refused(message, [.. Align("new"), "--data", "plants.csv", .. options]);

    [SlowFact]
    public async Task Only_doubtful_rows_get_the_tournament_that_samples_would_give_to_all()
    {
        await Succeed([.. Fill("shop"), "--set", "task.rewrite=false"]);
        string[] submit = ["submit", "plants.csv", "--model", "shop/adapter", "--out"];
        // All of this model's answers are doubtful, until its threshold is raised.
        await Succeed([.. submit, "doubted.jsonl"]);
        var card = JsonNode.Parse(File.ReadAllText(_folder["shop/adapter/task.json"]))!;
        card["tournament_doubt"] = 101;
        _folder.Write("shop/adapter/task.json", card.ToJsonString());
        await Succeed([.. submit, "trusted.jsonl"]);
        await Succeed([.. submit, "all.jsonl", "--samples", "5"]);

        Assert.Equal(Cells("all.jsonl", "completions"), Cells("doubted.jsonl", "completions"));
        Assert.Equal(Cells("all.jsonl", "matches"), Cells("doubted.jsonl", "matches"));
        Assert.Equal(Rows("all.jsonl")[80..].Select(row => $"{row["completions"]![0]}"),
            Rows("trusted.jsonl")[80..].Select(row => $"{Assert.Single(row["completions"]!.AsArray())}"));
        await Refused("name another file", [.. submit, "trusted.jsonl", "--samples", "5"]);

        // With only one token to draw, free samples would all repeat the greedy answer.
        await Succeed([.. submit, "cold.jsonl", "--samples", "5", "--top-k", "1"]);
        Assert.All(Rows("cold.jsonl")[80..], row =>
            Assert.True(row["completions"]!.AsArray().DistinctBy(sample => $"{sample!["text"]}").Count() > 1));
    }

    [Fact]
    public Task Too_few_examples_are_refused()
    {
        _folder.Write("plants.csv", Plants[..5]);
        return Refused("too few examples: 4 rows have an answer", Fill("new"));
    }

    [SlowFact]
    public async Task Labels_are_held_to_those_of_the_examples_even_after_an_export()
    {
        string[] labels = ["card", "card lost", "é"];
        _folder.Write("route.csv",
            ["question,answer", .. Enumerable.Range(0, 30).Select(n => $"Why {n}?,{labels[n % 3]}")]);
        Assert.Contains("exactly right", await Succeed([.. Align("run"), "--data", "route.csv", .. Brief]));
        await Succeed("convert", "--model", "run", "--merge", "--out", "merged");
        await Succeed("submit", "route.csv", "--model", "merged", "--temperature", "5", "--short", "--out", "a.jsonl");
        Assert.Equal(30, Cells("a.jsonl", "model_answer").Count(labels.Contains));
        await Refused("--grader", "submit", "route.csv", "--model", "run", "--learn", "new");

        var graded = await Succeed([.. Align("graded"), "--data", "route.csv", "--prompts", "route.csv",
            "--grader", "exact", .. Brief]);
        Assert.Contains("your grader's mean score", graded);
    }

    [SlowFact]
    public async Task Results_in_every_format_keep_the_column_in_its_place_and_can_be_fetched_again()
    {
        await Succeed([.. Align("shop"), "--data", "plants.csv", "--fill", "light", "--from", "name,plant", .. Brief]);
        foreach (var file in new[] { "a.csv", "a.tsv", "a.xlsx", "a.parquet" })
        {
            string[] submit = ["submit", "plants.csv", "--model", "shop", "--out", file];
            await Succeed(submit);
            Assert.Contains("holds 90 of 90", await Succeed(submit));
            Assert.Matches("16 answers .*, 74 filled cells kept",
                await Succeed("submit", file, "--model", "shop", "--out", $"again-{file}"));
        }
        Assert.Equal(File.ReadAllText(_folder["a.csv"]), File.ReadAllText(_folder["again-a.csv"]));
        await Succeed("results", "shop", "--for-import", "--with-doubtful", "--out", "full.csv");
        await Refused("every row has its light already", "submit", "full.csv", "--model", "shop", "--out", "b.csv");
        Assert.StartsWith(Plants[0].Replace(',', '\t'), File.ReadAllText(_folder["a.tsv"]));
    }

    [SlowFact]
    public async Task A_cluster_that_loses_a_host_gives_the_same_weights_and_serves_rows_as_json()
    {
        string[] longer = ["--set", "stages.1.steps=24", "--set", "stages.1.stop_on_drift=false"];
        await Succeed([.. Fill("alone"), .. longer]);
        await Succeed("results", "alone", "--short", "--out", "alone.jsonl");
        await Succeed("cluster", "up", "--silos", "3", "--detach", "--port", "0", "--serve", "shop=alone");
        var state = JsonNode.Parse(File.ReadAllText(
            Path.Combine(ConsoleProcess.StateOf(_folder.Path), "selfjudge", "cluster", "cluster.json")))!;
        int[] silos = [.. state["silos"]!.AsArray().Select(silo => (int)silo!["process_id"]!)];
        Task<string> starting;
        using (var gate = new RunGate(_folder["shop"], silos))
        {
            starting = Succeed([.. Fill("shop"), .. longer, "--detach"]);
            using var limit = new CancellationTokenSource(ConsoleProcess.Limit);
            while (!gate.AdvanceTo(5) && !starting.IsFaulted)
                await Task.Delay(TimeSpan.FromMilliseconds(20), limit.Token);
            using var host = System.Diagnostics.Process.GetProcessById(silos[1]);
            host.Kill();
            Assert.False(File.Exists(_folder["shop/result.json"]));
        }
        await starting;
        await Succeed("results", "shop", "--wait", "--short", "--out", "shop.jsonl");
        Assert.Equal(File.ReadAllBytes(_folder[$"alone/{Weights}"]), File.ReadAllBytes(_folder[$"shop/{Weights}"]));
        Assert.Equal(Cells("alone.jsonl", "label"), Cells("shop.jsonl", "label"));

        using var http = new HttpClient { BaseAddress = new Uri($"{state["pages"]}") };
        var row = JsonSerializer.Serialize(Plants[0].Split(',').Zip(Plants[90].Split(',')).Reverse().ToDictionary());
        using var reply = await http.PostAsJsonAsync("/v1/chat/completions",
            new { model = "shop", messages = new[] { new { role = "user", content = row } } });
        var message = JsonNode.Parse(await reply.Content.ReadAsStringAsync())!["choices"]![0]!["message"]!;
        Assert.Equal(Cells("alone.jsonl", "label")[^1], $"{message["content"]}".Trim());

        // The column "item" is no part of a prompt, but it is what people search for.
        var said = await Succeed("submit", "plants.csv", "--model", "shop", "--learn", "next", "--detach");
        var page = said.Split("its page: ")[1].Split('\n')[0].Trim();
        Assert.Contains("80: name: Rambler", await http.GetStringAsync($"{page}/prompts?q=P-381"));
        Assert.Contains("Compared with SFT", await http.GetStringAsync("/"));
    }

    private static string[] Align(string run) => ["align", "--model", TestData.Path("llama"), "--out", run];

    private static string[] Fill(string run) =>
        [.. Align(run), "--data", "plants.csv", "--fill", "label", .. Brief, "--set", "stages.1.steps=2"];

    private List<JsonNode> Rows(string file) =>
        [.. File.ReadLines(_folder[file]).Select(line => JsonNode.Parse(line)!)];

    private List<string> Cells(string file, string column) => Rows(file).ConvertAll(row => $"{row[column]}");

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
