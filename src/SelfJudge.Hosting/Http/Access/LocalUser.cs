using System.Net;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace SelfJudge.Hosting;

/// <summary>Tells whether a request on loopback comes from this process's own user or from root, by Linux's table of sockets.</summary>
internal static class LocalUser
{
    private const string Established = "01";

    public static bool IsOwn(HttpContext context)
    {
        var (connection, known) = (context.Connection, context.Features.GetRequiredFeature<IConnectionItemsFeature>().Items);
        IPEndPoint from = new(connection.RemoteIpAddress!, connection.RemotePort),
            to = new(connection.LocalIpAddress!, connection.LocalPort);
        if (known.ContainsKey(typeof(LocalUser)))
            return true;
        // The table changes while it is read, which can hide a line.
        return OperatingSystem.IsLinux() && (OwnerOf(from, to) ?? OwnerOf(from, to)) is { } user && (user == "0" || user == Own())
            && known.TryAdd(typeof(LocalUser), user);
    }

    private static string Own() =>
        File.ReadLines("/proc/self/status").First(line => line.StartsWith("Uid:", StringComparison.Ordinal)).Split('\t')[2];

    // A socket that was closed is listed as root's.
    private static string? OwnerOf(IPEndPoint from, IPEndPoint to)
    {
        string[] tables = ["/proc/net/tcp", "/proc/net/tcp6"], caller = Written(from), server = Written(to);
        return tables.Where(File.Exists).SelectMany(File.ReadLines).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(socket => socket[3] == Established && caller.Contains(socket[1]) && server.Contains(socket[2]))?[7];
    }

    private static string[] Written(IPEndPoint end) => [.. new[] { end.Address, end.Address.MapToIPv6() }.Select(address =>
        $"{string.Concat(address.GetAddressBytes().Chunk(4).Select(word => $"{BitConverter.ToUInt32(word):X8}"))}:{end.Port:X4}")];
}
