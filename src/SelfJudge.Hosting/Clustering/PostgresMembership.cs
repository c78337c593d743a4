using System.Net;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// A cluster's members, in the tables of <see cref="PostgresSchema"/>. Orleans' ADO.NET provider finds its queries
/// only by the search path, which rules out a pooler.
/// </summary>
internal sealed class PostgresMembership(NpgsqlDataSource source, IOptions<ClusterOptions> cluster) : IMembershipTable
{
    private const string IsTheSilo = "(Cluster, Address, Port, Generation) = ($1, $2, $3, $4)";
    private const string IsListed = $"EXISTS (SELECT FROM selfjudge.Silos WHERE {IsTheSilo})";

    // A change succeeds only on the current version.
    private const string NextVersion =
        "UPDATE selfjudge.Clusters SET Version = Version + 1 WHERE Id = $1 AND Version = $5";

    public Task InitializeMembershipTable(bool tryInitTableVersion) => tryInitTableVersion ? Create() : Task.CompletedTask;

    public Task<MembershipTableData> ReadAll() => Read(_ => true);

    public Task<MembershipTableData> ReadRow(SiloAddress key) => Read(key.Equals);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => Change($"""
        WITH next AS ({NextVersion} AND NOT {IsListed} RETURNING 1)
        INSERT INTO selfjudge.Silos (Cluster, Address, Port, Generation, Status, SuspectTimes, IAmAliveTime,
            SiloName, HostName, ProxyPort, StartTime)
        SELECT $1, $2, $3, $4, $6, $7, $8, $9, $10, $11, $12 FROM next
        """, [.. ValuesOf(entry, tableVersion), entry.SiloName, entry.HostName, entry.ProxyPort, entry.StartTime]);

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) => Change($"""
        WITH next AS ({NextVersion} AND {IsListed} RETURNING 1)
        UPDATE selfjudge.Silos SET Status = $6, SuspectTimes = $7, IAmAliveTime = $8 FROM next WHERE {IsTheSilo}
        """, ValuesOf(entry, tableVersion));

    public Task UpdateIAmAlive(MembershipEntry entry) => Change(
        $"UPDATE selfjudge.Silos SET IAmAliveTime = $5 WHERE {IsTheSilo}", [.. KeyOf(entry), entry.IAmAliveTime]);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) =>
        Change("DELETE FROM selfjudge.Silos WHERE Cluster = $1 AND Status = $2 AND IAmAliveTime < $3",
            (int)SiloStatus.Dead, beforeDate.UtcDateTime);

    public Task DeleteMembershipTableEntries(string clusterId) =>
        Change("DELETE FROM selfjudge.Clusters WHERE Id = $1 AND Id = $2", clusterId);

    private static object[] KeyOf(MembershipEntry silo) =>
        [$"{silo.SiloAddress.Endpoint.Address}", silo.SiloAddress.Endpoint.Port, silo.SiloAddress.Generation];

    private static object[] ValuesOf(MembershipEntry silo, TableVersion version)
    {
        var votes = silo.SuspectTimes?.Select(vote => $"{vote.Item1.ToParsableString()},{LogFormatter.PrintDate(vote.Item2)}");
        var expected = int.Parse(version.VersionEtag);
        return [.. KeyOf(silo), expected, (int)silo.Status, string.Join('|', votes ?? []), silo.IAmAliveTime];
    }

    private static MembershipEntry EntryOf(NpgsqlDataReader row) => new()
    {
        SiloAddress = SiloAddress.New(IPAddress.Parse($"{row["address"]}"), (int)row["port"], (int)row["generation"]),
        SiloName = (string)row["siloname"],
        HostName = (string)row["hostname"],
        Status = (SiloStatus)(int)row["status"],
        ProxyPort = (int)row["proxyport"],
        StartTime = (DateTime)row["starttime"],
        IAmAliveTime = (DateTime)row["iamalivetime"],
        SuspectTimes = [.. $"{row["suspecttimes"]}".Split('|', StringSplitOptions.RemoveEmptyEntries)
            .Select(vote => vote.Split(','))
            .Select(vote => Tuple.Create(SiloAddress.FromParsableString(vote[0]), LogFormatter.ParseDate(vote[1])))],
    };

    private async Task Create()
    {
        await PostgresSchema.Prepare(source, CancellationToken.None);
        await Change("INSERT INTO selfjudge.Clusters VALUES ($1, 0) ON CONFLICT DO NOTHING");
    }

    private async Task<MembershipTableData> Read(Func<SiloAddress, bool> isWanted)
    {
        await using var command =
            Command("SELECT * FROM selfjudge.Clusters LEFT JOIN selfjudge.Silos ON Cluster = Id WHERE Id = $1");
        await using var rows = await command.ExecuteReaderAsync();
        var version = 0;
        var members = new List<Tuple<MembershipEntry, string>>();
        while (await rows.ReadAsync())
        {
            version = (int)rows["version"];
            if (rows["address"] is string)
                members.Add(Tuple.Create(EntryOf(rows), $"{version}"));
        }
        return new(members.FindAll(member => isWanted(member.Item1.SiloAddress)), new(version, $"{version}"));
    }

    private async Task<bool> Change(string sql, params object[] values)
    {
        await using var command = Command(sql, values);
        return await command.ExecuteNonQueryAsync() > 0;
    }

    private NpgsqlCommand Command(string sql, params object[] values)
    {
        var command = source.CreateCommand(sql);
        foreach (var value in values.Prepend(cluster.Value.ClusterId))
            command.Parameters.Add(new() { Value = value });
        return command;
    }
}
