using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Tests.Stages;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Evaluation;

public sealed partial class HandoverTests
{
    private static readonly Recipe Recipe = (TestRuns.SelfJudge() with
    {
        Revision = 3,
        Control = "DPO",
        Evaluation = new EvaluationRecipe(),
        Stages = [new StageRecipe { Name = "DPO", Method = StageMethod.Dpo, Steps = 1, LearningRate = 1e-3, Prompts = 1 },
            TestRuns.SelfJudge().Stages[0] with { From = "DPO", Prompts = 16 }],
    }).Completed();

    [Theory]
    [InlineData(true, 0.60, 0.3, "Self-Judge", "Self-Judge helped, and its model is the result: it wins 60.0 % (55.0–65.0) against DPO")]
    [InlineData(true, 0.52, 0.3, "Self-Judge", "but it cannot be told from its control")]
    [InlineData(true, 0.49, 0.3, "DPO", "The result is the DPO model; Self-Judge did not help")]
    [InlineData(true, 0.52, 0.7, "start", "Training made the model worse")]
    [InlineData(true, 0.45, 0.56, "start", "Training made the model worse")]
    [InlineData(false, 0.90, 0.3, "Self-Judge", "the judge that it was trained against, and that is no evidence of a gain")]
    [InlineData(false, 0.40, 0.7, "DPO", "in the opinion of the run's own judge")]
    public void The_win_rates_choose_and_the_sentence_says_whose_they_are(bool independent, double last, double start, string model,
        string said)
    {
        var decided = new Handover(Recipe, Result(independent, last, start), Rows(0)).Decide()!;
        Assert.Equal(model, decided.Model);
        Assert.Contains(said, decided.Conclusion, StringComparison.Ordinal);
    }

    [Fact]
    public void A_model_that_drifted_is_not_handed_over_however_well_it_is_judged()
    {
        var decided = new Handover(Recipe, Result(true, 0.9, 0.3), Rows(0.1)).Decide()!;
        Assert.Equal("The result is the DPO model; the samples of Self-Judge drifted at step 4 (the share of echoes went from 0.02 to "
            + "0.17).", decided.Conclusion);
        Assert.Contains("learning_rate", decided.Remedy!, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stage_that_ends_below_its_start_is_not_announced_as_a_success()
    {
        var plain = Recipe with { Control = null, Evaluation = new EvaluationRecipe { Baseline = "start" } };
        var result = Result(true, 0.6, 0.5) with
        {
            Recipe = RecipeFile.Render(plain),
            Policies = [Policy("start", 0.5), Policy("DPO", 0.7), Policy("Self-Judge", 0.6)],
        };
        Assert.StartsWith("Self-Judge ended below DPO, which it started from", Headline.Of(result).Outcome!, StringComparison.Ordinal);
    }

    private static List<MetricsRow> Rows(double echoes) =>
        [.. Enumerable.Range(1, 4).Select(step => DriftTests.Row(step, DriftWatch.Echoes, step == 4 ? 3 * echoes : 0))];

    private static PolicyResult Policy(string name, double rate) =>
        new(name, null, new Dictionary<string, double>(), rate, [rate - 0.05, rate + 0.05], 10, 0, 100);

    private static RunResult Result(bool independent, double last, double start) => new()
    {
        RunId = "run",
        Name = "run",
        Seed = 1,
        TotalSeconds = 1,
        Stages = [.. Recipe.Stages.Select(s => new StageResult(s.Name, s.Spec.Name, 1, 1, 1, 1, ""))],
        Policies = [Policy("start", start), Policy("DPO", 0.5) with { WinRateCi95 = [0.5, 0.5] }, Policy("Self-Judge", last)],
        EvaluationJudge = new EvaluationJudgeResult
        {
            Name = "judge",
            Description = "a judge",
            IsIndependent = independent,
            Judged = 100,
            SwapConsistency = null,
            PositionBias = null,
            JudgeMass = null,
        },
        Triplets = TripletCounts.None,
        Recipe = RecipeFile.Render(Recipe),
        Environment = new EnvironmentResult("cpu", 1, "", ""),
    };
}
