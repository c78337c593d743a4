using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Hosting;

/// <summary>Where a model comes from. Exactly one of <see cref="Folder"/> and <see cref="Initial"/> is given.</summary>
/// <param name="Folder">A Hugging Face model folder, or a PEFT adapter folder whose base is <paramref name="Base"/>.</param>
/// <param name="Initial">A model to be initialised at random.</param>
/// <param name="Base">The id of the loaded base model of an adapter folder.</param>
/// <param name="DialogueTemplate">The template for its prompts, by name or path; "auto" for the model's own.</param>
/// <param name="MaxLength">The maximum sequence length in tokens for training and inference, if it should be below the model's context
/// length.</param>
/// <param name="MaxActiveSequences">The number of sequences that a worker generates from it at once, if that should be below
/// <see cref="ModelHostOptions.MaxActiveSequences"/>.</param>
/// <param name="Date">The time given to a dialogue template that uses it; null for the time of loading.</param>
public sealed record ModelSource(string? Folder, InitialModel? Initial, string? Base, string DialogueTemplate, int? MaxLength = null,
    int? MaxActiveSequences = null, DateTimeOffset? Date = null)
{
    /// <summary>Whether the model is to think before it answers; null leaves that to its template.</summary>
    public bool? Thinking { get; init; }

    internal int? Revision { get; init; }

    /// <summary>The factor of an adapter; null leaves it as it was trained.</summary>
    internal double? Strength { get; init; }
}

/// <summary>A model with random weights drawn from the seed, and its tokenizer.</summary>
public sealed record InitialModel(Decoders.DecoderConfig Config, ulong Seed, TextTokenizer Tokenizer);

/// <summary>The description of a loaded model.</summary>
/// <param name="TrainedParameters">The parameter count of its adapter, or of all weights if it has no adapter.</param>
public sealed record ModelDescription(Decoders.DecoderConfig Config, Decoders.LoraConfig? Lora, long TrainedParameters)
{
    /// <summary>Whether it is a reward model.</summary>
    public bool HasScalarHead { get; init; }
}
