using SelfJudge.Grains.Placement;

namespace SelfJudge.Hosting;

/// <summary>How a silo is. A suspect one has a device that stands still, and a silent one does not answer.</summary>
internal enum SiloState { Healthy, Starting, Stopping, Suspect, Silent, Dead }

/// <summary>A silo as the cluster sees it.</summary>
/// <param name="Name">Its model host's, if it has one.</param>
/// <param name="Report">Null if it did not answer.</param>
[GenerateSerializer, Immutable, Alias("sj.SiloView")]
internal sealed record SiloView(string Name, string Address, bool HasModelHost, SiloState State, SiloReport? Report)
{
    // A training step's tokens count when it ends, so a rate needs some seconds.
    private const int RateSeconds = 10;

    public static string LinkTo(string name) => $"/cluster/silo?name={Uri.EscapeDataString(name)}";

    public bool IsAmiss => State >= SiloState.Suspect;

    public double TokensPerSecond => Mean(second => second.Tokens, RateSeconds);

    /// <summary>The state as it follows the name in a sentence.</summary>
    public string Condition => State == SiloState.Silent ? "does not answer" : $"is {State}".ToLowerInvariant();

    public static string NameOf(ClusterMember member) =>
        ModelHostSilo.HostOf(member.Name) ?? $"coordinator {member.SiloAddress.Endpoint}";

    public static SiloView Of(ClusterMember member, SiloReport? report) => new(NameOf(member), $"{member.SiloAddress.Endpoint}",
        ModelHostSilo.HostOf(member.Name) is not null, member.Status switch
        {
            SiloStatus.Dead => SiloState.Dead,
            SiloStatus.ShuttingDown or SiloStatus.Stopping => SiloState.Stopping,
            not SiloStatus.Active => SiloState.Starting,
            _ when report is null => SiloState.Silent,
            _ => report.Host is { IsInDoubt: true } ? SiloState.Suspect : SiloState.Healthy,
        }, report);

    /// <summary>How much of something there was in a second, over the last seconds.</summary>
    public double Mean(Func<SiloSecond, double> amount, int seconds = int.MaxValue) =>
        Report?.Seconds.TakeLast(seconds).ToList() is [_, ..] last ? last.Sum(amount) / last.Sum(second => second.Length) : 0;
}
