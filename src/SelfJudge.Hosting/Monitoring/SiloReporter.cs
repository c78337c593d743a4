using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Concurrency;
using Orleans.Services;

namespace SelfJudge.Hosting;

/// <summary>A silo's report. This is a service and no grain, so it answers while the grain directory waits for a dead silo.</summary>
[Alias("sj.ISiloReporter")]
internal interface ISiloReporter : IGrainService
{
    [Alias("Report")]
    Task<ActivityReport> Report();

    [Alias("Find")]
    Task<GrainList> Find(GrainQuery query);
}

// Orleans would log every change of a range of grains, which this service does not use.
[Reentrant]
internal sealed class SiloReporter(GrainId id, Silo silo, SiloRecorder recorder)
    : GrainService(id, silo, NullLoggerFactory.Instance), ISiloReporter
{
    public Task<ActivityReport> Report() => Task.FromResult(recorder.Report());

    public Task<GrainList> Find(GrainQuery query) => Task.FromResult(recorder.Find(query));
}

/// <summary>The cluster as a whole, for pages and consoles. Its key is 0.</summary>
[Alias("sj.IClusterViewGrain")]
internal interface IClusterViewGrain : IGrainWithIntegerKey
{
    [Alias("Look")]
    Task<ClusterView> Look();

    [Alias("Find")]
    Task<GrainList> Find(GrainQuery query);
}

/// <summary>It lives on the silo that is asked, which is therefore one that answers.</summary>
[StatelessWorker(1), Reentrant, GrainType("cluster-view")]
internal sealed class ClusterViewGrain(ClusterMonitor monitor) : Grain, IClusterViewGrain
{
    public Task<ClusterView> Look() => monitor.Look();

    public Task<GrainList> Find(GrainQuery query) => monitor.Find(query);
}
