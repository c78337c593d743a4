using System.Net.Http.Json;
using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

// Each day is measured, a bad one is not handed on, and the served model follows.
public sealed partial class LearningBatchTests
{
    private const string Rejected = "stages/Graded/adapter_model.safetensors";

    // At its usual temperature, the model's samples would all tie, and teach nothing.
    private static readonly string[] Spoiled = ["--learning-rate=5", "--temperature=2"];

    [SlowFact]
    public async Task A_day_that_the_grader_finds_worse_is_not_handed_on_unless_its_user_wants_it()
    {
        await TrainByGrader();
        await Succeed(Day("run", "monday", "--temperature", "1.2", "--learning-rate", "1e-9"));
        var said = await Succeed(Day("monday", "tuesday", Spoiled));

        Assert.Equal("no_clear_change", $"{Yardstick("monday")["verdict"]}");
        Assert.Equal($"{Yardstick("monday")["after"]}", $"{Yardstick("tuesday")["before"]}");
        Assert.Contains("tuesday is rejected", said);
        Assert.Contains("tuesday is rejected", await Succeed("results", "tuesday", "--out", "answers.csv"));
        Assert.Matches("tuesday +batch +tuesday.txt +rejected +16/16", await Succeed("jobs"));
        Assert.Equal(Hashes("monday")[Weights], Hashes("tuesday")[Weights]);

        await Succeed(Day("tuesday", "wednesday"));
        Assert.Equal("monday", $"{Yardstick("wednesday")["earlier"]}");
        Assert.Equal(Hashes("monday")[Weights], Hashes("wednesday")["stages/tuesday/adapter_model.safetensors"]);
        Assert.DoesNotMatch(@"temperature: (1\.2|2)|learning_rate: 5\n",
            File.ReadAllText(_folder["wednesday/recipe.yaml"]));

        await Succeed("runs", "accept", "tuesday");
        Assert.Equal(Hashes("tuesday")[Rejected], Hashes("tuesday")[Weights]);
        Assert.NotEqual(Hashes("monday")[Weights], Hashes("tuesday")[Weights]);
        Assert.DoesNotContain("rejected", await Succeed("show", "tuesday"));

        await Succeed(Day("monday", "unmeasured", "--no-yardstick"));
        Assert.Null(SmallRun.Result(_folder["unmeasured"])["yardstick"]);
        await Refused("only a cluster", Day("monday", "new", "--serve-as", "shop"));
    }

    [SlowFact]
    public async Task The_served_model_follows_the_sound_days_while_requests_flow_and_after_a_restart()
    {
        await TrainByGrader();
        var port = FreePort.Next();
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}/v1/") };
        await Succeed("cluster", "up", "--silos=2", "--serve=shop=run", $"--port={port}", "--detach");
        await Refused("is served as shop", "runs", "delete", "run");
        await Refused("shop stays as it is", "cluster", "serve", "shop=.");

        await Succeed(Day("run", "monday", "--serve-as=shop", "--detach", "--temperature=2"));
        await Succeed(Day("monday", "tuesday", ["--serve-as=shop", "--detach", .. Spoiled]));
        await Succeed(Day("tuesday", "wednesday", "--serve-as=shop", "--detach"));
        var week = Succeed("results", "wednesday", "--wait", "--out", "answers.csv");
        HashSet<(string Run, string Text)> replies = [];
        for (; !week.IsCompleted; await Task.Delay(50))
            replies.Add(await Ask());
        await week;
        Assert.Equal("wednesday", (await Ask()).Run);
        Assert.DoesNotContain(replies, reply => reply.Run == "tuesday");
        Assert.Distinct(replies.Select(reply => reply.Run));

        await Succeed("cluster", "serve", "shop=monday");
        var before = await Ask();
        await Succeed("cluster", "down");
        await Refused("is served as shop", "runs", "delete", "monday");
        await Succeed("runs", "delete", "run");
        await Succeed("cluster", "up", "--detach");
        Assert.Equal(("monday", before.Text), await Ask());

        await Succeed("cluster", "down");
        await Succeed("cluster", "up", "--silos=1", "--serve=shop=wednesday", $"--port={port}", "--detach");
        Assert.Equal("wednesday", (await Ask()).Run);
        Assert.Contains("nothing is served", await Succeed("cluster", "serve", "--remove", "shop"));
        await Succeed("runs", "delete", "monday", "wednesday");

        async Task<(string Run, string Text)> Ask()
        {
            using var reply =
                await http.PostAsJsonAsync("completions", new { model = "shop", prompt = "Hi", seed = 1 });
            var body = JsonNode.Parse(await reply.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
            return ($"{body["system_fingerprint"]}", $"{body["choices"]![0]!["text"]}");
        }
    }

    private JsonNode Yardstick(string run) => SmallRun.Result(_folder[run])["yardstick"]!;

    private Task<string> TrainByGrader() =>
        Succeed(["align", "--model", TestData.Path("llama"), "--prompts", Stories(400), "--grader", "regex:^ ?[a-h]",
            "--out", "run", .. SmallRun.Set("stages.0.steps=8", "stages.0.learning_rate=0.01", "evaluation.prompts=2",
                "sampling.max_new_tokens=4", "answer_tokens=4", "model.dialogue_template=plain",
                "stages.0.stop_on_drift=false")]);

    private string[] Day(string earlier, string day, params string[] more) =>
        ["submit", _folder.Write($"{day}.txt", Enumerable.Range(500, 16).Select(n => $"Tell story {n}")),
            "--model", earlier, "--learn", day, .. more];
}
