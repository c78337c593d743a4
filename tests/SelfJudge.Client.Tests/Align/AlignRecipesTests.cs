using SelfJudge.Hosting.Aligning;

namespace SelfJudge.Client.Tests.Align;

public sealed class AlignRecipesTests
{
    [Theory]
    [InlineData("revision=3", "align")]
    [InlineData("judge.form=pairwise", "align")]
    [InlineData("stages.JSFT.epochs=1", "align")]
    [InlineData("stages.2.steps=5", "align")]
    [InlineData("evaluation.judge=JSFT", "align")]
    [InlineData("stages.Self-Judge.teacher.alone=true", "align")]
    [InlineData("revision=4", "align-probe")]
    [InlineData("judge.form=probe", "align-probe")]
    [InlineData("stages.Self-Judge.steps=5", "align-probe")]
    public void A_setting_of_the_released_plan_keeps_that_plan(string setting, string recipe) =>
        Assert.Equal(recipe, AlignRecipes.Choose(hasPairs: true, isGraded: false, [setting]).Name);
}
