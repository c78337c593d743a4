using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace SelfJudge.Grains.Placement;

/// <summary>
/// Names the silos that have a model host. The name carries this fact because every silo reads all names from the membership table. Orleans
/// asks each silo for its metadata only once, so a silo that cannot answer at that moment stays unknown for minutes or forever.
/// </summary>
public static class ModelHostSilo
{
    private const string NamePrefix = "model host ";

    /// <summary>The name of the silo that has this model host.</summary>
    public static string NameOf(string host) => NamePrefix + host;

    /// <summary>The model host in a silo's name; null if the silo has none.</summary>
    public static string? HostOf(string siloName) =>
        siloName.StartsWith(NamePrefix, StringComparison.Ordinal) ? siloName[NamePrefix.Length..] : null;

    /// <summary>Whether a newer silo has this silo's model host name, and so gets its work.</summary>
    internal static bool IsDisplaced(SiloAddress silo, ClusterMembershipSnapshot cluster) =>
        cluster.Members.TryGetValue(silo, out var own) && own.Name.StartsWith(NamePrefix, StringComparison.Ordinal)
        && cluster.Members.Values.Any(other =>
            other.Status == SiloStatus.Active && other.Name == own.Name && other.SiloAddress.CompareTo(silo) > 0);
}

/// <summary>
/// Places a grain where a model host is: on the silo whose host has the grain's key as its name if
/// <paramref name="byKey"/> is set, else on any silo that has one.
/// </summary>
/// <param name="isNeeded">If false, any silo will do while no silo has a model host.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class OnModelHostAttribute(bool byKey = false, bool isNeeded = true)
    : PlacementFilterAttribute(new OnModelHostStrategy(byKey, isNeeded));

/// <summary>The strategy behind <see cref="OnModelHostAttribute"/>.</summary>
public sealed class OnModelHostStrategy(bool byKey, bool isNeeded, int order) : PlacementFilterStrategy(order)
{
    private const string ByKeyProperty = "selfjudge.model-host.by-key", IsNeededProperty = "selfjudge.model-host.is-needed";

    public OnModelHostStrategy()
        : this(false, true)
    {
    }

    public OnModelHostStrategy(bool byKey, bool isNeeded)
        : this(byKey, isNeeded, 0)
    {
    }

    public bool ByKey { get; private set; } = byKey;
    public bool IsNeeded { get; private set; } = isNeeded;

    public override void AdditionalInitialize(GrainProperties properties) => (ByKey, IsNeeded) = (
        bool.Parse(GetPlacementFilterGrainProperty(ByKeyProperty, properties) ?? bool.FalseString),
        bool.Parse(GetPlacementFilterGrainProperty(IsNeededProperty, properties) ?? bool.TrueString));

    protected override IEnumerable<KeyValuePair<string, string>> GetAdditionalGrainProperties(IServiceProvider services, Type grainClass,
        GrainType grainType, IReadOnlyDictionary<string, string> existingProperties) =>
        [KeyValuePair.Create(ByKeyProperty, ByKey.ToString()), KeyValuePair.Create(IsNeededProperty, IsNeeded.ToString())];
}

/// <summary>Keeps the silos that have a model host, by their names.</summary>
public sealed class OnModelHostDirector(IClusterMembershipService membership) : IPlacementFilterDirector
{
    public IEnumerable<SiloAddress> Filter(PlacementFilterStrategy filterStrategy, PlacementTarget target, IEnumerable<SiloAddress> silos)
    {
        var strategy = (OnModelHostStrategy)filterStrategy;
        var name = strategy.ByKey ? target.GrainIdentity.Key.ToString() : null;
        var (all, members) = (silos.ToList(), membership.CurrentSnapshot.Members);
        var kept = all.Where(silo => members.TryGetValue(silo, out var member) && ModelHostSilo.HostOf(member.Name) is { } host
            && (name is null || host == name) && !ModelHostSilo.IsDisplaced(silo, membership.CurrentSnapshot)).ToList();
        return kept.Count > 0 || strategy.IsNeeded ? kept : all;
    }
}
