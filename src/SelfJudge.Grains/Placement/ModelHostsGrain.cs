using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Abstractions;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Placement;

/// <summary>Discovers the model hosts from the silos' names, and receives each host's state from its silo.</summary>
[GrainType("model-hosts")]
public sealed class ModelHostsGrain(IClusterMembershipService membership, TimeProvider time)
    : Grain, IModelHostsGrain, IHostBeatsGrain, IDisposable
{
    private Meter? _meter;
    private volatile HostRoster _roster = new();

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _meter = RunInstruments.NewMeter(ServiceProvider.GetService<IMeterFactory>());
        // Only this grain's silo reports the gauge, so each host is counted once.
        _meter.CreateObservableGauge("model_host/state", () => _roster.At(time.GetUtcNow()).Select(h =>
            new Measurement<int>(1, KeyValuePair.Create<string, object?>("host", h.Name),
                KeyValuePair.Create<string, object?>("state", $"{h.State}".ToLowerInvariant()))),
            description: "1 for the state that each model host is in.");
        return Task.CompletedTask;
    }

    public void Dispose() => _meter?.Dispose();

    public async Task<IReadOnlyList<string>> List() =>
        [.. (await GetStates()).Where(h => h.State != ModelHostState.Dead).OrderBy(h => h.State == ModelHostState.Suspect)
            .Select(h => h.Name)];

    public Task<IReadOnlyList<ModelHostStatus>> GetStates()
    {
        Look();
        return Task.FromResult(_roster.At(time.GetUtcNow()));
    }

    public Task Hear(HostBeat beat)
    {
        Look();
        _roster = _roster.Hear(beat, time.GetUtcNow());
        return Task.CompletedTask;
    }

    // The name is the only thing that the cluster still knows of a silo that has ended.
    private void Look() => _roster = _roster.See(
        from member in membership.CurrentSnapshot.Members.Values
        let host = ModelHostSilo.HostOf(member.Name)
        where host is not null
        select (host, member.SiloAddress, member.Status == SiloStatus.Active));
}
