using SelfJudge.Client.Train;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Tests.Train;

public sealed class RunEndingTests
{
    [Fact]
    public void It_fits_one_screen_however_many_models_were_compared()
    {
        for (var others = 0; others < 30; others++)
        {
            var lines = WordWrap.Of(Ending(low: 0.4, prompts: 100, others), 80).Split('\n');
            Assert.InRange(lines.Length, 10, 22);
            Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
            Assert.Contains(lines, line => line.StartsWith("  Self-Judge ", StringComparison.Ordinal));
            Assert.Contains("next: selfjudge chat --model /runs/r", lines);
        }
    }

    [Theory]
    [InlineData(0.6, 12, "Self-Judge is better than", false)]
    [InlineData(0.4, 12, "12 held-out prompts are too few", true)]
    [InlineData(0.4, 100, "Self-Judge cannot be told from", true)]
    public void A_measured_gain_gets_no_warning_and_few_prompts_are_called_few(double low, int prompts, string said, bool warns)
    {
        var ending = Ending(low, prompts, others: 0);
        Assert.Contains(said, ending, StringComparison.Ordinal);
        Assert.Equal(warns, ending.Contains("warning: Self-Judge may have got worse", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("it wins against it", "it wins\nagainst it")]
    [InlineData("it wins 60 % now", "it wins\n60 % now")]
    [InlineData("in /a/very/long/path now", "in\n/a/very/long/path\nnow")]
    [InlineData("run selfjudge resume run", "run selfjudge resume run")]
    public void Lines_break_between_words(string text, string wrapped) => Assert.Equal(wrapped, WordWrap.Of(text, 10));

    private static string Ending(double low, int prompts, int others)
    {
        string[] stages = [.. Enumerable.Range(0, others).Select(i => $"Stage {i}"), "Self-Judge"];
        var policy = new PolicyResult("", null, new Dictionary<string, double>(), 0.7, [low, 0.9], 7, 0, prompts);
        var result = new RunResult
        {
            RunId = "r",
            Name = "n",
            Seed = 1,
            TotalSeconds = 1,
            Stages = [.. stages.Select(name => new StageResult(name, "self-judge", 1, 1, 1, 1, ""))],
            Policies = [.. stages.Select(name => policy with { Name = name })],
            Health = [.. stages.Select(name => new HealthValue(name, "identical samples", 0.5, "at most 0.333", false))],
            EvaluationJudge = new EvaluationJudgeResult
            {
                Name = "judge",
                Description = "a judge",
                IsIndependent = true,
                Judged = prompts,
                SwapConsistency = null,
                PositionBias = null,
                JudgeMass = null,
            },
            Triplets = TripletCounts.None,
            Recipe = RecipeFile.Render(RunRecipe.Read("smoke", null, [], [], ["evaluation.baseline=start"])),
            Environment = new EnvironmentResult("cpu", 1, "", ""),
        };
        return RunEnding.Of(result, new RunFolder("/runs/r"));
    }
}
