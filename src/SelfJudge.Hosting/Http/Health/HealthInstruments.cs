using System.Diagnostics.Metrics;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Native;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>What <c>/health</c> knows, and the silo's memory, as metrics for alerts.</summary>
internal sealed class HealthInstruments : IDisposable
{
    private readonly Meter _meter;

    public HealthInstruments(IMeterFactory meters, HostWatch? host = null, StoreWatch? store = null, RunWatch? runs = null)
    {
        _meter = RunInstruments.NewMeter(meters);
        if (SystemMemory.Total is not null)
        {
            Gauge("silo/memory_available_bytes", () => SystemMemory.Available ?? 0, "Memory that the silo can still take, tensors too.");
            Gauge("silo/memory_total_bytes", () => SystemMemory.Total ?? 0, "Memory of the machine, or the limit of the container or job.");
        }
        if (host is not null)
            Gauge("model_host/hung", () => host.Hangs ? 1 : 0, "1 while the device has work and makes no progress.");
        if (store is not null)
        {
            Gauge("silo/store_away", () => store.IsAway ? 1 : 0, "1 while the cluster's store does not answer.");
            Gauge("silo/store_refusing", () => store is { Trouble: not null, IsAway: false } ? 1 : 0,
                "1 while the cluster's store is full, read-only, or refuses writes for another reason.");
        }
        if (runs is not null)
            _meter.CreateObservableGauge("run/waiting", () => runs.Waiting.Select(run =>
                new Measurement<int>(1, new("run", run.Key), new("reason", run.Value))), description: "1 for each run that waits.");

        void Gauge(string name, Func<long> value, string help) => _meter.CreateObservableGauge(name, value, description: help);
    }

    public void Dispose() => _meter.Dispose();
}
