using System.Text.Json;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Where a cluster's grains live, in the keys and format of Orleans' own Redis directory. With that one, a full Redis
/// could activate no grain, not even one that deletes a batch. Our writes begin with DEL, and Redis lets a script
/// finish once it has begun to write.
/// </summary>
internal sealed class RedisDirectory(RedisConnection connection, IOptions<ClusterOptions> cluster) : IGrainDirectory
{
    private const string ReplaceActivation = """
        local expected, entry = unpack(ARGV)
        local standing = redis.call('GET', KEYS[1])
        if standing and cjson.decode(standing).ActivationId ~= expected then return standing end
        redis.call('DEL', KEYS[1])
        if entry then redis.call('SET', KEYS[1], entry) end
        return entry
        """;

    private string Directory => $"{cluster.Value.ClusterId}/directory/";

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
                var page =
                    await Ask(redis => redis.ExecuteAsync("SCAN", cursor, "MATCH", $"{Directory}*", "COUNT", 5000));
                cursor = $"{page[0]}";
                var entries = (await Task.WhenAll(((string[])page[1]!).Select(Lookup))).OfType<GrainAddress>();
                await Task.WhenAll(entries.Where(entry => siloAddresses.Contains(entry.SiloAddress!))
                    .Select(Unregister));
            }
            while (cursor != "0");
        }
        catch (StoreException)
        {
            // The entries only take room. After an exception, Orleans would not tell of any later death.
        }
    }

    private static GrainAddress? AddressOf(string? json) =>
        json is null ? null : JsonSerializer.Deserialize<GrainAddress>(json);

    private async Task<GrainAddress?> Lookup(string key) => AddressOf(await Ask(redis => redis.StringGetAsync(key)));

    private Task<RedisResult> Run(string script, string key, params RedisValue[] values) =>
        Ask(redis => redis.ScriptEvaluateAsync(script, [key], values));

    private Task<T> Ask<T>(Func<IDatabase, Task<T>> question) => connection.Ask(question);
}
