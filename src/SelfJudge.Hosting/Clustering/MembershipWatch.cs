using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Clustering.Redis;
using Orleans.Configuration;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Notices that the cluster's membership is lost: a Redis came back empty, or the first silo, which kept it, has ended. Nobody can find
/// this silo then.
/// </summary>
internal sealed class MembershipWatch(IMembershipTable members, ILocalSiloDetails silo,
    IOptions<DevelopmentClusterMembershipOptions> local, TimeProvider time) : BackgroundService
{
    // How Orleans' Redis provider tells of an empty server.
    private const string NoTable = "table version is missing";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _forgotten = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Forgotten => _forgotten.Task;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var looks = new PeriodicTimer(Period, time);
        while (await looks.WaitForNextTickAsync(stoppingToken))
        {
            var reading = members.ReadAllAsync(stoppingToken).WaitAsync(Period, time, stoppingToken);
            // A store that does not answer is StoreWatch's to tell of.
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompletedSuccessfully ? !(await reading).Members.Any(m => m.Item1.SiloAddress.Equals(silo.SiloAddress))
                : local.Value.PrimarySiloEndpoint is { } first ? await IsGone(first, stoppingToken)
                : reading.Exception?.InnerException is RedisClusteringException e && e.Message.Contains(NoTable, StringComparison.Ordinal))
                _forgotten.TrySetResult();
        }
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
