using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using SelfJudge.Grains.Placement;

namespace SelfJudge.Grains.Runs;

/// <summary>Detects when silos leave the cluster, and identifies them.</summary>
public class SiloWatch
{
    // A call that fails because a silo ended does so within this time after the cluster noticed the end.
    private static readonly TimeSpan Lately = TimeSpan.FromMinutes(1);

    private readonly IClusterMembershipService _membership;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<SiloAddress, (string Name, long At)> _left = new();

    public SiloWatch(IClusterMembershipService membership, TimeProvider time)
    {
        (_membership, _time) = (membership, time);
        TakeNotes().Ignore();
    }

    /// <summary>Throws when a silo that is a member now, or joins later, leaves or dies. It does not complete before that.</summary>
    /// <exception cref="SiloUnavailableException">A silo has left.</exception>
    public virtual async Task Lost(CancellationToken cancellation)
    {
        await foreach (var silo in Leaving(cancellation))
            throw new SiloUnavailableException($"{silo.SiloAddress} has left the cluster");
    }

    /// <summary>Describes for users the last silo that a failure names, which is the one that was called; null if it names none.</summary>
    /// <param name="caller">The calling silo, which is ignored.</param>
    /// <param name="mayLive">Whether to include silos that the cluster still considers alive.</param>
    public virtual string? Named(string failure, SiloAddress? caller, bool mayLive) => _membership.CurrentSnapshot.Members.Values
        .Where(m => !m.SiloAddress.Equals(caller) && (mayLive || m.Status != SiloStatus.Active)
            && failure.Contains($"{m.SiloAddress}", StringComparison.Ordinal))
        .MaxBy(m => failure.LastIndexOf($"{m.SiloAddress}", StringComparison.Ordinal)) is { } silo ? NameOf(silo) : null;

    /// <summary>Describes the silos that have left within the last minute; null if none has.</summary>
    public virtual string? LeftLately()
    {
        var left = _left.Values.Where(s => _time.GetElapsedTime(s.At) < Lately).OrderBy(s => s.At).Select(s => s.Name).ToList();
        return left.Count > 0 ? string.Join(" and ", left) : null;
    }

    private static string NameOf(ClusterMember silo) =>
        $"the silo at {silo.SiloAddress.Endpoint}" + (ModelHostSilo.HostOf(silo.Name) is { } host ? $" with model host {host}" : "");

    private static List<ClusterMember> Active(ClusterMembershipSnapshot snapshot) =>
        [.. snapshot.Members.Values.Where(m => m.Status == SiloStatus.Active)];

    private async Task TakeNotes()
    {
        await foreach (var silo in Leaving(CancellationToken.None))
            _left[silo.SiloAddress] = (NameOf(silo), _time.GetTimestamp());
    }

    private async IAsyncEnumerable<ClusterMember> Leaving([EnumeratorCancellation] CancellationToken cancellation)
    {
        var before = Active(_membership.CurrentSnapshot);
        await foreach (var snapshot in _membership.MembershipUpdates.WithCancellation(cancellation))
        {
            var now = Active(snapshot);
            foreach (var silo in before.ExceptBy(now.Select(m => m.SiloAddress), m => m.SiloAddress))
                yield return silo;
            before = now;
        }
    }
}
