namespace SelfJudge.Hosting.Sessions;

/// <summary>A session that is opened only if somebody needs grains: a silo takes seconds to start.</summary>
internal sealed class LazySession(ClusterAddress? cluster, DeviceChoice device, bool verbose) : IAsyncDisposable
{
    private readonly SemaphoreSlim _opening = new(1);
    private Session? _session;

    public async Task<IGrainFactory> Grains()
    {
        await _opening.WaitAsync();
        try
        {
            return (_session ??= await Session.Open(cluster, device, verbose)).Grains;
        }
        finally
        {
            _opening.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync();
        _opening.Dispose();
        await (_session?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
