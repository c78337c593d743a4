using Orleans.Runtime.Services;
using SelfJudge.Grains.Placement;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>Asks all silos for their reports. It waits only briefly, because a view is needed most when a silo does not answer.</summary>
internal sealed class ClusterMonitor(IServiceProvider services, IClusterMembershipService membership, IGrainFactory grains,
    TimeProvider time, StoreWatch? store = null) : GrainServiceClient<ISiloReporter>(services)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1), SharedFor = TimeSpan.FromSeconds(0.5);

    // A busy silo may be late once, so its last report stays valid for this long.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2.5);

    private readonly Lock _lock = new();
    private readonly Dictionary<SiloAddress, Asked> _asked = [];
    private (long At, Task<ClusterView>? View) _latest;
    private Task<JobSummary[]>? _listing;
    private JobSummary[] _jobs = [];

    /// <summary>All who look at about the same time share one view.</summary>
    public Task<ClusterView> Look()
    {
        lock (_lock)
        {
            if (_latest.View is null || _latest.View.IsCompleted && time.GetElapsedTime(_latest.At) > SharedFor)
            {
                // If a silo holds up the listing, the jobs of a look long ago must not stand in for it.
                if (time.GetElapsedTime(_latest.At) > 2 * Grace)
                    _jobs = [];
                _latest = (time.GetTimestamp(), Task.Run(Gather));
            }

            return _latest.View!;
        }
    }

    /// <summary>The grains of the silos that answer in time.</summary>
    public async Task<GrainList> Find(GrainQuery query)
    {
        var asked = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && (query.Silo == "" || query.Silo == SiloView.NameOf(member)))
            .Select(async member => (Silo: SiloView.NameOf(member), List: await GetGrainService(member.SiloAddress).Find(query))).ToList();
        await ((Task)Task.WhenAll(asked)).WaitAsync(Grace, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var answers = await Task.WhenAll(asked.Where(answer => answer.IsCompletedSuccessfully));
        return GrainList.Of(answers.SelectMany(answer => answer.List.Grains.Select(grain => grain with { Silo = answer.Silo })),
            answers.Sum(answer => answer.List.Count), [.. answers.SelectMany(answer => answer.List.Log)]);
    }

    private async Task<ClusterView> Gather()
    {
        var members = membership.CurrentSnapshot.Members.Values.GroupBy(SiloView.NameOf)
            .SelectMany(Shown).OrderBy(m => ModelHostSilo.HostOf(m.Name) is null).ThenBy(SiloView.NameOf, StringComparer.Ordinal).ToList();
        foreach (var gone in _asked.Keys.Except(members.Select(m => m.SiloAddress)).ToList())
            _asked.Remove(gone);
        if (_listing is not { IsCompleted: false })
            _listing = JobSummary.List(grains);
        Task[] answers = [_listing, .. members.Where(m => m.Status == SiloStatus.Active).Select(m => Ask(m.SiloAddress))];
        await Task.WhenAll(answers).WaitAsync(Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_listing.IsCompletedSuccessfully)
            _jobs = await _listing;
        var reports = members.Select(member => (Member: member, Report: ReportOf(member))).ToList();
        var view = ClusterView.Of(time.GetUtcNow(), [.. reports.Select(silo => SiloView.Of(silo.Member, silo.Report?.Silo))],
            [.. reports.Select(silo => silo.Report).OfType<ActivityReport>()], _jobs);
        return view with { StoreProblem = store?.Problem };
    }

    // A silo that has come back takes the place of its earlier selves. A model host that has not is still missed, unless it was removed.
    private static IEnumerable<ClusterMember> Shown(IEnumerable<ClusterMember> ofOneName)
    {
        var living = ofOneName.Where(m => m.Status != SiloStatus.Dead).ToList();
        return living.Count > 0 ? living
            : ofOneName.Where(m => ModelHostSilo.HostOf(m.Name) is not null).OrderBy(m => m.SiloAddress.Generation).TakeLast(1)
                .Where(m => LocalCluster.State?.Removed.Contains($"{m.SiloAddress.Endpoint}") != true);
    }

    private Task Ask(SiloAddress silo)
    {
        if (!_asked.TryGetValue(silo, out var asked))
            _asked[silo] = asked = new Asked();
        return asked.Call.IsCompleted ? asked.Call = Call() : asked.Call;

        async Task Call()
        {
            try
            {
                asked.Last = new Answer(await GetGrainService(silo).Report(), time.GetTimestamp());
            }
            catch (Exception e) when (e is OrleansException or TimeoutException)
            {
                asked.Last = null;
            }
        }
    }

    private ActivityReport? ReportOf(ClusterMember member) => member.Status == SiloStatus.Active
        && _asked.GetValueOrDefault(member.SiloAddress)?.Last is { } last && time.GetElapsedTime(last.At) < Grace ? last.Report : null;

    private sealed record Answer(ActivityReport Report, long At);

    private sealed class Asked
    {
        public Task Call { get; set; } = Task.CompletedTask;
        public Answer? Last { get; set; }
    }
}
