using SelfJudge.Preferences.Evaluation;

namespace SelfJudge.Abstractions;

/// <summary>What a run is doing, or how it ended; completed, cancelled and failed runs do nothing more by themselves.</summary>
public enum RunState { Created, Running, Cancelling, Cancelled, Completed, Failed }

/// <summary>A request to execute a run.</summary>
/// <param name="Recipe">The resolved recipe as YAML.</param>
/// <param name="Folder">The folder for all of the run's output. A silo that sees the folder executes the run, if there is one.</param>
[GenerateSerializer, Immutable, Alias("sj.RunRequest")]
public sealed record RunRequest([property: Id(0)] string Recipe, [property: Id(1)] string Folder);

/// <summary>The status and progress of a run.</summary>
[GenerateSerializer, Immutable, Alias("sj.RunStatus")]
public sealed record RunStatus
{
    [Id(0)]
    public required string RunId { get; init; }

    [Id(1)]
    public required RunState State { get; init; }

    [Id(2)]
    public required string Folder { get; init; }

    [Id(3)]
    public string Name { get; init; } = "";

    [Id(4)]
    public IReadOnlyList<string> Stages { get; init; } = [];

    /// <summary>The stage now running, or the last one.</summary>
    [Id(5)]
    public string Stage { get; init; } = "";

    /// <summary>The zero-based index of that stage in <see cref="Stages"/>.</summary>
    [Id(6)]
    public int StageIndex { get; init; }

    /// <summary>The last step of the stage that is finished.</summary>
    [Id(7)]
    public int Step { get; init; }

    [Id(8)]
    public int StageSteps { get; init; }

    [Id(9)]
    public double Seconds { get; init; }

    [Id(10)]
    public double TokensPerSecond { get; init; }

    /// <summary>An estimate for the stage; null while there is none.</summary>
    [Id(11)]
    public double? SecondsLeft { get; init; }

    /// <summary>The figures of that step by name.</summary>
    [Id(12)]
    public IReadOnlyDictionary<string, double> Metrics { get; init; } = new Dictionary<string, double>();

    [Id(13)]
    public TripletCounts Triplets { get; init; } = TripletCounts.None;

    /// <summary>Errors or other notices, one per line.</summary>
    [Id(14)]
    public string? Message { get; init; }

    /// <summary>False if the run failed because of its recipe, so that resuming it would fail the same way.</summary>
    [Id(15)]
    public bool CanResume { get; init; } = true;

    /// <summary>The run's current work other than steps; null if there is none.</summary>
    [Id(16)]
    public RunPhase? Phase { get; init; }

    /// <summary>The message, if it says what the run is waiting for; otherwise null.</summary>
    public string? Waiting => State == RunState.Running && Message?.StartsWith("waiting for ", StringComparison.Ordinal) == true
        ? Message : null;
}

/// <summary>Counted work besides a stage's steps, such as judging held-out pairs.</summary>
/// <param name="SecondsLeft">An estimate; null until enough is done.</param>
[GenerateSerializer, Immutable, Alias("sj.RunPhase")]
public sealed record RunPhase([property: Id(0)] string Name, [property: Id(1)] int Done, [property: Id(2)] int Count,
    [property: Id(3)] double? SecondsLeft);
