using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Finds a cluster's gateways by reading alone, so a console needs neither room nor the right to write.</summary>
internal sealed class MembershipGateways(IMembershipTable members, IOptions<GatewayOptions> options)
    : IGatewayListProvider
{
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => members.InitializeMembershipTableAsync(tryInitTableVersion: false);

    public async Task<IList<Uri>> GetGateways()
    {
        try
        {
            return [.. (await members.ReadAllAsync()).Members.Select(member => member.Item1)
                .Where(silo => silo is { Status: SiloStatus.Active, ProxyPort: > 0 }).Select(GatewayOf)];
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

    private static Uri GatewayOf(MembershipEntry silo) =>
        SiloAddress.New(silo.SiloAddress.Endpoint.Address, silo.ProxyPort, silo.SiloAddress.Generation).ToGatewayUri();
}
