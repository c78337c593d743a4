using SelfJudge.Hosting.Aligning;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.World;

namespace SelfJudge.Client.Tests.Align;

public sealed class AlignPlannerTests
{
    private static readonly Recipe Recipe = RecipeFile.Load(ShippedRecipes.PathOf("align-probe"),
        ["stages.DPO.epochs=0", "stages.DPO.steps=100", "stages.DPO.measure_every=5"]);

    [Theory]
    [InlineData("data.prompts=DPO/prompts.jsonl", false)]
    [InlineData("name=DPO", false)]
    [InlineData("stages.DPO.steps=3", true)]
    [InlineData("stages.0.steps=3", true)]
    [InlineData("evaluation={rejection: [DPO]}", true)]
    public void Few_pairs_get_a_control_only_if_a_setting_is_for_it(string setting, bool hasControl)
    {
        var data = RecipeData.Load(new DataRecipe { WorldPairs = 20 }, 1);
        var draft = new PlanDraft(Recipe, data, HasOptionalStages: true);
        var planner = new AlignPlanner(draft, PlanFolder.Llama, [setting], new FixedMachine());
        Assert.Equal(hasControl, planner.ForLabels(Recipe).Control is not null);
    }

    [Theory]
    [InlineData("stages.DPO.measure_every=5", 5)]
    [InlineData("stages.0.measure_every=5", 5)]
    [InlineData("stages=[{measure_every: 5}]", 5)]
    [InlineData("stages.1.measure_every=5", 10)]
    public void A_stages_key_stays_however_the_stage_is_named(string setting, int measureEvery)
    {
        var speeds = new RunSpeeds(Recipe.Stages.ToDictionary(stage => stage.Name, _ => 1.0), 0.1, 0.1, 0.1);
        var budget = new TimeBudget(speeds, 8, 8, [setting]) { Pairs = 80 };
        Assert.Equal(measureEvery, budget.Fit(Recipe, TimeSpan.FromHours(1)).Stages[0].MeasureEvery);
    }

    [Theory]
    [InlineData("stages.1.steps=10", "stages.1.steps")]
    [InlineData("revision='3'", "revision")]
    [InlineData("evaluation.judge=./JSFT/model", null)]
    [InlineData("judge.form='probe'", null)]
    public void The_key_that_chose_the_recipe_is_named(string setting, string? key) =>
        Assert.Equal(key, AlignRecipes.Choose(hasPairs: true, isGraded: false, [setting]).DecidedBy);
}
