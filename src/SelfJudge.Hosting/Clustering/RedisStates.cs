using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Persistence.Redis;
using Orleans.Storage;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Orleans' Redis storage, with failures that jobs can wait out, and with bulk operations.</summary>
internal sealed partial class RedisStates([FromKeyedServices(RedisStore.Name)] IGrainStorage storage,
    RedisConnection connection, IOptions<ClusterOptions> cluster) : IGrainStorage, IBulkRemoval
{
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Translate(storage.ReadStateAsync(stateName, grainId, grainState));

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Translate(storage.WriteStateAsync(stateName, grainId, grainState));

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        Translate(storage.ClearStateAsync(stateName, grainId, grainState));

    public Task Remove(string stateName, IEnumerable<GrainId> grains) =>
        connection.Ask(redis => redis.KeyDeleteAsync([.. grains.Select(grain => KeyOf(stateName, grain))]));

    /// <summary>How many of these states exist.</summary>
    public Task<long> Count(string stateName, IEnumerable<GrainId> grains) =>
        connection.Ask(redis => redis.KeyExistsAsync([.. grains.Select(grain => KeyOf(stateName, grain))]));

    private string KeyOf(string stateName, GrainId grain) => $"{cluster.Value.ServiceId}/state/{grain}/{stateName}";

    // Orleans keeps only the type and the message of the client's exception, as text.
    private async Task Translate(Task operation)
    {
        try
        {
            await operation;
        }
        catch (RedisStorageException e) when (Cause().Match(e.Message) is { Success: true } cause)
        {
            throw connection.Report(cause.Groups["kind"].Value switch
            {
                "Server" => RedisStore.TroubleOf(cause.Groups["message"].Value),
                "Command" => StoreTrouble.ReadOnly,
                _ => StoreTrouble.Away,
            });
        }
    }

    [GeneratedRegex(@"StackExchange\.Redis\.Redis(?<kind>\w*)Exception: (?<message>.*)")]
    private static partial Regex Cause();
}
