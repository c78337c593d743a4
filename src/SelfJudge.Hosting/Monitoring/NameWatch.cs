using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting;

/// <summary>Warns once if another live silo has the name of this silo's model host.</summary>
internal sealed partial class NameWatch(IClusterMembershipService membership, ILocalSiloDetails silo,
    ClusterMonitor monitor, TimeProvider time, ILogger<NameWatch> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var looks = new PeriodicTimer(Period, time);
        while (await looks.WaitForNextTickAsync(stoppingToken))
        {
            var members = membership.CurrentSnapshot.Members.Values;
            if (members.Count(member => member.Status == SiloStatus.Active && member.Name == silo.Name) < 2)
                continue;
            // A predecessor that has died is listed for a while, but does not answer.
            var clashes = (await monitor.Look()).NameClashes;
            Array.ForEach(clashes, LogClash);
            if (clashes.Length > 0)
                return;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Clash}")]
    private partial void LogClash(string clash);
}
