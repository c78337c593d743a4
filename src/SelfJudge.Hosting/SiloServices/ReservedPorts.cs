using System.Net;
using System.Net.Sockets;

namespace SelfJudge.Hosting;

/// <summary>
/// Free ports for a silo, which has to know them seconds before it listens. Linux gives a bound port to nobody who asks for a free one,
/// and still lets the silo listen there. Other systems do not allow that, so there the ports are released at once.
/// </summary>
internal sealed class ReservedPorts : IDisposable
{
    private readonly List<Socket> _held;

    public ReservedPorts(IPAddress address, int count)
    {
        _held = [.. Enumerable.Range(0, count).Select(_ => new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp))];
        _held.ForEach(socket => socket.Bind(new IPEndPoint(address, 0)));
        Numbers = [.. _held.Select(socket => ((IPEndPoint)socket.LocalEndPoint!).Port)];
        if (!OperatingSystem.IsLinux())
            Dispose();
    }

    public IReadOnlyList<int> Numbers { get; }

    public void Dispose() => _held.ForEach(socket => socket.Dispose());
}
