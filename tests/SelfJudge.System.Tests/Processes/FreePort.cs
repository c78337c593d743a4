using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace SelfJudge.SystemTests.Processes;

/// <summary>Ports of loopback for servers that cannot choose one by themselves.</summary>
internal static class FreePort
{
    // Bound and not listening: Linux then gives the port to nobody else who asks for a free one, also while its server is restarted.
    private static readonly ConcurrentBag<Socket> Reserved = [];

    public static int Next()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Reserved.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
