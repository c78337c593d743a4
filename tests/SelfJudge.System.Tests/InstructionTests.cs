using System.Text.Json;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class InstructionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task An_evaluation_goes_on_from_its_file_and_its_answers_score_the_same_without_the_model()
    {
        string[] command = ["evaluate", "ifeval", "--questions", Questions(), "--model", TestData.Path("llama"), "--out", "whole"];
        await Succeed(command);
        var lines = File.ReadAllLines(_folder["whole/answers.jsonl"]);
        Assert.DoesNotContain("Zanzibar", string.Concat(lines));
        File.WriteAllText(_folder["whole/answers.jsonl"], $"{lines[0]}\n{lines[1][..20]}");
        Assert.Contains("3 prompts, 1 answered already", await Succeed(command));
        Assert.Equal(lines.Order(), File.ReadAllLines(_folder["whole/answers.jsonl"]).Order());
        var printed = await Succeed([.. command[..4], "--answers", "whole/answers.jsonl", "--out", "again"]);
        Assert.Matches(@"prompt-level strict +0\.0000 .*\ninstruction-level strict +0\.5000 ", printed);
        Assert.All(printed.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(File.ReadAllText(_folder["whole/ifeval.json"]), File.ReadAllText(_folder["again/ifeval.json"]));
        Assert.Contains("answers.jsonl:1: made with other", (await _folder.Client([.. command, "--samples", "2"])).Errors);
        Assert.Contains("--answers and --model contradict", (await _folder.Client([.. command, "--answers", "x"])).Errors);
    }

    [Theory]
    [InlineData("--seeds", "2", "--seeds does not go with --model")]
    [InlineData("--set", "seed=2", "write stages.NAME.key=value")]
    [InlineData("--set", "stages.Self-Judge.stepz=2", "unknown key")]
    public async Task The_demo_on_a_model_refuses_a_wrong_option_before_any_work(string option, string value, string message)
    {
        Assert.Contains(message, (await _folder.Client("demo", "--model", TestData.Path("llama"), "--out", "demo", option, value)).Errors);
        Assert.False(Directory.Exists(_folder["demo"]));
    }

    [SlowFact]
    public async Task The_demo_on_a_model_goes_on_after_a_kill_and_measures_every_stage()
    {
        string[] command = ["demo", "--model", TestData.Path("llama"), "--quick", "--questions", Questions(), "--out", "demo"];
        await using (var first = _folder.StartClient(command))
        {
            await first.Until(() => File.Exists(_folder["demo/3-judge/recipe.yaml"]), "the third stage");
            await first.Kill();
        }
        Assert.DoesNotContain("run 2-dpo", await Succeed(command));
        var figures = JsonElement.Parse(File.ReadAllText(_folder["demo/figures.json"]));
        Assert.Equal([10, 7, 8], figures.GetProperty("tables").EnumerateArray().Select(t => t.GetProperty("rows").GetArrayLength()));
        Assert.Distinct(figures.GetProperty("costs").EnumerateArray().Where(c => c.GetProperty("model").GetString() != "4-self-judge")
            .Select(c => c.GetProperty("text_loss").GetDouble())); // a judge at chance may give Self-Judge nothing to learn
        Assert.DoesNotContain("chosen", File.ReadAllText(_folder["demo/data/4-self-judge.jsonl"]));
        Assert.DoesNotContain("Zanzibar", File.ReadAllText(_folder["demo/report.html"]));
        Assert.Contains("holds a demo with another", (await _folder.Client([.. command, "--seed", "2"])).Errors);
    }

    // The small model keeps the first instruction and never the second.
    private string Questions() => _folder.Write("questions.jsonl", Enumerable.Range(7, 3).Select(key =>
        $$"""{"key":{{key}},"prompt":"Zanzibar {{key}}","instruction_id_list":["keywords:forbidden_words","detectable_format:title"],"kwargs":[{"forbidden_words":["quartz"]},{}]}"""));

    private async Task<string> Succeed(string[] command)
    {
        var ended = await _folder.Client(command);
        Assert.True(ended.ExitCode == 0, $"{ended}");
        return ended.Output;
    }
}
