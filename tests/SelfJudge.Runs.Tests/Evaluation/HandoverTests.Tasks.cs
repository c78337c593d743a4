using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Evaluation;

public sealed partial class HandoverTests
{
    private static readonly Recipe Plants = new()
    {
        Task = new()
        {
            Fill = "label",
            From = ["name", "plant", "colour", "season", "height", "light", "fragrant", "good for"],
        },
        Data = new() { Pairs = Path.Combine(TestData.RepositoryRoot(), "samples/plants/plants.csv") },
        Judge = new() { Form = JudgeForm.Faithfulness },
        Control = "SFT",
        Stages = TestRuns.SelfJudge().Stages,
    };

    private static readonly ExampleData Data = new(Plants);

    [Theory]
    [InlineData("half", "whole", "Self-Judge", "scores higher than SFT. No figure here shows that answers are right")]
    [InlineData("half", "half", "Self-Judge", "cannot be told from SFT. Most answers still seem to have faults")]
    [InlineData("whole", "half", "SFT", "its score by chrF is lower")]
    [InlineData("half", "copy", "SFT", "loop or copy the row")]
    [InlineData("whole", "false", "SFT", "more of its answers have faults")]
    public async Task Self_play_is_kept_unless_it_did_harm(string before, string after, string kept, string conclusion)
    {
        var rows = Data.HeldOut.ConvertAll(example =>
            new YardstickRow(example.Prompt, null, 0, Answer(example, before), Answer(example, after)));
        var measure = Measure.ByExamples(Plants.Task!, Data.HeldOut);
        var scores = await Task.WhenAll(rows.Select((row, i) => measure.Score(row, i, default)));
        var chosen = AfterSelfPlay(new(measure.Name, rows, scores));
        Assert.Equal(kept, chosen.Model);
        Assert.Contains(conclusion, chosen.Conclusion);
    }

    private static HandoverResult AfterSelfPlay(PairedScores scores)
    {
        var result = Result(true, 0.5, 0.5) with { Task = new TaskSummary(Plants, Data, scores).Result() };
        return new Handover(Plants, result, [], scores).Decide()!;
    }

    private static Completion Answer(TaskExample example, string manner) =>
        new Completion([], [], FinishReason.Stop, 0, 0, manner switch
        {
            "whole" => example.Answer,
            "half" => example.Answer[..(example.Answer.Length / 3)],
            "copy" => example.Prompt[^1].Content,
            _ => $"{example.Answer} Red.",
        });
}
