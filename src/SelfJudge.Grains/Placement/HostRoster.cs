using System.Collections.Immutable;
using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Placement;

/// <summary>
/// Holds the membership and heartbeats of the cluster's model hosts, and derives their states. It is immutable, so any thread may read it.
/// </summary>
internal sealed record HostRoster
{
    /// <summary>After these times without a heartbeat, a host counts as suspect or as dead.</summary>
    public static readonly TimeSpan SuspectAfter = TimeSpan.FromSeconds(3), DeadAfter = TimeSpan.FromSeconds(8);

    private ImmutableSortedDictionary<string, Seen> Hosts { get; init; } = ImmutableSortedDictionary.Create<string, Seen>(
        StringComparer.Ordinal);

    /// <summary>Records the cluster's silos that have a model host, both the living and the ended ones.</summary>
    public HostRoster See(IEnumerable<(string Host, SiloAddress Silo, bool IsThere)> members) => this with
    {
        Hosts = Hosts.Clear().AddRange(members.GroupBy(m => m.Host, (host, silos) =>
        {
            // If a host came back before the cluster noticed the death of its old silo, the later silo counts.
            var all = silos.OrderBy(m => m.IsThere).ThenBy(m => m.Silo).ToList();
            var (_, silo, isThere) = all[^1];
            var seen = Hosts.TryGetValue(host, out var before) && before.Silo.Equals(silo) ? before : new Seen(silo);
            return KeyValuePair.Create(host, seen with { IsThere = isThere, HasReturned = all.Count > 1 });
        }))
    };

    /// <summary>Records a host's heartbeat. It ignores heartbeats from silos that are not members.</summary>
    public HostRoster Hear(HostBeat beat, DateTimeOffset now)
    {
        if (!Hosts.TryGetValue(beat.Host, out var seen) || !seen.Silo.Equals(beat.Silo))
            return this;
        var hasAdvanced = beat.Versions.Count != seen.Versions.Count || beat.Versions.Except(seen.Versions).Any();
        return this with
        {
            Hosts = Hosts.SetItem(beat.Host, seen with { Beat = beat, Heard = now, Advanced = hasAdvanced ? now : seen.Advanced })
        };
    }

    /// <summary>The state of each host, ordered by name.</summary>
    public IReadOnlyList<ModelHostStatus> At(DateTimeOffset now)
    {
        var newest = Hosts.Values.Where(h => h.IsThere).SelectMany(h => h.Versions).GroupBy(v => v.Key)
            .ToDictionary(g => g.Key, g => g.Max(v => v.Value));
        return [.. Hosts.Select(h => new ModelHostStatus
        {
            Name = h.Key,
            State = StateOf(h.Value, newest, now),
            Silo = $"{h.Value.Silo.Endpoint}",
            Device = h.Value.Beat?.Device ?? "",
            QueueLength = h.Value.Beat?.QueueLength ?? 0,
            SinceLastBatch = h.Value.Beat?.SinceLastBatch + (now - h.Value.Heard),
            Versions = h.Value.Versions,
        })];
    }

    private static ModelHostState StateOf(Seen host, Dictionary<string, long> newest, DateTimeOffset now)
    {
        // A host that has never sent a heartbeat is judged by its silo alone.
        var silence = host.Beat is null ? TimeSpan.Zero : now - host.Heard;
        return !host.IsThere || host.Beat is { Hangs: true } || silence >= DeadAfter ? ModelHostState.Dead
            : host.Beat is { IsInDoubt: true } || silence >= SuspectAfter ? ModelHostState.Suspect
            : host.HasReturned && host.Beat is null ? ModelHostState.Restarting
            // Hosts that keep up report a new version at slightly different times, so allow a delay.
            : now - host.Advanced >= SuspectAfter && host.Versions.Any(v => v.Value < newest[v.Key]) ? ModelHostState.Stale
            : ModelHostState.Healthy;
    }

    private sealed record Seen(SiloAddress Silo)
    {
        public bool IsThere { get; init; }

        /// <summary>Whether it was on another silo before.</summary>
        public bool HasReturned { get; init; }
        public HostBeat? Beat { get; init; }
        public DateTimeOffset Heard { get; init; }

        /// <summary>When its versions last changed.</summary>
        public DateTimeOffset Advanced { get; init; }
        public IReadOnlyDictionary<string, long> Versions => Beat?.Versions ?? ImmutableDictionary<string, long>.Empty;
    }
}
