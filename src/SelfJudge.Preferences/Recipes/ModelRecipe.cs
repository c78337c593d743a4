using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Recipes;

/// <summary>The model that the first stages start from.</summary>
public sealed record ModelRecipe
{
    [Setting("A Hugging Face model folder. Without it, the run starts from random weights in the shape of init.")]
    public string? Path { get; init; }

    [Setting("The shape of a random model.")]
    public InitRecipe Init { get; init; } = new();

    [Setting("The name or file of a dialogue template. \"auto\" means the model's chat_template, and is the default when path is set.")]
    public string DialogueTemplate { get; init; } = "world";

    [Setting("Whether a model that can think aloud does so before it answers. The default is its chat template's.")]
    public bool? Thinking { get; init; }

    [Setting("The longest sequence of prompt and answer, in tokens. The default is the model's limit. Longer dialogues lose their "
        + "beginning; longer judge prompts lose text of context and responses.", AtLeast = 16, AtMost = 16_777_216)]
    public int? MaxLength { get; init; }

    [Setting("How many sequences a worker generates at once. This bounds the key-value cache. The default is the host's "
        + "limit.", AtLeast = 1, AtMost = 65_536)]
    public int? MaxActiveSequences { get; init; }
}

/// <summary>The shape of a randomly initialized model over the built-in world's vocabulary.</summary>
public sealed record InitRecipe
{
    [Setting("The size of a hidden state.", AtLeast = 1, AtMost = 65_536)]
    public int HiddenSize { get; init; } = 64;

    [Setting("The size of the feed-forward blocks.", AtLeast = 1, AtMost = 1_048_576)]
    public int IntermediateSize { get; init; } = 176;

    [Setting("Transformer layers.", AtLeast = 1, AtMost = 1024)]
    public int Layers { get; init; } = 4;

    [Setting("Attention heads. hidden_size / heads must be an even number.", AtLeast = 1, AtMost = 1024)]
    public int Heads { get; init; } = 8;

    [Setting("Key-value heads. Their number must divide heads.", AtLeast = 1, AtMost = 1024)]
    public int KeyValueHeads { get; init; } = 8;

    [Setting("The longest sequence, in tokens.", AtLeast = 16, AtMost = 1_048_576)]
    public int MaxPositions { get; init; } = 256;

    [Setting("The standard deviation of the initial weights.", MoreThan = 0, AtMost = 10)]
    public float InitializerRange { get; init; } = 0.08f;
}
