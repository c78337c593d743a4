namespace SelfJudge.Grains.Placement;

/// <summary>Receives the heartbeats of model hosts. The grain that lists the hosts implements it, under key 0.</summary>
[Alias("sj.IHostBeatsGrain")]
public interface IHostBeatsGrain : IGrainWithIntegerKey
{
    /// <summary>Reports that a host is alive, and its state.</summary>
    [Alias("Hear"), ResponseTimeout("00:00:05")]
    Task Hear(HostBeat beat);
}

/// <summary>A model host's sign of life, which its silo sends every second.</summary>
/// <param name="IsInDoubt">Whether its device has had work for some time without making progress.</param>
/// <param name="Hangs">Whether its device is not expected to make progress again.</param>
/// <param name="SinceLastBatch">Null before the first batch.</param>
/// <param name="Versions">The versions of its models in training, by run and stage.</param>
[GenerateSerializer, Immutable, Alias("sj.HostBeat")]
public sealed record HostBeat(
    [property: Id(0)] string Host,
    [property: Id(1)] SiloAddress Silo,
    [property: Id(2)] string Device,
    [property: Id(3)] int QueueLength,
    [property: Id(4)] bool IsInDoubt,
    [property: Id(5)] bool Hangs,
    [property: Id(6)] TimeSpan? SinceLastBatch,
    [property: Id(7)] IReadOnlyDictionary<string, long> Versions);
