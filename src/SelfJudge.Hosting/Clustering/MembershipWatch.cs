using Microsoft.Extensions.Hosting;
using Orleans.Clustering.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Notices that the store no longer lists this silo, as when a Redis comes back empty. Nobody can find such a silo.</summary>
internal sealed class MembershipWatch(IMembershipTable members, ILocalSiloDetails silo, TimeProvider time) : BackgroundService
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
            var reading = members.ReadAllAsync(stoppingToken);
            // A store that does not answer is StoreWatch's to tell of.
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompletedSuccessfully ? !(await reading).Members.Any(m => m.Item1.SiloAddress.Equals(silo.SiloAddress))
                : reading.Exception?.InnerException is RedisClusteringException e && e.Message.Contains(NoTable, StringComparison.Ordinal))
                _forgotten.TrySetResult();
        }
    }
}
