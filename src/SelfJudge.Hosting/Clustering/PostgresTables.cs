using Npgsql;
using Orleans.GrainDirectory;
using Orleans.Storage;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Where a cluster's grains live and what they remember, in the tables of <see cref="PostgresSchema"/>.</summary>
internal sealed class PostgresTables(NpgsqlDataSource source, string cluster, IGrainStorageSerializer serializer)
    : IGrainDirectory, IGrainStorage, IBulkRemoval
{
    private const string IsTheState = "(Cluster, Grain, Name) = ($1, $2, $3)";

    public StoreWatch? Watch { get; init; }

    public UnlistedGrains Unlisted { get; } = new();

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress)
    {
        try
        {
            return await Insert(address, previousAddress);
        }
        catch (StoreException e) when (e.IsFull && UnlistedGrains.Allows(address.GrainId))
        {
            return await Lookup(address.GrainId) is { } listed && listed.ActivationId != previousAddress?.ActivationId
                ? listed : Unlisted.Add(address);
        }
    }

    private Task<GrainAddress?> Insert(GrainAddress address, GrainAddress? previousAddress) => Ask("""
        INSERT INTO selfjudge.Activations AS known VALUES ($1, $2, $3, $4, $6) ON CONFLICT (Cluster, Grain) DO UPDATE SET
            Silo = CASE known.Activation WHEN $5 THEN excluded.Silo ELSE known.Silo END,
            Membership = CASE known.Activation WHEN $5 THEN excluded.Membership ELSE known.Membership END,
            Activation = CASE known.Activation WHEN $5 THEN excluded.Activation ELSE known.Activation END
        RETURNING Silo, Activation, Membership
        """, row => Address(address.GrainId, row), $"{address.GrainId}", address.SiloAddress!.ToParsableString(),
        address.ActivationId.ToParsableString(), previousAddress?.ActivationId.ToParsableString() ?? "", address.MembershipVersion.Value);

    public Task Unregister(GrainAddress address) =>
        Ask("""DELETE FROM selfjudge.Activations WHERE (Cluster, Grain, Activation) = ($1, $2, $3)""", None,
            $"{address.GrainId}", address.ActivationId.ToParsableString());

    public Task<GrainAddress?> Lookup(GrainId grainId) =>
        Ask("""SELECT Silo, Activation, Membership FROM selfjudge.Activations WHERE (Cluster, Grain) = ($1, $2)""",
            row => Address(grainId, row), $"{grainId}");

    public async Task UnregisterSilos(List<SiloAddress> siloAddresses)
    {
        try
        {
            object silos = siloAddresses.Select(silo => silo.ToParsableString()).ToArray();
            await Ask("DELETE FROM selfjudge.Activations WHERE Cluster = $1 AND Silo = ANY ($2)", None, silos);
        }
        catch (StoreException)
        {
            // The entries only take room. After an exception, Orleans would not tell of any later death.
        }
    }

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var found = await Ask($"SELECT Version, Value FROM selfjudge.States WHERE {IsTheState}",
            row => new { Version = $"{row.GetGuid(0)}", Value = row.GetFieldValue<byte[]>(1) }, $"{grainId}", stateName);
        grainState.State = found is null ? Activator.CreateInstance<T>() : serializer.Deserialize<T>(new BinaryData(found.Value));
        (grainState.ETag, grainState.RecordExists) = (found?.Version, found is not null);
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var value = serializer.Serialize(grainState.State).ToArray();
        grainState.ETag = (grainState.ETag is { } known
            ? await Ask($"UPDATE selfjudge.States SET Value = $4, Version = DEFAULT WHERE {IsTheState} AND Version = $5 RETURNING Version",
                Version, $"{grainId}", stateName, value, Guid.Parse(known))
            : await Ask("INSERT INTO selfjudge.States VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING Version", Version,
                $"{grainId}", stateName, value)) ?? throw WrittenSince(grainId);
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        if (grainState.ETag is { } known)
            _ = await Ask($"DELETE FROM selfjudge.States WHERE {IsTheState} AND Version = $4 RETURNING Version", Version,
                $"{grainId}", stateName, Guid.Parse(known)) ?? throw WrittenSince(grainId);
        else if (await Ask($"SELECT Version FROM selfjudge.States WHERE {IsTheState}", Version, $"{grainId}", stateName)
            is not null)
            throw WrittenSince(grainId);
        grainState.State = Activator.CreateInstance<T>();
        grainState.ETag = null;
        grainState.RecordExists = false;
    }

    public Task Remove(string stateName, IEnumerable<GrainId> grains) =>
        Ask("DELETE FROM selfjudge.States WHERE Cluster = $1 AND Name = $2 AND Grain = ANY ($3)", None, stateName,
            grains.Select(grain => $"{grain}").ToArray());

    private static GrainAddress Address(GrainId grain, NpgsqlDataReader row) => new()
    {
        GrainId = grain,
        SiloAddress = SiloAddress.FromParsableString(row.GetString(0)),
        ActivationId = ActivationId.FromParsableString(row.GetString(1)),
        // By this a silo tells a newcomer that it has not heard of from one that has died.
        MembershipVersion = new MembershipVersion(row.GetInt64(2)),
    };

    private static string Version(NpgsqlDataReader row) => $"{row.GetGuid(0)}";

    private static string? None(NpgsqlDataReader row) => null;

    private static InconsistentStateException WrittenSince(GrainId grain) =>
        new($"another has written the state of {grain} since it was read");

    // The first row of an answer, if there is one. The cluster is the first of the values.
    private async Task<T?> Ask<T>(string question, Func<NpgsqlDataReader, T> read, params object[] values)
        where T : class?
    {
        try
        {
            await using var command = source.CreateCommand(question);
            foreach (var value in (object[])[cluster, .. values])
                command.Parameters.Add(new() { Value = value });
            await using var rows = await command.ExecuteReaderAsync();
            var first = await rows.ReadAsync() ? read(rows) : null;
            // The row comes before the commit, which may still fail.
            await rows.NextResultAsync();
            return first;
        }
        catch (NpgsqlException e)
        {
            throw StoreException.Report(PostgresStore.Name, PostgresStore.TroubleOf(e), Watch);
        }
    }
}
