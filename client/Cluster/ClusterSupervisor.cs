using System.Diagnostics;
using SelfJudge.Answering;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Cluster;

/// <summary>Starts the silos of the local cluster, restarts those that die, and stops them all.</summary>
internal sealed class ClusterSupervisor(ClusterLayout layout) : IAsyncDisposable
{
    /// <summary>The name of its own log.</summary>
    public const string Name = "supervisor";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(200), FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);
    private static readonly Lock Saying = new();

    private readonly List<Member> _members = [];
    private readonly List<string> _removed = [];
    private Task _removing = Task.CompletedTask;

    private ClusterJobs Jobs => new(ClusterAddress.Parse(layout.Address) with { Tls = layout.Tls }, Say);

    /// <summary>Starts the silos, the first before the others, and returns when all serve.</summary>
    /// <exception cref="UserError">One ends instead.</exception>
    public async Task Start(IReadOnlyList<LocalSilo> silos, CancellationToken cancellation)
    {
        foreach (var group in new[] { silos.Take(1), silos.Skip(1) })
            foreach (var member in group.Select(Add).ToList())
                if (!await member.Process!.Ready(cancellation))
                    throw new UserError($"{member.Silo.Name} did not start: {member.Process.LastWords}");
        _members.ForEach(member => member.HasServed = true);
        foreach (var warning in _members[0].Process!.StoreWarnings)
            Console.WriteLine($"warning: {warning}");
        if (LocalCluster.Kept.Last is { Cluster: var earlier })
            await Jobs.TakeUp(earlier);
        Publish();
    }

    /// <summary>Looks after the silos until it is told to stop, and then lets the steps of runs end.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        while (!LocalCluster.IsToStop && !cancellation.IsCancellationRequested)
        {
            foreach (var silo in LocalCluster.TakeRequests())
                Take(silo);
            if (_members.Find(member => member.Removal is { IsCompleted: true }) is { } gone)
            {
                _members.Remove(gone);
                _removed.Add(gone.Silo.Address);
                gone.Process?.Dispose();
                Publish();
            }
            foreach (var member in _members.Where(member => member.Silo.Problem is null && !member.IsStopped))
                await LookAfter(member);
            await Task.Delay(LookPeriod, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        LocalCluster.AskToStop(); // also after Ctrl-C, for those who watch a job
        await _removing;
        await Jobs.PutAside(_members.Count);
    }

    // The first silo goes last, because it may keep the membership.
    public async ValueTask DisposeAsync()
    {
        foreach (var group in new[] { _members.Skip(1), _members.Take(1) })
            await Task.WhenAll(group.Select(member => member.Process?.Stop() ?? Task.CompletedTask));
        _members.ForEach(member => member.Process?.Dispose());
    }

    private static void Say(string line)
    {
        lock (Saying)
            ClusterLog.Append(LocalCluster.LogOf(Name), line);
        Console.WriteLine(line);
    }

    private void Take(LocalSilo request)
    {
        _members.RemoveAll(member => member.Silo.Name == request.Name && member.Silo.Problem is not null);
        var known = _members.Find(member => member.Silo.Name == request.Name);
        if (request.IsLeaving && known is { Removal: null })
            known.Removal = _removing = Remove(known, _removing);
        else if (!request.IsLeaving)
            Add(request with { Name = FreeName() });
        Publish();
    }

    private string FreeName() => Enumerable.Range(0, _members.Count + 1).Select(number => $"host-{number}")
        .Except(_members.Select(member => member.Silo.Name)).First();

    private Member Add(LocalSilo silo)
    {
        var member = new Member(silo);
        _members.Add(member);
        Launch(member);
        return member;
    }

    private void Launch(Member member)
    {
        member.Process = new SiloProcess(layout.ArgumentsOf(member.Silo), LocalCluster.LogOf(member.Silo.Name));
        member.Silo = member.Silo with { ProcessId = member.Process.Id, Address = layout.AddressOf(member.Silo) };
    }

    private async Task LookAfter(Member member)
    {
        if (member.Process is { Ended.IsCompleted: true })
            await Bury(member);
        else if (member is { Process.WasReady: true, HasServed: false })
        {
            member.HasServed = true;
            Say($"{member.Silo.Name} joined");
            Publish();
        }
        else if (member.Process is null && member.Dead.Elapsed > member.Pause && !AwaitsFirst(member))
        {
            Launch(member);
            member.Silo = member.Silo with { Restarts = member.Silo.Restarts + 1 };
            Publish();
        }
        else if (member.Asked.Elapsed.TotalSeconds >= 1)
        {
            member.Asked.Restart();
            member.Process?.CheckAlive();
        }
    }

    private async Task Bury(Member member)
    {
        using var ended = member.Process!;
        member.Process = null;
        member.Dead.Restart();
        // A silo that cannot start is tried less and less often.
        member.Pause = ended.WasReady ? FirstPause : TimeSpan.FromTicks(Math.Min(2 * member.Pause.Ticks, LongestPause.Ticks));
        member.Silo = member.Silo with { LastEnd = ended.LastWords, Problem = member.HasServed ? null : ended.LastWords };
        Say($"{member.Silo.Name} ended{(member.HasServed ? " and is started again" : "")}: {ended.LastWords}");
        Publish();
        // Without a store, the membership went with the first silo, and the others cannot go on.
        if (layout.Store is null && member == _members[0])
            await Task.WhenAll(_members.Select(other => other.Process?.Kill() ?? Task.CompletedTask));
    }

    private bool AwaitsFirst(Member member) => layout.Store is null && member != _members[0] && _members[0].Process?.WasReady != true;

    private void Publish() => LocalCluster.Publish(new LocalClusterState(Environment.ProcessId, layout.Address, layout.Tls,
        [.. _members.Where(member => member.HasServed || member.Silo.Problem is not null).Select(member => member.Silo)])
    {
        Pages = layout.Pages,
        Removed = [.. _removed.Except(_members.Select(member => member.Silo.Address))],
    });

    private async Task Remove(Member member, Task earlier)
    {
        await earlier;
        await Jobs.Between(Stop);
        await Stop();
        Say($"{member.Silo.Name} has left the cluster");

        Task Stop()
        {
            member.IsStopped = true;
            return member.Process?.Stop() ?? Task.CompletedTask;
        }
    }

    private sealed class Member(LocalSilo silo)
    {
        public LocalSilo Silo { get; set; } = silo;

        /// <summary>Null between its death and its restart.</summary>
        public SiloProcess? Process { get; set; }
        public bool HasServed { get; set; }
        public Stopwatch Dead { get; } = new();
        /// <summary>Since it was last asked for a sign of life.</summary>
        public Stopwatch Asked { get; } = Stopwatch.StartNew();

        public Task? Removal { get; set; }

        /// <summary>Whether it was stopped for good.</summary>
        public bool IsStopped { get; set; }

        public TimeSpan Pause { get; set; } = FirstPause;
    }
}
