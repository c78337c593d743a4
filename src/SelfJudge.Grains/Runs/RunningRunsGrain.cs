namespace SelfJudge.Grains.Runs;

/// <summary>Knows the runs that are under way in the cluster. There is one, of key 0.</summary>
[Alias("sj.IRunningRunsGrain")]
public interface IRunningRunsGrain : IGrainWithIntegerKey
{
    [Alias("Add")]
    Task Add(string run);

    [Alias("Remove")]
    Task Remove(string run);

    /// <summary>The grain keys of the runs.</summary>
    [Alias("List")]
    Task<IReadOnlyList<string>> List();
}

/// <summary>A list in grain storage, which outlives every silo.</summary>
[GrainType("running-runs")]
public sealed class RunningRunsGrain([PersistentState("running-runs")] IPersistentState<RunningRunsState> state) : Grain, IRunningRunsGrain
{
    public Task Add(string run) => state.State.Runs.Add(run) ? state.WriteOrDeactivate(this) : Task.CompletedTask;

    public Task Remove(string run) => state.State.Runs.Remove(run) ? state.WriteOrDeactivate(this) : Task.CompletedTask;

    public Task<IReadOnlyList<string>> List() => Task.FromResult<IReadOnlyList<string>>([.. state.State.Runs]);
}

/// <summary>The state that outlives the activation.</summary>
[GenerateSerializer, Alias("sj.RunningRunsState")]
public sealed class RunningRunsState
{
    [Id(0)]
    public HashSet<string> Runs { get; set; } = [];
}
