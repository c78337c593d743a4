using Microsoft.AspNetCore.Connections;

namespace SelfJudge.Hosting.Access;

/// <summary>
/// Bounds the connections to one port that have not shown credentials yet. The oldest is closed for a new one, so that silent
/// connections cannot keep out a caller who answers at once.
/// </summary>
internal sealed class PendingConnections
{
    private const int Limit = 256;

    private readonly List<ConnectionContext> _pending = [];

    /// <summary>Counts a connection as pending while it is in the steps that <paramref name="handshake"/> adds.</summary>
    public static void Bound(IConnectionBuilder connections, Action handshake)
    {
        var pending = new PendingConnections();
        connections.Use(next => async connection =>
        {
            pending.Add(connection)?.Abort();
            try
            {
                await next(connection);
            }
            finally
            {
                pending.Remove(connection);
            }
        });
        handshake();
        connections.Use(next => connection =>
        {
            pending.Remove(connection);
            return next(connection);
        });
    }

    // Returns the one that has to go.
    private ConnectionContext? Add(ConnectionContext connection)
    {
        lock (_pending)
        {
            _pending.Add(connection);
            if (_pending.Count <= Limit)
                return null;
            var oldest = _pending[0];
            _pending.RemoveAt(0);
            return oldest;
        }
    }

    private void Remove(ConnectionContext connection)
    {
        lock (_pending)
            _pending.Remove(connection);
    }
}
