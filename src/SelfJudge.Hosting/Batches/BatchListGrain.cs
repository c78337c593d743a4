using SelfJudge.Grains.Runs;

namespace SelfJudge.Hosting;

/// <summary>Knows the cluster's batches, and the files that were uploaded over HTTP. There is one, of key 0.</summary>
[Alias("sj.IBatchListGrain")]
internal interface IBatchListGrain : IGrainWithIntegerKey
{
    /// <summary>Adds a batch or a file, or notes whether a batch is under way.</summary>
    [Alias("Set")]
    Task Set(string id, bool isRunning);

    [Alias("Remove")]
    Task Remove(string id);

    /// <summary>Newest first.</summary>
    [Alias("All")]
    Task<string[]> All();

    [Alias("Running")]
    Task<string[]> Running();
}

[GrainType("batch-list")]
internal sealed class BatchListGrain([PersistentState("batch-list")] IPersistentState<BatchListState> state) : Grain, IBatchListGrain
{
    public Task Set(string id, bool isRunning)
    {
        if (!state.State.All.Contains(id))
            state.State.All.Insert(0, id);
        state.State.Running.Remove(id);
        if (isRunning)
            state.State.Running.Add(id);
        return state.WriteOrDeactivate(this);
    }

    public Task Remove(string id)
    {
        state.State.Running.Remove(id);
        return state.State.All.Remove(id) ? state.WriteOrDeactivate(this) : Task.CompletedTask;
    }

    public Task<string[]> All() => Task.FromResult(state.State.All.ToArray());

    public Task<string[]> Running() => Task.FromResult(state.State.Running.ToArray());
}

[GenerateSerializer, Alias("sj.BatchListState")]
internal sealed class BatchListState
{
    [Id(0)]
    public List<string> All { get; set; } = [];
    [Id(1)]
    public List<string> Running { get; set; } = [];
}
