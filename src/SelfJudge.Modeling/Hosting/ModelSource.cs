using SelfJudge.Modeling.Tokenizers;

namespace SelfJudge.Modeling.Hosting;

/// <summary>Where a model comes from. Exactly one of <see cref="Folder"/> and <see cref="Initial"/> is given.</summary>
/// <param name="Folder">A Hugging Face model folder, or a PEFT adapter folder whose base is <paramref name="Base"/>.</param>
/// <param name="Initial">A model to be initialised at random.</param>
/// <param name="Base">The id of the loaded model that an adapter folder stands on.</param>
/// <param name="DialogueTemplate">The template that its prompts use, by name or path; "auto" for the one that it brings.</param>
/// <param name="MaxLength">The longest sequence in tokens that it is trained on and asked with, where that is to be shorter than its
/// positions.</param>
/// <param name="MaxActiveSequences">Sequences that a worker generates from it at once, where that is to be fewer than
/// <see cref="ModelHostOptions.MaxActiveSequences"/>.</param>
/// <param name="Date">What a dialogue template that asks for the time is told; null for that of loading.</param>
public sealed record ModelSource(string? Folder, InitialModel? Initial, string? Base, string DialogueTemplate, int? MaxLength = null,
    int? MaxActiveSequences = null, DateTimeOffset? Date = null)
{
    /// <summary>Whether the model is to think before it answers; null leaves that to its template.</summary>
    public bool? Thinking { get; init; }

    internal int? Revision { get; init; }
}

/// <summary>A model of random weights, drawn by the seed, and the tokenizer whose ids it knows.</summary>
public sealed record InitialModel(Decoders.DecoderConfig Config, ulong Seed, TextTokenizer Tokenizer);

/// <summary>What a loaded model is.</summary>
/// <param name="TrainedParameters">Of its adapter, or of all weights where it has none.</param>
public sealed record ModelDescription(Decoders.DecoderConfig Config, Decoders.LoraConfig? Lora, long TrainedParameters)
{
    /// <summary>Whether it is a reward model.</summary>
    public bool HasScalarHead { get; init; }
}
