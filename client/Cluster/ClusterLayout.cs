using System.Net;
using System.Net.Sockets;
using SelfJudge.Abstractions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Cluster;

/// <summary>The addresses of the local cluster, and the arguments of its silos.</summary>
/// <param name="Store">Redis or PostgreSQL, as a kind and HOST:PORT; null for SQLite.</param>
/// <param name="Listen">The address that other machines reach, or loopback.</param>
/// <param name="OfHosts">Further options of every silo that has a model host.</param>
/// <param name="Serve">The values of <c>--serve</c>, which the first silo gets.</param>
internal sealed record ClusterLayout((string Kind, string Address)? Store, string? ClusterId, IPAddress Listen, TlsFiles? Tls,
    IReadOnlyList<string> OfHosts, IReadOnlyList<string> Serve, int PagesPort) : IDisposable
{
    private const int PortsTried = 20;

    // A silo that comes back at its old port tells the others at once that its earlier self is dead.
    private readonly Dictionary<string, ReservedPorts> _ports = [];

    private string? _first;

    /// <summary>The values of <c>--grader</c>, which every silo gets.</summary>
    public IReadOnlyList<string> Graders { get; init; } = [];

    /// <summary>The options of access tokens and roots, which every silo gets.</summary>
    public Dictionary<string, string> Access { get; init; } = [];

    public string Address => Store is var (kind, address) ? $"{kind}://{address}/{ClusterId ?? SelfJudgeCluster.DefaultId}"
        : $"{new IPEndPoint(Listen, _ports[_first!].Numbers[1])}";

    public Uri Pages => new($"{PagesHost}:{(PagesPort > 0 ? PagesPort : _ports[_first!].Numbers[2])}/cluster");

    /// <summary>The command by which another machine joins; null if none can.</summary>
    public string? JoinCommand => Store is null || Tls is null || IPAddress.IsLoopback(Listen) ? null
        : string.Join(' ', [PastedCommand.Name, "silo", .. StoreArguments, "--model-host NAME --listen ADDRESS --tls-cert ADDRESS.pem",
            "--tls-key ADDRESS.key --tls-ca ca.pem"]);

    private string PagesHost => !Access.ContainsKey("--tokens") || IPAddress.IsLoopback(Listen) ? "http://127.0.0.1"
        : new UriBuilder("https", $"{Listen}").Uri.GetLeftPart(UriPartial.Authority);

    private string[] StoreArguments => Store is var (kind, address)
        ? ["--clustering", kind, $"--{kind}", address, "--cluster-id", ClusterId ?? SelfJudgeCluster.DefaultId]
        : ["--storage", LocalCluster.Storage];

    /// <summary>The port itself if it is free, else one of the next; 0 stands for any.</summary>
    public static int FreePortFrom(int port) => port == 0 ? 0
        : Enumerable.Range(port, PortsTried).Where(p => p <= ushort.MaxValue).FirstOrDefault(IsFree);

    /// <summary>The first silo that is asked about keeps the membership, unless a store does, and serves the pages.</summary>
    public List<string> ArgumentsOf(LocalSilo silo)
    {
        _first ??= silo.Name;
        if (!_ports.TryGetValue(silo.Name, out var ports))
            _ports[silo.Name] = ports = new ReservedPorts(Listen, 3);
        var isFirst = silo.Name == _first;
        List<string> arguments = [.. StoreArguments, "--listen", $"{Listen}", "--silo-port", $"{ports.Numbers[0]}", "--gateway-port",
            $"{ports.Numbers[1]}", "--http-port", $"{(isFirst ? Pages.Port : ports.Numbers[2])}"];
        if (silo.Device is null)
            arguments.Add("--no-model-host");
        else
            arguments.AddRange(["--model-host", silo.Name, "--device", silo.Device, "--workers", $"{silo.Workers}", .. OfHosts]);
        arguments.AddRange(Graders.Select(grader => $"--grader={grader}"));
        arguments.AddRange(Access.Select(option => $"{option.Key}={option.Value}"));
        if (Tls is { } tls)
            arguments.AddRange(["--tls-cert", tls.Certificate, "--tls-key", tls.Key, "--tls-ca", tls.Authority]);
        if (isFirst)
            arguments.AddRange(Serve.SelectMany(model => new[] { "--serve", model }));
        else if (Store is null)
            arguments.AddRange(["--primary", $"{new IPEndPoint(Listen, _ports[_first].Numbers[0])}"]);
        return arguments;
    }

    public string AddressOf(LocalSilo silo) => $"{new IPEndPoint(Listen, _ports[silo.Name].Numbers[0])}";

    public void Dispose()
    {
        foreach (var ports in _ports.Values)
            ports.Dispose();
    }

    private static bool IsFree(int port)
    {
        using var probe = new TcpListener(IPAddress.Loopback, port);
        try
        {
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
