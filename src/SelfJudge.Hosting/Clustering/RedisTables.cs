using System.Text.Json;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Storage;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Where a cluster's grains live and what they remember, in the keys and formats of Orleans' own Redis providers.
/// With those, a full Redis could activate no grain, not even one that deletes a batch. Here it refuses only prompts
/// and answers: the small writes begin with DEL, and Redis lets a script finish once it has begun to write.
/// </summary>
internal sealed class RedisTables(ConfigurationOptions connection, ClusterOptions cluster,
    IGrainStorageSerializer serializer, StoreWatch? watch) : IGrainDirectory, IGrainStorage, IBulkRemoval, IDisposable
{
    private const string ReplaceActivation = """
        local expected, entry = unpack(ARGV)
        local standing = redis.call('GET', KEYS[1])
        if standing and cjson.decode(standing).ActivationId ~= expected then return standing end
        redis.call('DEL', KEYS[1])
        if entry then redis.call('SET', KEYS[1], entry) end
        return entry
        """;

    // An earlier version left empty data for a state that it cleared.
    private const string ReplaceState = """
        local expected, size, version, data = unpack(ARGV)
        local standing = redis.call('HSTRLEN', KEYS[1], 'data') > 0 and redis.call('HGET', KEYS[1], 'etag') or ''
        if standing ~= expected then return 0 end
        if size == 'small' then redis.call('DEL', KEYS[1]) end
        if data then redis.call('HSET', KEYS[1], 'etag', version, 'data', data) end
        return 1
        """;

    private readonly ConnectionMultiplexer _redis = ConnectionMultiplexer.Connect(connection);

    private string Directory => $"{cluster.ClusterId}/directory/";

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, null);

    public async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress) =>
        AddressOf((string?)await Run(ReplaceActivation, Directory + address.GrainId, $"{previousAddress?.ActivationId}",
            JsonSerializer.Serialize(address)));

    public Task Unregister(GrainAddress address) =>
        Run(ReplaceActivation, Directory + address.GrainId, $"{address.ActivationId}");

    public Task<GrainAddress?> Lookup(GrainId grainId) => Lookup(Directory + grainId);

    public async Task UnregisterSilos(List<SiloAddress> siloAddresses)
    {
        try
        {
            var cursor = "0";
            do
            {
                var page = await Ask(redis => redis.ExecuteAsync("SCAN", cursor, "MATCH", $"{Directory}*", "COUNT", 5000));
                cursor = $"{page[0]}";
                var entries = (await Task.WhenAll(((string[])page[1]!).Select(Lookup))).OfType<GrainAddress>();
                await Task.WhenAll(entries.Where(entry => siloAddresses.Contains(entry.SiloAddress!)).Select(Unregister));
            }
            while (cursor != "0");
        }
        catch (StoreException)
        {
            // The entries only take room. After an exception, Orleans would not tell of any later death.
        }
    }

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var found = await Ask(redis => redis.HashGetAsync(KeyOf(stateName, grainId), ["etag", "data"]));
        var exists = !found[1].IsNullOrEmpty;
        grainState.State = exists ? serializer.Deserialize<T>(new BinaryData((byte[])found[1]!))
            : Activator.CreateInstance<T>();
        grainState.ETag = exists ? (string?)found[0] : null;
        grainState.RecordExists = exists;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var version = $"{Guid.NewGuid():N}";
        var size = stateName == IBulkRemoval.Records ? "large" : "small";
        var data = serializer.Serialize(grainState.State).ToMemory();
        await Replace(stateName, grainId, grainState.ETag ?? "", size, version, data);
        grainState.ETag = version;
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await Replace(stateName, grainId, grainState.ETag ?? "", "small");
        grainState.State = Activator.CreateInstance<T>();
        grainState.ETag = null;
        grainState.RecordExists = false;
    }

    public Task Remove(string stateName, IEnumerable<GrainId> grains) =>
        Ask(redis => Task.WhenAll(grains.Select(grain => redis.KeyDeleteAsync(KeyOf(stateName, grain)))));

    /// <summary>How many of these states exist.</summary>
    public Task<long> Count(string stateName, IEnumerable<GrainId> grains) =>
        Ask(redis => redis.KeyExistsAsync([.. grains.Select(grain => KeyOf(stateName, grain))]));

    public void Dispose() => _redis.Dispose();

    private static GrainAddress? AddressOf(string? json) =>
        json is null ? null : JsonSerializer.Deserialize<GrainAddress>(json);

    private async Task<GrainAddress?> Lookup(string key) => AddressOf(await Ask(redis => redis.StringGetAsync(key)));

    private string KeyOf(string stateName, GrainId grain) => $"{cluster.ServiceId}/state/{grain}/{stateName}";

    private async Task Replace(string stateName, GrainId grain, params RedisValue[] values)
    {
        if (!(bool)await Run(ReplaceState, KeyOf(stateName, grain), values))
            throw new InconsistentStateException($"another has written the state of {grain} since it was read");
    }

    private Task<RedisResult> Run(string script, string key, params RedisValue[] values) =>
        Ask(redis => redis.ScriptEvaluateAsync(script, [key], values));

    private async Task<T> Ask<T>(Func<IDatabase, Task<T>> question)
    {
        try
        {
            return await question(_redis.GetDatabase());
        }
        catch (Exception e) when (e is RedisException or RedisTimeoutException or RedisCommandException)
        {
            throw StoreException.Report(RedisStore.Name, RedisStore.TroubleOf(e), watch);
        }
    }
}
