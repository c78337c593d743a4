using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Tests.Recipes;

public sealed class JudgeFormTests
{
    private const string Yaml = """
        data: {world_pairs: 10}
        stages:
          - {name: JSFT, method: jsft, steps: 1, learning_rate: 1e-3, judge_pairs: 1}
          - {name: Last, method: self-judge, from: JSFT, steps: 1, learning_rate: 1e-3, prompts: 1}
        """;

    [Fact]
    public void A_recipe_without_revision_and_form_learns_as_it_always_did()
    {
        var recipe = Parse();
        Assert.Equal((2, JudgeForm.Pairwise, 0, false),
            (recipe.Revision, recipe.FormOf(recipe.Stages[0]), recipe.NegativesOf(recipe.Stages[0]),
                recipe.StopsOnDrift(recipe.Stages[1])));
        var third = Parse("revision=3");
        Assert.Equal((0.25, true), (third.NegativesOf(third.Stages[0]), third.StopsOnDrift(third.Stages[1])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, "revision=3")]
    [InlineData(true, "stages.JSFT.optimizer.share_passes=true")]
    [InlineData(false, "revision=3", "stages.JSFT.optimizer.share_passes=false")]
    public void Cores_share_passes_from_revision_3_on_unless_the_stage_decides(bool shares, params string[] settings)
    {
        var recipe = Parse(settings);
        Assert.Equal(shares, recipe.SharesPasses(recipe.Stages[0]));
    }

    [Fact]
    public void The_form_chooses_the_counterparts_of_built_in_templates_and_survives_being_stored()
    {
        var recipe = Parse("judge.form=pointwise", "stages.Last.judge_templates=[world-honest, ultrafeedback-honesty-rationale]");
        Assert.Equal(["world-pointwise"], recipe.Judge.Templates);
        Assert.Equal(["world-honest-pointwise", "ultrafeedback-honesty-pointwise"], recipe.TemplatesOf(recipe.Stages[1]));
        var stored = RecipeFile.Render(recipe);
        Assert.Equal(stored, RecipeFile.Render(RecipeFile.ParseOfRun(stored, "stored")));
        Assert.Equal(["world"], RecipeFile.Parse(stored, "stored", ["judge.form=pairwise"]).Judge.Templates);
    }

    [Fact]
    public void Every_built_in_template_has_a_counterpart_of_the_same_principle() => Assert.All(JudgeTemplate.BuiltIn, pairwise =>
    {
        var counterpart = JudgeTemplate.ByName(PointwiseTemplates.InForm(pairwise.Name, JudgeForm.Pointwise));
        Assert.Equal((JudgeForm.Pointwise, pairwise.Principle), (counterpart.Form, counterpart.Principle));
    });

    [Theory]
    [InlineData("judge.templates=[world, world-pointwise]", "templates that vote together must have the same form")]
    [InlineData("judge={form: pairwise, templates: [instructions-pointwise]}", "is pointwise, but the form is pairwise")]
    [InlineData("judge.endpoints=[{name: e, address: 'https://h/v1', model: m, templates: [world-pointwise]}]", "compares pairs")]
    [InlineData("control=Last", "control: 'Last' is not a stage before the last one")]
    public void What_cannot_work_is_refused(string setting, string message) =>
        Assert.Contains(message, Assert.Throws<RecipeException>(() => Parse(setting)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("length:shorter", "length")]
    [InlineData("./length:shorter", null)]
    [InlineData(@"c:\models\judge", null)]
    public void A_kind_stands_before_a_colon_and_a_path_stays_a_path(string named, string? kind) =>
        Assert.Equal(kind, JudgeRef.Parse(named, Parse())!.Kind);

    private static Recipe Parse(params string[] settings) => RecipeFile.Parse(Yaml, "recipe", settings);
}
