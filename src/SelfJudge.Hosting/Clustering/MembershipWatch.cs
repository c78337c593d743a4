using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Clustering.Redis;
using Orleans.Configuration;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Notices that the cluster's membership is lost: its store came back with less, or the first silo, which kept it,
/// has ended. Orleans accepts no older membership, so this silo would never agree with the others again.
/// </summary>
internal sealed class MembershipWatch(IMembershipTable members, IClusterMembershipService view, ILocalSiloDetails silo,
    IOptions<DevelopmentClusterMembershipOptions> local, TimeProvider time) : BackgroundService
{
    // How Orleans' Redis provider tells of an empty server.
    private const string NoTable = "table version is missing";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _forgotten = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Forgotten => _forgotten.Task;

    public static bool IsMissingTable(Exception? failure) => PostgresSchema.IsMissing(failure)
        || failure is RedisClusteringException && failure.Message.Contains(NoTable, StringComparison.Ordinal);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var looks = new PeriodicTimer(Period, time);
        while (await looks.WaitForNextTickAsync(stoppingToken))
        {
            var known = view.CurrentSnapshot;
            var reading = members.ReadAllAsync(stoppingToken).WaitAsync(Period, time, stoppingToken);
            // A store that does not answer is StoreWatch's to tell of.
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompletedSuccessfully ? IsBehind(await reading, known)
                : local.Value.PrimarySiloEndpoint is { } first ? await IsGone(first, stoppingToken)
                : IsMissingTable(reading.Exception?.InnerException))
                _forgotten.TrySetResult();
        }
    }

    // New silos may have brought an older table up to the known version, with other members.
    private bool IsBehind(MembershipTableData table, ClusterMembershipSnapshot known)
    {
        var listed = table.Members.Select(member => member.Item1.SiloAddress).ToHashSet();
        var active = known.Members.Values.Where(m => m.Status == SiloStatus.Active).Select(m => m.SiloAddress);
        return !listed.Contains(silo.SiloAddress) || table.Version.Version < known.Version.Value
            || table.Version.Version == known.Version.Value && !listed.IsSupersetOf(active);
    }

    // It is on this machine, so a port that refuses means that its process has ended. One that is only busy or frozen is waited for.
    private static async Task<bool> IsGone(IPEndPoint first, CancellationToken cancellation)
    {
        using var connection = new TcpClient(first.AddressFamily);
        try
        {
            await connection.ConnectAsync(first, cancellation);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }
}
