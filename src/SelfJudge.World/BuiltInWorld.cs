using SelfJudge.Preferences.Recipes;

namespace SelfJudge.World;

/// <summary>
/// A small artificial language with all its prompts. Training, judges and evaluation see only its vocabulary and its prompts, which score
/// their own answers.
/// </summary>
public sealed class BuiltInWorld
{
    private readonly Lazy<WorldPrompts> _prompts;
    private readonly Lazy<IReadOnlyList<string>> _words;

    private BuiltInWorld(WorldName name, Func<IEnumerable<WorldPrompt>> prompts, Func<IEnumerable<string>> texts)
    {
        Name = name;
        _prompts = new(() => new WorldPrompts(prompts()));
        _words = new(() => Vocabulary.Of(texts().Concat(Prompts.All.Select(p => p.Text))));
    }

    /// <summary>A world of animals, fruits and numbers, which rewards answers for adding more. Settings are tuned on it.</summary>
    public static BuiltInWorld Meadow { get; } = new(WorldName.Meadow, MeadowPrompt.All, MeadowSentences.Texts);

    /// <summary>A world of trades, wares and routes. Answers are longer, and needless words are penalized. Never used for tuning.</summary>
    public static BuiltInWorld Harbour { get; } = new(WorldName.Harbour, HarbourPrompt.All, HarbourLexicon.Texts);

    public static IReadOnlyList<BuiltInWorld> All { get; } = [Meadow, Harbour];

    public static BuiltInWorld Of(WorldName name) => All.Single(w => w.Name == name);

    public WorldName Name { get; }

    /// <summary>The fixed split of its prompts, which every run uses.</summary>
    public WorldPrompts Prompts => _prompts.Value;

    /// <summary>Its name as recipes spell it.</summary>
    public override string ToString() => Name.ToString().ToLowerInvariant();

    /// <summary>The vocabulary in a fixed order, special tokens first. A word's index is its token id.</summary>
    public IReadOnlyList<string> Words => _words.Value;
}
