using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Sizes a recipe for a GPU. The shipped ones have a CPU's sizes. What the user has set stays.</summary>
/// <param name="plan">Computes a recipe's memory on the card.</param>
internal sealed class CardSizes(RecipeOverrides settings, Func<Recipe, Task<RunPlan>> plan)
{
    // A plan is an estimate, and counts no other program, so sizes grow only within this share of the memory.
    private const double UsedShare = 0.8;

    // Twice the shipped recipe's steps, so that a stage still has time to settle at its distance.
    private const int FewestSteps = 48;

    // After drift a stage goes back to a checkpoint, so a short stage needs some too.
    private const int FewestCheckpoints = 12;
    private const double CheckpointSeconds = 120;

    private static readonly int[] BatchTokens = [4096, 2048];
    private static readonly int[] PromptFactors = [4, 2];

    /// <summary>The recipe with as many sequences at once as fit, or with a single prompt's if none do.</summary>
    public async Task<Recipe> WithFewerSequences(Recipe recipe)
    {
        while (recipe.Stages[^1].Spec.IsRollout && !settings.Has("model.max_active_sequences")
            && (await plan(recipe)).Stages[^1] is { Fits: false, Batch.ActiveSequences: var active }
            && active > recipe.Stages[^1].Samples)
        {
            var fewer = Math.Max(active / 2, recipe.Stages[^1].Samples);
            recipe = recipe with { Model = recipe.Model with { MaxActiveSequences = fewer } };
        }
        return recipe;
    }

    /// <summary>The recipe with the largest batches for which there is room.</summary>
    public Task<Recipe> WithLargerBatches(Recipe recipe) => Largest(recipe, BatchTokens, (stage, tokens) =>
        IsSet(recipe, stage, "optimizer.max_tokens_per_batch") ? stage
            : stage with { Optimizer = stage.Optimizer with { MaxTokensPerBatch = tokens } });

    /// <summary>A timed recipe with the same work in fewer, larger steps, and the speeds of those steps.</summary>
    /// <param name="prompts">How many the data has; null if they are endless.</param>
    public async Task<(Recipe, RunSpeeds)> WithLargerSteps(Recipe recipe, RunSpeeds speeds, int? prompts)
    {
        var larger = await Largest(recipe, PromptFactors, (stage, factor) =>
            CanGrow(recipe, stage) && stage.Steps / factor >= FewestSteps
                && stage.Prompts * factor <= (prompts ?? int.MaxValue)
                ? stage with { Steps = stage.Steps / factor, Prompts = stage.Prompts * factor } : stage);
        var seconds = speeds.Steps.ToDictionary();
        foreach (var (before, after) in recipe.Stages.Zip(larger.Stages))
            if (after.Prompts != before.Prompts)
                seconds[after.Name] *= (double)after.Prompts / before.Prompts;
        larger = larger.WithEach(stage => WithFewerCheckpoints(recipe, stage, seconds[stage.Name]));
        return (larger, speeds with { Steps = seconds });
    }

    // A teacher is asked between steps, so its stage keeps them.
    private bool CanGrow(Recipe recipe, StageRecipe stage) =>
        stage is { Spec.IsRollout: true, Teacher: null } && !IsSet(recipe, stage, "prompts", "steps", "epochs");

    private StageRecipe WithFewerCheckpoints(Recipe recipe, StageRecipe stage, double stepSeconds)
    {
        var every = (int)Math.Min(CheckpointSeconds / stepSeconds, stage.Steps / FewestCheckpoints);
        return stage.Teacher is not null || IsSet(recipe, stage, "checkpoint_every") ? stage
            : stage with { CheckpointEvery = Math.Max(stage.CheckpointEvery, every) };
    }

    private async Task<Recipe> Largest(Recipe recipe, int[] sizes, Func<StageRecipe, int, StageRecipe> resize)
    {
        // The plan does not count a second model that reads for the probe.
        foreach (var size in recipe.Judge.Probe.Reader is null ? sizes : [])
        {
            var larger = recipe.WithEach(stage => resize(stage, size));
            if (!larger.Stages.SequenceEqual(recipe.Stages) && await plan(larger) is var planned
                && planned.Stages.All(stage => stage.DeviceBytes <= UsedShare * planned.Memory))
                return larger;
        }
        return recipe;
    }

    private bool IsSet(Recipe recipe, StageRecipe stage, params string[] keys) =>
        keys.Any(key => settings.Touches(recipe, stage.Name, key));
}
