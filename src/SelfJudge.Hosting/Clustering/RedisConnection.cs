using StackExchange.Redis;

namespace SelfJudge.Hosting.Clustering;

/// <summary>The connection that a silo's grain directory and grain storage share.</summary>
internal sealed class RedisConnection(ConfigurationOptions options, StoreWatch? watch) : IDisposable
{
    public IConnectionMultiplexer Multiplexer { get; } = ConnectionMultiplexer.Connect(options);

    /// <exception cref="StoreException">Redis is away, or refuses.</exception>
    public async Task<T> Ask<T>(Func<IDatabase, Task<T>> question)
    {
        try
        {
            return await question(Multiplexer.GetDatabase());
        }
        catch (Exception e) when (e is RedisException or RedisTimeoutException or RedisCommandException)
        {
            throw Report(RedisStore.TroubleOf(e));
        }
    }

    public StoreException Report(StoreTrouble trouble) => StoreException.Report(RedisStore.Name, trouble, watch);

    public void Dispose() => Multiplexer.Dispose();
}
