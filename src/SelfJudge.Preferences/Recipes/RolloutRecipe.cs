using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>How the prompts of a step are spread over the model hosts of a cluster.</summary>
public sealed record RolloutRecipe
{
    [Setting("Split a step's prompts into this many parts, so that up to this many model hosts sample and judge. Results do not "
        + "change. 0 takes every host that can hold the model, and is the default from revision 5 on.",
        AtLeast = 0, AtMost = 4096)]
    public int Shards { get; init; } = 1;

    internal int MostHosts => Shards == 0 ? int.MaxValue : Shards;

    internal int ShardsOn(int hosts) => Shards == 0 ? hosts : Shards;
}
