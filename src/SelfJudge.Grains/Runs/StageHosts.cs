using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Training;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// The model hosts that work for a stage: the host that trains and, if a step's prompts or pairs form shards, other hosts of the cluster.
/// The result of a shard does not depend on its host.
/// </summary>
/// <param name="shards">The largest number of hosts that the stage can use.</param>
/// <param name="warn">Receives a warning for each host that cannot take part.</param>
internal sealed class StageHosts(string runId, StageAssignment stage, StageOpening opening, int shards, IGrainFactory grains,
    TimeProvider time, Action<string> warn)
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(5);

    private readonly List<StageHost> _others = [];
    private readonly HashSet<string> _known = [opening.Host.Name];
    private readonly HashSet<string> _missed = [];
    private readonly Dictionary<(string Host, long Version), Task> _caughtUp = [];
    private Task _looking = Task.CompletedTask;
    private long _looked;

    /// <summary>The hosts that take part besides the one that trains.</summary>
    public IReadOnlyList<StageHost> Others => [.. _others];

    /// <summary>Adds further hosts of the cluster, if there are any.</summary>
    public async Task LookForMore()
    {
        _looked = time.GetTimestamp();
        if (_others.Count + 1 >= shards)
            return;
        var names = await grains.GetGrain<IModelHostsGrain>(0).List();
        await Task.WhenAll(names.Where(_known.Add).Take(shards - 1 - _others.Count).ToList().Select(Join));
    }

    /// <summary>
    /// Looks for further hosts in the background, unless it did so a moment ago. Hosts can thus join a run that is under way.
    /// </summary>
    public void LookForMoreNowAndThen()
    {
        if (_looking.IsCompleted && time.GetElapsedTime(_looked) > LookAgainAfter)
            _looking = LookForMore();
    }

    /// <summary>The host of a shard, once it has the given version of the policy.</summary>
    /// <param name="version">Null where the stage does not sample from the model in training.</param>
    public async Task<StageHost> Of(int shard, long? version)
    {
        var host = shard % (_others.Count + 1) is var place and > 0 ? _others[place - 1] : opening.Host;
        if (host == opening.Host || version is not { } wanted)
            return host;
        if (!_caughtUp.TryGetValue((host.Name, wanted), out var caughtUp))
        {
            foreach (var older in _caughtUp.Keys.Where(k => k.Host == host.Name).ToList())
                _caughtUp.Remove(older);
            _caughtUp.Add((host.Name, wanted),
                caughtUp = grains.GetGrain<IStageReplicaGrain>(host.Name).CatchUp(runId, host.Policy, wanted, opening.Epoch));
        }
        return await TakesPart(host.Name, async () =>
        {
            await caughtUp;
            return host;
        }) ?? opening.Host;
    }

    /// <summary>Excludes a failed host until it is found again, and adds a warning to the run.</summary>
    public void DoWithout(string name, string why)
    {
        _others.RemoveAll(h => h.Name == name);
        _known.Remove(name); // the next search tries it again
        if (_missed.Add(name))
            warn($"{stage.Stage} was without model host {name} for some time: {why}");
    }

    /// <summary>Releases the other hosts.</summary>
    public async Task Leave()
    {
        await _looking;
        await Task.WhenAll(_others.ToList().Select(h => TakesPart(h.Name, async () =>
        {
            await grains.GetGrain<IStageReplicaGrain>(h.Name).Leave(runId, opening.Epoch);
            return h;
        })));
    }

    private async Task Join(string name)
    {
        if (await TakesPart(name, () => grains.GetGrain<IStageReplicaGrain>(name).Join(runId, stage, opening.Epoch)) is { } host)
            _others.Add(host);
    }

    // The stage goes on without a host that fails.
    private async Task<StageHost?> TakesPart(string name, Func<Task<StageHost>> act)
    {
        try
        {
            return await act();
        }
#pragma warning disable CA1031 // Whatever the failure, the other hosts do this host's work.
        catch (Exception e)
#pragma warning restore CA1031
        {
            DoWithout(name, HostFailure.Say(e));
            return null;
        }
    }
}
