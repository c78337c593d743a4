using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Abstractions;

/// <summary>One run: a recipe carried out stage by stage. Its key is the run's id.</summary>
[Alias("sj.IRunGrain")]
public interface IRunGrain : IGrainWithStringKey
{
    /// <summary>Starts the run, or resumes it from the state in its folder. Returns once it is running.</summary>
    [Alias("Start")]
    Task Start(RunRequest request);

    /// <summary>Stops at the next step boundary and keeps everything.</summary>
    [Alias("Cancel")]
    Task Cancel();

    [Alias("GetStatus")]
    Task<RunStatus> GetStatus();

    /// <summary>The content of <c>result.json</c>, or null before the run is completed.</summary>
    [Alias("GetResult")]
    Task<string?> GetResult();
}

/// <summary>
/// Handles one prompt in one round or, in training, the prompt at one batch position in every step. Its key is unique to the prompt or, in
/// training, to the run, stage and position.
/// </summary>
[Alias("sj.IPromptGrain")]
public interface IPromptGrain : IGrainWithStringKey
{
    /// <summary>
    /// Samples completions and plays their bracket. In training it streams the triplets, and keeps resending them until
    /// <see cref="Acknowledge"/>. A repeated call for a step returns the first call's outcome, unless those completions are too stale for
    /// the new request. A request from a later epoch is played again, and the results of earlier epochs are dropped.
    /// </summary>
    [Alias("Play"), ResponseTimeout(LongCalls.Limit)]
    Task<PromptOutcome> Play(PromptRequest request, CancellationToken cancellation);

    /// <summary>Confirms that the trainer of an epoch has stored a step's triplets durably, or does not need them.</summary>
    [Alias("Acknowledge")]
    Task Acknowledge(int step, long epoch);
}

/// <summary>Plays the brackets of one prompt or, in training, of one batch position. It shares the prompt grain's key.</summary>
[Alias("sj.ITournamentGrain")]
public interface ITournamentGrain : IGrainWithStringKey
{
    /// <summary>Plays all rounds, each as one batch of verdicts.</summary>
    [Alias("Play"), ResponseTimeout(LongCalls.Limit)]
    Task<Bracket> Play(TournamentRequest request, CancellationToken cancellation);
}

/// <summary>Samples on a model host. Its key is the host's name, and it lives on the host's silo.</summary>
[Alias("sj.IPolicyReplicaGrain")]
public interface IPolicyReplicaGrain : IGrainWithStringKey
{
    [Alias("Sample"), ResponseTimeout(LongCalls.Limit)]
    Task<SampleResponse> Sample(SampleRequest request, CancellationToken cancellation);

    /// <summary>Returns one complete reply for each seed, preceded by the echoes of the prompt if requested.</summary>
    [Alias("Reply"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<ReplyPiece>> Reply(ReplyRequest request, CancellationToken cancellation);

    /// <summary>Streams the same replies in pieces as they are sampled.</summary>
    [Alias("StreamReply")]
    IAsyncEnumerable<ReplyPiece> Stream(ReplyRequest request, CancellationToken cancellation);

    /// <summary>The log-probabilities of given responses under the model.</summary>
    [Alias("LogProbs"), ResponseTimeout(LongCalls.Limit)]
    Task<LogProbsResponse> LogProbs(LogProbsRequest request, CancellationToken cancellation);
}

/// <summary>Judges on a model host. Its key is the host's name, and it lives on the host's silo.</summary>
[Alias("sj.IJudgeReplicaGrain")]
public interface IJudgeReplicaGrain : IGrainWithStringKey
{
    /// <summary>Returns a verdict for each pair. A pair of identical responses gets a fixed verdict without being judged.</summary>
    [Alias("Judge"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<Verdict>> Judge(JudgeRequest request, CancellationToken cancellation);

    /// <summary>A reward model's score of each response.</summary>
    [Alias("Reward"), ResponseTimeout(LongCalls.Limit)]
    Task<IReadOnlyList<double>> Reward(RewardRequest request, CancellationToken cancellation);
}
