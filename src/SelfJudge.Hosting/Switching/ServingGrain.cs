using Orleans.Concurrency;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Grains.Replicas;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Serving;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Switching;

[GenerateSerializer, Alias("sj.ServingState")]
internal sealed class ServingState
{
    [Id(0)]
    public ModelSwitch[] Switches { get; set; } = [];
}

/// <summary>Stores the switches of served models, and frees a model once no silo and no batch needs it.</summary>
[Reentrant, GrainType("serving")]
internal sealed class ServingGrain([PersistentState("serving")] IPersistentState<ServingState> state,
    IClusterMembershipService membership, GrainActivity activity, TimeProvider time, ServingWatch? watch = null,
    CallersRoots? roots = null) : Grain, IServingGrain, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _changing = new(1);
    private readonly Dictionary<SiloAddress, SiloServing> _heard = [];
    private readonly Dictionary<Guid, Task<string[]>> _asked = [];
    private readonly HashSet<string> _loaded = [];
    private readonly long _activated = time.GetTimestamp();
    private Task _freeing = Task.CompletedTask;

    // Silos must not see a switch before it is stored.
    private ModelSwitch[] Stored { get => field ??= state.State.Switches; set; }

    private IEnumerable<SiloAddress> Active => membership.CurrentSnapshot.Members.Values
        .Where(member => member.Status == SiloStatus.Active).Select(member => member.SiloAddress);

    private IEnumerable<SiloServing> Silos => Active.Select(_heard.GetValueOrDefault).OfType<SiloServing>();

    private bool HasHeardAll =>
        watch is null || Active.All(_heard.ContainsKey) || time.GetElapsedTime(_activated) > 3 * ServingWatch.Period;

    // A console's long call would hang if this silo died, so each call is short.
    public async Task<string[]?> Switch(Guid id, string name, string? model)
    {
        if (!_asked.TryGetValue(id, out var switching))
            _asked[id] = switching = Make(id, name, model);
        if (await Task.WhenAny(switching, Task.Delay(ServingWatch.Period, time)) != switching)
            return null;
        _asked.Remove(id);
        return await switching;
    }

    private async Task<string[]> Make(Guid id, string name, string? model)
    {
        if (watch is null)
            throw new RefusedException("only a cluster serves models: start one with 'cluster up'");
        var isKnown = (await List()).Any(served => served.Name == name) || Stored.Any(known => known.Name == name);
        if (model is null && !isKnown)
            throw new RefusedException($"nothing is served as {name}; 'cluster serve' lists the names");
        return await Alone(async () =>
        {
            if (model is not null)
                await Load(name, model);
            var replaced = Silos.SelectMany(silo => silo.Options).Where(option => option.Name == name)
                .Select(option => option.Model).Union(Stored.Where(s => s.Name == name).SelectMany(s => s.Replaces));
            var made = new ModelSwitch(id, name, model, [.. replaced]);
            await Store([.. Stored.Where(other => other.Name != name), made]);
            activity.Tell(EventLevel.Note, $"Model {name} was {(model is null ? "removed" : "switched")}", model ?? "");
            return await Confirmations(made);
        });
    }

    public async Task<ServedName[]> List()
    {
        await Until(() => HasHeardAll);
        var switched = Stored.Where(made => made.Model is not null).Select(s => new ServedName(s.Name, s.Model!));
        return [.. switched.Union(Silos.SelectMany(silo => silo.Served)).OrderBy(served => served.Name)];
    }

    public async Task<ModelSwitch[]> Follow(SiloServing silo)
    {
        if (silo.IsStarting && Stored.Any(IsOverruled))
            await Alone(() => Store([.. Stored.Where(made => !IsOverruled(made))]));
        _heard[silo.Silo] = silo;
        _loaded.UnionWith(silo.InUse);
        if (_freeing.IsCompleted && HasHeardAll && Unused().Any())
            (_freeing = Alone(Free)).Ignore();
        return Stored;

        bool IsOverruled(ModelSwitch made) =>
            silo.Options.Any(option => option.Name == made.Name && !made.Replaces.Contains(option.Model));
    }

    public void Dispose() => _changing.Dispose();

    private IEnumerable<string> Unused() => _loaded.Except(Silos.SelectMany(silo => silo.InUse));

    private async Task<string[]> Confirmations(ModelSwitch made)
    {
        await Until(() => Silos.All(silo => silo.Tried.ContainsKey(made.Id)));
        return [.. from silo in Silos
                   let problem = silo.Tried.GetValueOrDefault(made.Id, "it has not answered yet")
                   where problem is not null
                   select $"the silo at {silo.Silo.Endpoint} has not switched {made.Name}: {problem}"];
    }

    // Outside the grain's turns, where a model's files can be offered to its hosts.
    private async Task Load(string name, string path)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(ServingWatch.Period, time))
            try
            {
                roots?.CheckModel(path);
                if (!Directory.Exists(path))
                    throw new RefusedException("a silo does not see that folder, so put it where all silos see it");
                var model = await Task.Run(() => watch!.Resolve(name, path));
                BatchPlan.Of(model).Check(roots);
                using var candidate = new ServedVersion(model, GrainFactory);
                _loaded.UnionWith(candidate.Ids);
                await Task.Run(candidate.Open);
                return;
            }
            catch (Exception e) when (Failures.Explain(e) is { } reason)
            {
                if (!Failures.Classify(e).IsTransient || time.GetElapsedTime(began) > Patience)
                    throw new RefusedException($"{name} stays as it is, because {path} cannot be served: {reason}");
            }
    }

    private async Task<ModelSwitch[]> Store(ModelSwitch[] switches)
    {
        state.State.Switches = switches;
        await state.WriteOrDeactivate(this);
        return Stored = switches;
    }

    private async Task<string[]> Free()
    {
        var batches = await GrainFactory.RunningBatches();
        var plans = await Task.WhenAll(batches.Select(batch => GrainFactory.GetGrain<IBatchGrain>(batch.Id).GetPlan()));
        string[] freed = [.. Unused().Except(plans.SelectMany(plan => BatchPlan.FromJson(plan).Ids()))];
        var hosts = freed.Length == 0 ? [] : await GrainFactory.GetGrain<IModelHostsGrain>(0).List();
        await Task.WhenAll(hosts.Select(host => GrainFactory.GetGrain<IModelUnloaderGrain>(host).Unload(freed)));
        _loaded.ExceptWith(freed);
        return freed;
    }

    private async Task<T> Alone<T>(Func<Task<T>> change)
    {
        await _changing.WaitAsync();
        try
        {
            return await change();
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task Until(Func<bool> isDone)
    {
        var began = time.GetTimestamp();
        while (!isDone() && time.GetElapsedTime(began) < Patience)
            await Task.Delay(Pause, time);
    }
}
