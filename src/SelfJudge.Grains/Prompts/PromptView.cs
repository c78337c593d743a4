using SelfJudge.Abstractions;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Grains.Prompts;

/// <summary>What a prompt of a step is waiting for.</summary>
public enum PromptWait { Nothing, Samples, Judge, Trainer }

/// <summary>A prompt with its samples, for viewers of a run.</summary>
/// <param name="Bracket">The bracket as played so far; null if the method plays none.</param>
[GenerateSerializer, Immutable, Alias("sj.PromptView")]
public sealed record PromptView([property: Id(0)] int Step, [property: Id(1)] int Index, [property: Id(2)] IReadOnlyList<Turn> Turns,
    [property: Id(3)] IReadOnlyList<Completion> Completions, [property: Id(4)] Bracket? Bracket)
{
    /// <summary>What has been done for it so far.</summary>
    [Id(5)]
    internal PromptSpan[]? Timeline { get; init; }
}

/// <summary>
/// Lets viewers watch a prompt grain in training. The grain only keeps data that it has anyway, so an unwatched run does no extra work.
/// </summary>
[Alias("sj.IWatchedPromptGrain")]
public interface IWatchedPromptGrain : IGrainWithStringKey
{
    [Alias("GetWait")]
    Task<PromptWait> GetWait();

    /// <summary>The latest prompt at this place in the batch that has its samples; null before the first.</summary>
    [Alias("GetLatest")]
    Task<PromptView?> GetLatest();
}

/// <summary>Lets viewers watch a tournament grain.</summary>
[Alias("sj.IWatchedTournamentGrain")]
public interface IWatchedTournamentGrain : IGrainWithStringKey
{
    /// <summary>The bracket that it is playing; null between two brackets.</summary>
    [Alias("GetPlaying")]
    Task<Bracket?> GetPlaying();
}

/// <summary>A tournament grain that also tells when it played each round.</summary>
[Alias("sj.ITimedTournamentGrain")]
internal interface ITimedTournamentGrain : IGrainWithStringKey
{
    [Alias("PlayTimed"), ResponseTimeout(LongCalls.Limit)]
    Task<(Bracket Bracket, List<PromptSpan> Rounds)> PlayTimed(TournamentRequest request, CancellationToken cancellation);
}
