using SelfJudge.Hosting;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Train;

[Collection(nameof(Alone))]
public sealed class LineageTests
{
    [SlowFact]
    public async Task A_lines_sample_answers_are_held_to_its_labels()
    {
        using var folder = new TemporaryFolder();
        await using var client = await SelfJudgeClient.StartAsync();
        string[] labels = ["card", "loan", "fee"];
        var first = await Teach(TestData.Path("llama"), rows: 30);
        var second = await Teach(first, rows: 33);

        var answers = Lineage.Find(new(second))!.Runs().SelectMany(run => run.Answers).ToList();
        Assert.Equal(6, answers.Count);
        Assert.All(answers, answer => Assert.Contains(answer.Trim(), labels));

        async Task<string> Teach(string model, int rows)
        {
            var sheet = folder.In($"{rows}.csv");
            var examples = Enumerable.Range(0, rows).Select(n => $"Why {n}?,{labels[n % 3]}");
            File.WriteAllLines(sheet, examples.Prepend("question,answer"));
            var run = await client.AlignAsync(new()
            {
                Model = model,
                Data = [sheet],
                Output = folder.In($"run-{rows}"),
                Settings = ["stages.0.steps=1"],
            });
            await run.WaitAsync();
            return run.Folder;
        }
    }
}
