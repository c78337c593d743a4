using System.Net;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Finds a cluster's gateways by reading alone, so a console needs neither room nor the right to write.</summary>
internal sealed class MembershipGateways(IMembershipTable members, IOptions<GatewayOptions> options,
    MembershipSource? postgres = null) : IGatewayListProvider
{
    private bool _isOpen;

    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    public bool IsUpdatable => true;

    // A console may come before the first silo has made the table, so each look tries to open it.
    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public async Task<IList<Uri>> GetGateways()
    {
        try
        {
            if (!_isOpen)
            {
                postgres?.ExpectQueries();
                await members.InitializeMembershipTableAsync(tryInitTableVersion: false);
            }
            _isOpen = true;
            var table = await members.ReadAllAsync();
            return [.. table.Members.SelectMany(row => GatewaysOf(row.Item1))];
        }
        catch (Exception e) when (MembershipWatch.IsMissingTable(e))
        {
            return [];
        }
        catch (Exception e) when (e is RedisException or RedisCommandException)
        {
            throw StoreException.Report(RedisStore.Name, RedisStore.TroubleOf(e), null);
        }
    }

    // Clients know a gateway as gwy.tcp://ADDRESS:PORT/GENERATION. The port 0 means that the silo has none.
    private static Uri[] GatewaysOf(MembershipEntry member) => member switch
    {
        { Status: SiloStatus.Active, ProxyPort: > 0 and var port, SiloAddress: var silo } =>
            [new($"gwy.tcp://{new IPEndPoint(silo.Endpoint.Address, port)}/{silo.Generation}")],
        _ => [],
    };
}
