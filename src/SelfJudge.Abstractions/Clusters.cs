namespace SelfJudge.Abstractions;

/// <summary>Reports on the whole cluster. A singleton grain with key 0.</summary>
[Alias("sj.IClusterGrain")]
public interface IClusterGrain : IGrainWithIntegerKey
{
    /// <summary>The active and recently ended runs, ordered by id.</summary>
    [Alias("Runs")]
    Task<IReadOnlyList<RunStatus>> Runs();
}
