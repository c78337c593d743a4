using SelfJudge.Abstractions;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>A batch to be answered.</summary>
/// <param name="Input">The stored file with one prompt or request in each line.</param>
/// <param name="Plan">A <see cref="BatchPlan"/> as JSON.</param>
[GenerateSerializer, Immutable, Alias("sj.BatchRequest")]
internal sealed record BatchRequest(StoredFile Input, string Description, string Plan);

/// <summary>Where a batch stands.</summary>
/// <param name="Done">The first so many prompts have their results.</param>
/// <param name="Failed">How many of those results are errors.</param>
/// <param name="Endpoint">The route of a batch of OpenAI's requests; null for a batch of prompts.</param>
[GenerateSerializer, Immutable, Alias("sj.BatchStatus")]
internal sealed record BatchStatus(string Id, StoredFile Input, string Description, string? Endpoint, Dictionary<string, string>? Metadata,
    RunState State, int Done, int Failed, DateTimeOffset Created, DateTimeOffset? Ended, double PromptsPerSecond, string? Message)
{
    /// <summary>Why its judge is no better than a coin; null if nothing says so.</summary>
    [Id(0)]
    public string? Warning { get; init; }

    /// <summary>Figures of its first answers and of their judge, a line each.</summary>
    [Id(1)]
    public string? Summary { get; init; }

    public string Name => Input.Name;

    public int Total => Input.Lines;

    public bool IsActive => State is RunState.Running or RunState.Cancelling;

    public double? SecondsLeft =>
        IsActive && PromptsPerSecond > 0 && TimeLeft.IsKnown(Done, Total) ? (Total - Done) / PromptsPerSecond : null;
}

/// <summary>A batch of prompts as a job of the cluster. Its key is the batch's id.</summary>
[Alias("sj.IBatchGrain")]
internal interface IBatchGrain : IGrainWithStringKey
{
    /// <summary>Begins the batch. A repeated call changes nothing.</summary>
    [Alias("Start")]
    Task Start(BatchRequest request);

    /// <summary>Goes on with a batch that was cancelled or has failed.</summary>
    [Alias("Resume")]
    Task Resume();

    /// <summary>Stops the batch, and keeps its results.</summary>
    [Alias("Cancel")]
    Task Cancel();

    /// <summary>Null if there is no such batch.</summary>
    [Alias("GetStatus")]
    Task<BatchStatus?> GetStatus();

    /// <summary>The results from a place on, as many as one message should hold. It ends before the first that is missing.</summary>
    [Alias("Results")]
    Task<StoredLines[]> Results(int from, int most);

    /// <summary>Lets no further prompt begin for some time. Returns whether none is under way any more.</summary>
    [Alias("Pause")]
    Task<bool> Pause(TimeSpan length);

    /// <summary>Its <see cref="BatchPlan"/> as JSON.</summary>
    [Alias("GetPlan")]
    Task<string> GetPlan();

    /// <inheritdoc cref="AnswerIndex.Search"/>
    [Alias("Search")]
    Task<(int[] Found, int Next)> Search(string text, int from, int most);

    /// <summary>Removes the batch and its results.</summary>
    /// <exception cref="IOException">It is under way.</exception>
    [Alias("Delete"), ResponseTimeout("01:00:00")]
    Task Delete();
}
