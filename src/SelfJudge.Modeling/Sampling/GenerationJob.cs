using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Sampling;

/// <summary>A completion as sampled.</summary>
/// <param name="Ids">The sampled tokens; the end token is among them only if the policy emitted it.</param>
/// <param name="LogProbs">Each token's log-probability under the model, untruncated at temperature 1, in nats.</param>
/// <param name="PolicyVersion">The version of the policy that sampled the entire sequence.</param>
public sealed record SampledSequence(int[] Ids, float[] LogProbs, FinishReason Finish, ulong Seed, long PolicyVersion);

/// <summary>A prompt to be sampled, once for each seed.</summary>
public sealed record SamplePrompt(int[] Prompt, IReadOnlyList<ulong> Seeds, SamplingOptions Options)
{
    /// <summary>The caller's id. A host shares its time between callers, so a small request does not wait behind a large batch.</summary>
    public string Caller { get; init; } = "";

    /// <summary>An optional observer that sees the samples as they are drawn and may stop them.</summary>
    public SampleWatcher? Watcher { get; init; }

    /// <summary>Creates each sample's token chooser; null for the default. With one, a GPU sends each step's logits to the host.</summary>
    public Func<ITokenChooser>? Chooser { get; init; }

    /// <summary>The same for choosers that depend on the sample's index.</summary>
    internal Func<int, ITokenChooser>? ChooserOf { get => field ?? (Chooser is null ? null : _ => Chooser()); init; }

    /// <summary>What stands before its tokens in the prefix cache; see <see cref="PrefixCache.SaltOf"/>.</summary>
    internal int[] Salt { get; init; } = [];

    /// <summary>Whether a probe will read its sample, even if there is only one.</summary>
    internal bool IsProbed { get; init; }
}

/// <summary>The model that a job samples from. Its weights do not change before the job has ended.</summary>
/// <param name="MaxActive">The most sequences that may be in generation once the job has begun.</param>
internal sealed record JobPolicy(DecoderModel Model, string Id = "", long Version = 0, int MaxActive = int.MaxValue)
{
    /// <summary>Whether its samples are for an update.</summary>
    public bool IsLearning { get; init; }

    /// <summary>What guesses its next tokens; null unless it has learned a task.</summary>
    public NgramDrafts? Drafts { get; init; }
}

/// <summary>The request to sample one prompt, and its results.</summary>
public sealed class GenerationJob(SamplePrompt request, CancellationToken cancellation)
{
    private readonly SampledSequence?[] _results = new SampledSequence?[request.Seeds.Count];
    private readonly TaskCompletionSource<SampledSequence[]> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _open = request.Seeds.Count;

    [Obsolete("Give the request a SamplePrompt.Watcher.")]
    [SuppressMessage("Design", "CA1068", Justification = "The order of the parameters is released.")]
    public GenerationJob(SamplePrompt request, CancellationToken cancellation, Action<int>? onToken)
        : this(onToken is null ? request : request with { Watcher = new TokenCallback(onToken) }, cancellation)
    {
    }

    public SamplePrompt Request { get; } = request;

    /// <summary>Whether the job is cancelled or already completed.</summary>
    public bool IsAbandoned => cancellation.IsCancellationRequested || _completion.Task.IsCompleted;

    /// <summary>The samples in the order of their seeds.</summary>
    public Task<SampledSequence[]> Result => _completion.Task;

    /// <summary>Set by whatever takes the job in.</summary>
    internal JobPolicy Policy { get => field ?? throw new InvalidOperationException("the job has not been taken in"); set; }

    /// <summary>Whether its prompt is read and its samples have begun.</summary>
    internal bool HasDrawn { get; set; }

    internal ActivityContext Trace { get; } = Activity.Current?.Context ?? default;

    public void Finish(int sample, SampledSequence sequence)
    {
        _results[sample] = sequence;
        if (--_open == 0)
            _completion.TrySetResult(_results!);
    }

    public void Fail(Exception reason) => _completion.TrySetException(reason);

    public void Abandon() => _completion.TrySetCanceled(cancellation);

    private sealed class TokenCallback(Action<int> onToken) : SampleWatcher
    {
        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish)
        {
            onToken(token.Id);
            return false;
        }
    }
}
