using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>How the prompts of a step are spread over the model hosts of a cluster.</summary>
public sealed record RolloutRecipe
{
    [Setting("Split a step's prompts into this many parts, so that up to this many model hosts sample and judge. Results do not "
        + "change.", AtLeast = 1, AtMost = 4096)]
    public int Shards { get; init; } = 1;
}
