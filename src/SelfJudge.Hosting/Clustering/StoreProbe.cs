using System.Net.Sockets;
using System.Security.Authentication;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Checks repeatedly, over one connection, whether a cluster's store answers. An open port is not enough, because a hung server
/// still accepts connections.</summary>
public sealed class StoreProbe(ClusterStore store) : IDisposable, IStoreProbe
{
    private (IDisposable Connection, Func<CancellationToken, Task<StoreTrouble?>> Ask)? _open;

    string IStoreProbe.Product => store.Product;
    string IStoreProbe.Address => store.Address;

    /// <summary>Whether the store answers within the given time.</summary>
    public async Task<bool> Answers(TimeSpan patience) =>
        await ((IStoreProbe)this).Look(patience) != StoreTrouble.Away;

    async Task<StoreTrouble?> IStoreProbe.Look(TimeSpan patience)
    {
        using var end = new CancellationTokenSource();
        end.CancelAfter(patience);
        while (true)
        {
            var isNew = _open is null;
            try
            {
                var open = _open ??= await store.Open(end.Token);
                return await open.Ask(end.Token);
            }
            catch (Exception e) when (e is IOException or SocketException or AuthenticationException or OperationCanceledException
                or ObjectDisposedException)
            {
                Dispose();
                // One that was there before may have broken though the server is well.
                if (isNew || end.IsCancellationRequested)
                    return StoreTrouble.Away;
            }
        }
    }

    public void Dispose()
    {
        _open?.Connection.Dispose();
        _open = null;
    }
}
