using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Evaluation;

public sealed class TaskCheckTests
{
    private static readonly Recipe Recipe = new()
    {
        Task = new()
        {
            Fill = "label",
            From = ["name", "plant", "colour", "season", "height", "light", "fragrant", "good for"],
        },
        Data = new() { Pairs = Path.Combine(TestData.RepositoryRoot(), "samples/plants/plants.csv") },
        Judge = new() { Form = JudgeForm.Faithfulness },
        Control = "SFT",
    };

    private static readonly ExampleData Data = new(Recipe);

    [Theory]
    [InlineData("half", "whole", "Self-Judge", "scores higher than SFT. No figure here shows that answers are right")]
    [InlineData("half", "half", "Self-Judge", "cannot be told from SFT. Most answers still seem to have faults")]
    [InlineData("whole", "half", "SFT", "its score by chrF is lower")]
    [InlineData("half", "copy", "SFT", "loop or copy the row")]
    [InlineData("whole", "false", "SFT", "more of its answers have faults")]
    public void Self_play_is_kept_unless_it_did_harm(string before, string after, string kept, string conclusion)
    {
        var chosen = new TaskCheck(Recipe, Data, Answers("SFT", before), Answers("Self-Judge", after)).Choose(null)!;
        Assert.Equal(kept, chosen.Model);
        Assert.Contains(conclusion, chosen.Conclusion);
    }

    private static HeldOutAnswers Answers(string model, string manner) => new(model, Data.HeldOut.ConvertAll(example =>
        new Completion([], [], FinishReason.Stop, 0, 0, manner switch
        {
            "whole" => example.Answer,
            "half" => example.Answer[..(example.Answer.Length / 3)],
            "copy" => example.Prompt[^1].Content,
            _ => $"{example.Answer} Red.",
        })));
}
