using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.World;

namespace SelfJudge.Runs.Worlds;

/// <summary>All that runs and grains ask of the built-in worlds.</summary>
internal static class WorldGateway
{
    public static IPairJudge Oracle => OracleJudge.Instance;

    public static TextTokenizer TokenizerOf(WorldName world) => WorldTokenizer.Create(world);

    public static string NameOf(WorldName world) => $"{BuiltInWorld.Of(world)}";

    public static int VocabularyOf(WorldName world) => BuiltInWorld.Of(world).Words.Count;

    /// <summary>A recipe's data: a world's if it names one, and else its files.</summary>
    public static TrainingData Load(DataRecipe data, ulong seed, HeldOutSplit split, int revision, bool withRows,
        PromptHistory? history = null)
    {
        if (data.WorldPairs == 0)
            return new FileTrainingData(data, seed, revision, withRows, history ?? new());
        var world = RecipeData.Load(data, seed, split, revision);
        world.FirstPrompt = history?.Drawn ?? 0;
        return world;
    }

    /// <summary>The data of the world whose words a tokenizer has; null if it is no world's.</summary>
    public static TrainingData? DataOf(TextTokenizer tokenizer) =>
        WorldTokenizer.WorldOf(tokenizer) is { } world ? RecipeData.Load(new DataRecipe { WorldPairs = 1, World = world.Name }, 1) : null;

    /// <summary>The oracle's score of answers to a prompt; null if the prompt belongs to no world.</summary>
    public static Func<string, double>? ScorerOf(string prompt) =>
        WorldPrompts.Find(prompt) is { } known ? answer => known.Score(answer).Mean : null;

    /// <summary>The prompts on which a run in a world is evaluated; null for a run on other data.</summary>
    public static IReadOnlyList<IReadOnlyList<Turn>>? HeldOutPrompts(Recipe recipe) =>
        HeldOut(recipe)?.ConvertAll(WorldTrainingData.ToTurns);

    /// <summary>A policy's answers to a run's held-out prompts, with the oracle's scores if the run is in a world.</summary>
    public static PolicyScores Score(Recipe recipe, string policy, IReadOnlyList<string> answers) => new(policy, HeldOut(recipe), answers);

    private static List<WorldPrompt>? HeldOut(Recipe recipe)
    {
        if (recipe.Data.WorldPairs == 0)
            return null;
        var prompts = BuiltInWorld.Of(recipe.Data.World).Prompts;
        var all = recipe.Evaluation?.Split == HeldOutSplit.Validation ? prompts.Validation : prompts.Test;
        return [.. all.Take(recipe.EvaluatedPrompts ?? int.MaxValue)];
    }
}
