using System.Globalization;
using SelfJudge.Answering;
using SelfJudge.Hosting.Aligning;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Tests.Align;

public sealed class TimeBudgetTests
{
    private static readonly RunSpeeds Speeds =
        new(new Dictionary<string, double> { ["JSFT"] = 18, ["DPO"] = 22, ["Self-Judge"] = 30 }, 0.5, 0.4, 0.9);

    // As if the epochs came to these steps.
    private static readonly Recipe Recipe = RecipeFile.Load(ShippedRecipes.PathOf("align"),
        ["stages.JSFT.epochs=0", "stages.JSFT.steps=200", "stages.DPO.epochs=0", "stages.DPO.steps=100"]);

    [Theory]
    [InlineData(10)]
    [InlineData(60)]
    [InlineData(60 * 24)]
    public void The_planned_run_takes_its_time_and_no_more_epochs_than_the_recipe_allows(int minutes)
    {
        var budget = Budget();
        var fitted = budget.Fit(Recipe, TimeSpan.FromMinutes(minutes));
        Assert.InRange(budget.Seconds(fitted) / 60 / minutes, 0.95, 1.05);
        Assert.InRange(fitted.Stages[0].Steps, 2, 200);
        Assert.InRange(fitted.Stages[1].Steps, 2, 100);
    }

    [Fact]
    public void What_the_user_has_set_stays_and_sampling_gets_the_rest()
    {
        var budget = Budget("stages.0.epochs", "evaluation.prompts");
        var fitted = budget.Fit(Recipe, TimeSpan.FromHours(2));
        Assert.Equal((200, 500), (fitted.Stages[0].Steps, fitted.Evaluation!.Prompts));
        Assert.InRange(budget.Seconds(fitted), 7200 - 15, 7200 + 15);
    }

    [Fact]
    public void A_time_that_is_too_short_is_refused_with_the_least() => Assert.Contains("the smallest run takes about 6 min",
        Assert.Throws<UserError>(() => Budget().Fit(Recipe, TimeSpan.FromMinutes(1))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData("evaluation.prompts")]
    public void A_refusal_lists_the_parts_and_advises_a_time_that_is_enough(string set)
    {
        var budget = Budget(set);
        var planning = TimeSpan.FromMinutes(3);
        var lines = Assert.Throws<UserError>(() => budget.Fit(Recipe, TimeSpan.FromMinutes(4), planning)).Message.Split('\n');
        Assert.Equal(["JSFT", "DPO", "Self-Judge", "checks of the judge and evaluation"], lines[1..^1].Select(l => l.Split(':')[0].Trim()));

        var advised = TimeSpan.FromMinutes(int.Parse(lines[^1].Split(' ')[2].TrimEnd('m', ','), CultureInfo.InvariantCulture));
        Assert.InRange(budget.Seconds(budget.Fit(Recipe, advised, planning)) / (advised - planning).TotalSeconds, 0.9, 1.1);
    }

    [Theory]
    [InlineData("1h", 3600.0)]
    [InlineData("1h30m", 5400.0)]
    [InlineData("2.5H", 9000.0)]
    [InlineData("45 min", 2700.0)]
    [InlineData("90s", 90.0)]
    [InlineData("60", null)]
    [InlineData("0m", null)]
    [InlineData("-1h", null)]
    [InlineData("1,5h", null)]
    [InlineData("99999999999999999999d", null)]
    public void A_time_has_a_unit(string text, double? seconds) => Assert.Equal(seconds, Duration.Parse(text)?.TotalSeconds);

    private static TimeBudget Budget(params string[] set) =>
        new(Speeds, 230, 230, [.. set.Except([""]).Select(key => $"{key}=1")]);
}
