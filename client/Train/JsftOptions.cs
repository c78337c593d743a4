using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.Train;

/// <summary>The options by which <c>jsft</c> changes its recipe. <c>plan --jsft</c> has them too, and so plans the same run.</summary>
internal sealed class JsftOptions
{
    public const string DefaultRecipe = "jsft-files";

    // An adapter needs about ten times the rate of whole weights.
    private const string AdapterRate = "2e-4", Adapter = "{r: 16, alpha: 32, targets: all-linear}";

    private readonly Option<string[]> _templates = new("--judge-template")
    {
        Description = "The name or .yaml file of a judge template; several vote.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly JudgeFormOption _form = new();
    private readonly Option<bool> _lora = new("--lora")
    {
        Description = $"Train the LoRA adapter {Adapter} instead of all weights. With the default recipe, the learning "
            + $"rate becomes {AdapterRate}.",
    };
    private readonly Option<double?> _epochs = Options.OptionalNumber<double>("--epochs", new SettingAttribute(
        "Passes over the training pairs, instead of the recipe's steps. The default is 1 unless --recipe or --set gives a length.")
    {
        MoreThan = 0,
        AtMost = Options.SettingOf<StageRecipe>(nameof(StageRecipe.Epochs)).AtMost,
    });

    public Option[] All => [_templates, _form.Option, _lora, _epochs];

    /// <param name="recipe">The one that the user named; null for the default.</param>
    public static string PathOf(string? recipe) => recipe is null ? ShippedRecipes.PathOf(DefaultRecipe) : ShippedRecipes.Named(recipe);

    public string[] Templates(ParseResult parse) => parse.GetValue(_templates) ?? [];

    /// <summary>The settings that the options stand for. The user's own come last, and so win.</summary>
    public RecipeOverrides Settings(ParseResult parse, string? recipe, RecipeOverrides given)
    {
        var settings = _form.Settings(parse);
        if (parse.GetValue(_lora))
            settings.Add($"stages.0.adapter={Adapter}");
        if (parse.GetValue(_lora) && recipe is null)
            settings.Add($"stages.0.learning_rate={AdapterRate}");
        return [.. settings, .. given];
    }

    /// <summary>The loaded recipe with the steps of its epochs.</summary>
    /// <param name="data">Null where it is not at hand.</param>
    /// <exception cref="UserError">A stage is not supervised.</exception>
    public Recipe WithSteps(ParseResult parse, string? recipe, RecipeOverrides given, Recipe loaded, TrainingData? data)
    {
        if (loaded.Stages.FirstOrDefault(s => s.Spec.Data != StepData.Examples) is { } other)
            throw new UserError($"{PathOf(recipe)}: stage '{other.Name}' is not supervised fine-tuning; run this recipe with: train "
                + $"--recipe {PathOf(recipe)}");
        var isCounted = recipe is not null || given.Has("stages.*.steps");
        if (data is null || isCounted && parse.GetValue(_epochs) is null)
            return loaded;
        return loaded with { Stages = [.. loaded.Stages.Select(s => s with { Steps = Steps(s, data, parse.GetValue(_epochs) ?? 1) })] };
    }

    // An epoch is over when every answer has been there once, or, where a stage has no answers, every pair as a judgment.
    private static int Steps(StageRecipe stage, TrainingData data, double epochs)
    {
        var steps = stage.PolicyExamples > 0 ? epochs * data.Answers.Count / stage.PolicyExamples
            : epochs * data.Pairs.Count / Math.Max(1, stage.JudgePairs);
        return (int)Math.Clamp(Math.Ceiling(steps), 1, int.MaxValue);
    }
}
