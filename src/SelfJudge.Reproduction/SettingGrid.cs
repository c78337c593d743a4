using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Reproduction;

/// <summary>The settings of a method that are tried on validation prompts. Methods of the same kind try the same settings.</summary>
/// <param name="Recipe">The name of the recipe file, without its extension.</param>
/// <param name="Stages">The stages to which the settings apply; the last one's model is measured.</param>
/// <param name="Betas">The betas of the preference loss; empty for a method without one.</param>
/// <param name="Metric">Gold score of answers, or accuracy as a judge.</param>
public sealed record SettingGrid(string Recipe, IReadOnlyList<string> Stages, IReadOnlyList<double> LearningRates,
    IReadOnlyList<double> Betas, GridMetric Metric = GridMetric.Gold)
{
    /// <summary>The weights of the likelihood prior, in the recipe's unit; empty if no prior is tried.</summary>
    public IReadOnlyList<double> PriorWeights { get; init; } = [];

    private static readonly double[] PreferenceRates = [5e-5, 1e-4, 2e-4, 4e-4, 8e-4], PreferenceBetas = [0.1, 0.3],
        SupervisedRates = [1e-4, 3e-4, 1e-3, 3e-3], PpoRates = [2.5e-5, 5e-5, 1e-4, 2e-4, 4e-4], JudgeRates = [7.5e-4, 1.5e-3, 3e-3, 6e-3],
        TokenPriors = [0, 3, 10, 30, 100];

    /// <summary>
    /// The grids of all methods tuned here. Self-Judge with another judge or with principles reuses Self-Judge's settings, PPO with a
    /// judge's likelihood reuses PPO's, every JSFT model the plain one's rate, and the small and large models the medium one's.
    /// </summary>
    public static IReadOnlyList<SettingGrid> All { get; } =
    [
        new("self-judge", ["Self-Judge"], PreferenceRates, PreferenceBetas),
        new("off-policy", ["Off-policy"], PreferenceRates, PreferenceBetas),
        new("dpo", ["DPO"], PreferenceRates, PreferenceBetas),
        new("dpo-sft", ["DPO from SFT"], PreferenceRates, PreferenceBetas),
        new("rso", ["RSO"], PreferenceRates, PreferenceBetas),
        new("ipo", ["IPO"], PreferenceRates, PreferenceBetas),
        new("slic", ["SLiC"], PreferenceRates, PreferenceBetas),
        new("raft", ["RAFT"], SupervisedRates, []),
        new("rest", ["ReST"], SupervisedRates, []),
        new("ppo", ["PPO"], PpoRates, []),
        new("ppo-8", ["PPO of 8"], PpoRates, []),
        // With the likelihood beside judge or reward, at the rate and beta that are best without.
        new("self-judge-prior", ["Self-Judge with prior"], [1e-4], [0.1]) { PriorWeights = TokenPriors },
        new("rso-prior", ["RSO with prior"], [2e-4], [0.3]) { PriorWeights = TokenPriors },
        new("raft-prior", ["RAFT with prior"], [3e-4], []) { PriorWeights = TokenPriors },
        new("rest-prior", ["ReST with prior"], [3e-4], []) { PriorWeights = TokenPriors },
        // Rounds go three times as far as one stage: their rates are lower ones, and the third round is measured.
        new("iterate", ["Round 1", "Round 2", "Round 3"], [2.5e-5, 5e-5, 1e-4, 2e-4], PreferenceBetas),
        new("rm", ["RM"], SupervisedRates, [], GridMetric.JudgeAccuracy),
        new("judge-only", ["Judge only"], JudgeRates, [], GridMetric.JudgeAccuracy),
        new("jsft", ["JSFT"], JudgeRates, [], GridMetric.JudgeAccuracy),
    ];

    /// <summary>Every setting of the grid, each with a copy of the recipe that uses it.</summary>
    public IEnumerable<(GridSetting Setting, Recipe Recipe)> Of(Recipe recipe) =>
        from rate in LearningRates
        from beta in OrNone(Betas)
        from prior in OrNone(PriorWeights)
        let setting = new GridSetting(rate, beta, prior)
        select (setting, recipe with { Stages = [.. recipe.Stages.Select(s => Stages.Contains(s.Name) ? setting.On(s) : s)] });

    /// <summary>Whether a recipe's stage has a setting.</summary>
    public bool Has(Recipe recipe, GridSetting setting) =>
        recipe.Stages.Single(s => s.Name == Stages[^1]) is var stage && setting.On(stage) == stage;

    private static IEnumerable<double?> OrNone(IReadOnlyList<double> values) => values.Select(v => (double?)v).DefaultIfEmpty();
}

/// <summary>One setting of a grid.</summary>
/// <param name="Beta">The beta of the preference loss; null for a method without one.</param>
/// <param name="PriorWeight">The weight of the likelihood prior added to the judge or reward; null if no prior is tried.</param>
public sealed record GridSetting(double LearningRate, double? Beta, double? PriorWeight)
{
    /// <summary>Returns the stage with this setting applied.</summary>
    public StageRecipe On(StageRecipe stage) => stage with
    {
        LearningRate = LearningRate,
        Loss = Beta is { } beta ? stage.Loss with { Beta = beta } : stage.Loss,
        Prior = PriorWeight is { } weight ? stage.Prior with { Weight = weight } : stage.Prior,
    };
}

/// <summary>The metric by which settings are chosen.</summary>
public enum GridMetric { Gold, JudgeAccuracy }
