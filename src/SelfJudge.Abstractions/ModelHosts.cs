namespace SelfJudge.Abstractions;

/// <summary>Tracks the cluster's model hosts. A singleton grain with key 0.</summary>
[Alias("sj.IModelHostsGrain")]
public interface IModelHostsGrain : IGrainWithIntegerKey
{
    /// <summary>The names of the model hosts that are not dead, sorted, with suspect hosts last. They are the keys of the replica
    /// grains.</summary>
    [Alias("List")]
    Task<IReadOnlyList<string>> List();

    /// <summary>The status of every current or former model host of the cluster.</summary>
    [Alias("GetStates")]
    Task<IReadOnlyList<ModelHostStatus>> GetStates();
}

/// <summary>The health of a model host.</summary>
public enum ModelHostState
{
    /// <summary>The host is working, or idle and ready.</summary>
    Healthy,

    /// <summary>Its device has made no progress for some seconds, or its heartbeats are missing.</summary>
    Suspect,

    /// <summary>Its silo has left, its device hangs, or it has long been silent. Other hosts do its work.</summary>
    Dead,

    /// <summary>The host was dead and its silo is back, but it has not sent a heartbeat yet.</summary>
    Restarting,

    /// <summary>Its copy of a model in training is older than the trainer's. It fetches the new version before it samples.</summary>
    Stale,
}

/// <summary>A model host as the cluster sees it.</summary>
[GenerateSerializer, Immutable, Alias("sj.ModelHostStatus")]
public sealed record ModelHostStatus
{
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public required ModelHostState State { get; init; }

    /// <summary>The address of its silo.</summary>
    [Id(2)]
    public required string Silo { get; init; }

    /// <summary>The host's device; empty before its first heartbeat.</summary>
    [Id(3)]
    public string Device { get; init; } = "";

    /// <summary>The number of requests that were waiting to start.</summary>
    [Id(4)]
    public int QueueLength { get; init; }

    /// <summary>The time since its last batch ended; null before the first.</summary>
    [Id(5)]
    public TimeSpan? SinceLastBatch { get; init; }

    /// <summary>The versions (step counts) of its models in training, by run and stage.</summary>
    [Id(6)]
    public IReadOnlyDictionary<string, long> Versions { get; init; } = new Dictionary<string, long>();
}
