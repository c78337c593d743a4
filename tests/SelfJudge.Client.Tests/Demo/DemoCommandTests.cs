using SelfJudge.Client.Demo;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Tests.Demo;

public sealed class DemoCommandTests
{
    [Fact]
    public void All_adds_the_papers_plain_judge_and_leaves_the_rest()
    {
        var demo = RecipeFile.Load(ShippedRecipes.PathOf("demo"));
        var all = DemoCommand.WithPlainJudge(demo);
        var (own, plain) = (demo.Stages.Single(s => s.Name == "JSFT"), all.Stages.Single(s => s.Name == "JSFT plain"));
        Assert.Equal(demo.Stages, all.Stages.Where(s => s != plain));
        Assert.Equal((own.Steps, own.JudgePairs, false, false), (plain.Steps, plain.JudgePairs, plain.Rationale, plain.IsEvaluated));
        Assert.Equal(new PartWeights { PerToken = true }, plain.LossWeights);
        // A recipe that a run accepts.
        Assert.Equal(RecipeFile.Render(all), RecipeFile.Render(RecipeFile.Parse(RecipeFile.Render(all), "all")));
    }
}
