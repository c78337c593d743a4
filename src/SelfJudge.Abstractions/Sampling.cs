using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Abstractions;

/// <summary>A sampled response.</summary>
/// <param name="Ids">The tokens as sampled, which is what training uses. The end token is among them only if the policy emitted it.</param>
/// <param name="LogProbs">Each token's log-probability under the policy, untruncated at temperature 1, in nats.</param>
/// <param name="PolicyVersion">The optimizer steps that the policy had made in its stage; 0 for a model that is not in training.</param>
/// <param name="Text">The decoded text, for display and for the judge's template.</param>
[GenerateSerializer, Immutable, Alias("sj.Completion")]
public sealed record Completion(
    [property: Id(0)] int[] Ids,
    [property: Id(1)] float[] LogProbs,
    [property: Id(2)] FinishReason Finish,
    [property: Id(3)] ulong Seed,
    [property: Id(4)] long PolicyVersion,
    [property: Id(5)] string Text)
{
    /// <summary>The text after the model's thoughts: empty if they never end, and null if none were found or looked for.</summary>
    [Id(6)]
    public string? Answer { get; init; }

    /// <summary>Its thoughts and what follows them, whether or not its judge is to read them apart; null if it has none.</summary>
    [Id(7)]
    internal (string Thoughts, string Answer)? Parts { get; init; }

    /// <summary>What a grader reads of it.</summary>
    internal string GradedText() => ThoughtMarks.Marked(Text, Parts?.Answer ?? Answer);

    /// <summary>The text that a judge reads: the answer if there is one, otherwise the whole text.</summary>
    public string JudgedText() => Answer ?? Text;

    /// <summary>It as a text for some cells.</summary>
    internal Passage AsPassage(CellHabits habits, IReadOnlyList<Cell> cells)
    {
        var passage = Passage.Of(habits, cells, JudgedText().Trim()) with { LogProb = LogProbs.Sum(p => (double)p) };
        return Finish == FinishReason.Stop ? passage : passage with { Faults = [.. passage.Faults, Fault.CutOff] };
    }
}

/// <summary>Asks a policy replica for completions of one prompt, one for each seed.</summary>
/// <param name="Model">The id of the policy on the model host.</param>
[GenerateSerializer, Immutable, Alias("sj.SampleRequest")]
public sealed record SampleRequest(
    [property: Id(0)] string Model,
    [property: Id(1)] IReadOnlyList<Turn> Turns,
    [property: Id(2)] IReadOnlyList<ulong> Seeds,
    [property: Id(3)] SamplingOptions Sampling,
    [property: Id(4)] Cohort? Cohort)
{
    /// <summary>Later completions branch off the first at a random point within this fraction of its length; 0 disables this.</summary>
    [Id(5)]
    public double Branch { get; init; }

    /// <summary>Whether completions get their <see cref="Completion.Answer"/>.</summary>
    [Id(6)]
    public bool SeparatesThoughts { get; init; }

    /// <summary>As <see cref="ReplyRequest.Steering"/>.</summary>
    [Id(7)]
    internal ReplySteering? Steering { get; init; }

    /// <summary>As <see cref="ReplyRequest.Stop"/>.</summary>
    [Id(8)]
    internal IReadOnlyList<string>? Stop { get; init; }

    /// <summary>The first seed's completion, if the caller has it already and the others branch off it.</summary>
    [Id(9)]
    internal Completion? Trunk { get; init; }
}

/// <summary>Completions in the order of the seeds, and the prompt as the policy saw it.</summary>
/// <param name="Tokenizer">The fingerprint of the tokenizer whose ids they are.</param>
[GenerateSerializer, Immutable, Alias("sj.SampleResponse")]
public sealed record SampleResponse([property: Id(0)] int[] PromptIds, [property: Id(1)] IReadOnlyList<Completion> Completions,
    [property: Id(2)] string? Tokenizer = null);

/// <summary>A response and its prompt.</summary>
/// <param name="Turns">The dialogue up to the response.</param>
/// <param name="Ids">The token ids of both, used unchanged; null if the texts are to be tokenized.</param>
[GenerateSerializer, Immutable, Alias("sj.GivenResponse")]
public sealed record GivenResponse([property: Id(0)] IReadOnlyList<Turn> Turns, [property: Id(1)] string Response,
    [property: Id(2)] ResponseIds? Ids = null);

/// <summary>The token ids of a prompt, begin token included, and of a response to it.</summary>
[GenerateSerializer, Immutable, Alias("sj.ResponseIds")]
public sealed record ResponseIds([property: Id(0)] int[] Prompt, [property: Id(1)] int[] Response);

/// <summary>Asks a policy replica how likely given responses are.</summary>
/// <param name="Model">The id of the model on the host.</param>
/// <param name="Verbatim">Take the texts as they stand: the turns' contents, joined, are the prompt, after a begin token where the
/// tokenizer has one; no template, no end token. Otherwise the model's dialogue template is filled, and a response ends with the end
/// token.</param>
[GenerateSerializer, Immutable, Alias("sj.LogProbsRequest")]
public sealed record LogProbsRequest([property: Id(0)] string Model, [property: Id(1)] IReadOnlyList<GivenResponse> Responses,
    [property: Id(2)] bool Verbatim);

/// <summary>How likely one response is.</summary>
/// <param name="LogProb">Summed over its tokens, in nats.</param>
/// <param name="Tokens">The number of tokens in the response.</param>
/// <param name="PromptTokens">The number of tokens in the prompt, including the begin token.</param>
[GenerateSerializer, Immutable, Alias("sj.ResponseLogProb")]
public readonly record struct ResponseLogProb([property: Id(0)] double LogProb, [property: Id(1)] int Tokens,
    [property: Id(2)] int PromptTokens);

/// <summary>The log-probabilities of the responses, in the order of the request.</summary>
/// <param name="MaxPositions">The longest sequence that the model was made for, in tokens; longer ones are computed all the same.</param>
[GenerateSerializer, Immutable, Alias("sj.LogProbsResponse")]
public sealed record LogProbsResponse([property: Id(0)] IReadOnlyList<ResponseLogProb> Responses, [property: Id(1)] int MaxPositions);

/// <summary>A model that hosts can load. Exactly one of <see cref="Folder"/> and <see cref="Initial"/> is given.</summary>
/// <param name="Id">The id by which requests refer to the model.</param>
/// <param name="Folder">A Hugging Face model folder, or a PEFT adapter folder on top of <paramref name="BaseId"/>, on a file system that
/// the host sees.</param>
/// <param name="Initial">The shape of a model of random weights.</param>
/// <param name="MaxLength">The maximum sequence length in tokens, if it should be below the model's own limit.</param>
/// <param name="MaxActiveSequences">The number of sequences that a worker generates from the model at once, if it should be below the
/// host's limit.</param>
/// <param name="Date">The current time as given to the dialogue template; null uses the time at which the model is loaded.</param>
[GenerateSerializer, Immutable, Alias("sj.ModelReference")]
public sealed record ModelReference(
    [property: Id(0)] string Id,
    [property: Id(1)] string? Folder,
    [property: Id(2)] InitialModelSettings? Initial,
    [property: Id(3)] string? BaseId,
    [property: Id(4)] string DialogueTemplate,
    [property: Id(5)] int? MaxLength = null,
    [property: Id(6)] int? MaxActiveSequences = null,
    [property: Id(7)] DateTimeOffset? Date = null)
{
    /// <summary>Whether the model is to think before it answers; null leaves that to its template.</summary>
    [Id(8)]
    public bool? Thinking { get; init; }

    /// <summary>The revision of the rules by which its answers are encoded; null for the latest.</summary>
    [Id(9)]
    public int? Revision { get; init; }

    /// <summary>The factor of an adapter; null leaves it as it was trained.</summary>
    [Id(10)]
    public double? Strength { get; init; }
}

/// <summary>A model of random weights over a built-in world's vocabulary.</summary>
[GenerateSerializer, Immutable, Alias("sj.InitialModelSettings")]
public sealed record InitialModelSettings
{
    [Id(0)] public required int HiddenSize { get; init; }
    [Id(1)] public required int IntermediateSize { get; init; }
    [Id(2)] public required int Layers { get; init; }
    [Id(3)] public required int Heads { get; init; }
    [Id(4)] public required int KeyValueHeads { get; init; }
    [Id(5)] public required int MaxPositions { get; init; }
    [Id(6)] public required float InitializerRange { get; init; }
    [Id(7)] public required ulong Seed { get; init; }
    [Id(8)] public required WorldName World { get; init; }
}
