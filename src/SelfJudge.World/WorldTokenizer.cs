using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.World;

/// <summary>The tokenizer of a built-in world: a token for each word.</summary>
public static class WorldTokenizer
{
    /// <summary>Creates a tokenizer whose ids are indices into <see cref="BuiltInWorld.Words"/>.</summary>
    public static TextTokenizer Create(WorldName world = WorldName.Meadow) =>
        new WordLevelTokenizer(BuiltInWorld.Of(world).Words, Vocabulary.SpecialTokens);

    /// <summary>The world whose vocabulary a tokenizer has; null if there is none.</summary>
    public static BuiltInWorld? WorldOf(TextTokenizer tokenizer) => tokenizer is not WordLevelTokenizer words ? null
        : BuiltInWorld.All.FirstOrDefault(w => w.Words.Count == words.VocabSize && w.Words.Index().All(p => words.IdOf(p.Item) == p.Index));
}
