using SelfJudge.Preferences.Randomness;

namespace SelfJudge.World;

/// <summary>All prompts of a world, divided once and for all into training, validation and test prompts.</summary>
public sealed class WorldPrompts
{
    public const int TestCount = 640;
    public const int ValidationCount = 320;

    // The division does not follow the run's seed: what was never tuned on stays that way.
    private const ulong SplitSeed = 20240207;

    private readonly Lazy<Dictionary<string, WorldPrompt>> _byText;

    internal WorldPrompts(IEnumerable<WorldPrompt> all)
    {
        All = [.. all];
        _byText = new(() => All.DistinctBy(p => p.Text).ToDictionary(p => p.Text));
        foreach (var kind in All.GroupBy(p => p.Kind).Select(g => Shuffled([.. g])))
        {
            var test = (int)Math.Round((double)TestCount * kind.Length / All.Count);
            var validation = (int)Math.Round((double)ValidationCount * kind.Length / All.Count);
            Test.AddRange(kind[..test]);
            Validation.AddRange(kind[test..(test + validation)]);
            TrainByFamily.Add(kind[(test + validation)..]);
        }
    }

    /// <summary>Every prompt of the world.</summary>
    public IReadOnlyList<WorldPrompt> All { get; }

    /// <summary>Prompts that training and tuning never see; families in proportion.</summary>
    public List<WorldPrompt> Test { get; } = [];

    /// <summary>Prompts for tuning and for curves during training.</summary>
    public List<WorldPrompt> Validation { get; } = [];

    /// <summary>Training prompts, family by family.</summary>
    public List<WorldPrompt[]> TrainByFamily { get; } = [];

    /// <summary>The prompt with the given text, from any world (no two worlds share a prompt); null if there is none.</summary>
    public static WorldPrompt? Find(string text) =>
        BuiltInWorld.All.Select(w => w.Prompts._byText.Value.GetValueOrDefault(text)).FirstOrDefault(p => p is not null);

    /// <summary>A training prompt: a family drawn uniformly, then one of its prompts.</summary>
    public WorldPrompt Draw(CounterRandom random) => random.Pick(random.Pick(TrainByFamily));

    private static WorldPrompt[] Shuffled(WorldPrompt[] prompts) =>
        [.. CounterRandom.Permutation(prompts.Length, Seeds.Derive(SplitSeed, prompts[0].Kind)).Select(i => prompts[i])];
}
