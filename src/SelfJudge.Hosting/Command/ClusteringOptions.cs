using System.CommandLine;
using System.Net;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>The options that say how a silo finds the others of its cluster, and where they keep what outlives them.</summary>
internal sealed class ClusteringOptions
{
    private const string Localhost = "localhost";

    private readonly Option<string?> _clustering = Options.Choice("--clustering",
        "Where silos keep membership and state. With localhost, the first silo must outlive the others. With a server, any silo may "
        + "die.", [Localhost, .. ClusterStore.Kinds.Keys],
        Localhost);
    private readonly Dictionary<string, Option<string?>> _servers = ClusterStore.Kinds.Keys.ToDictionary(kind => kind, Server);
    private readonly Option<string?> _clusterId = new("--cluster-id")
    {
        Description = $"The cluster's name on the Redis or PostgreSQL server. The default is {SelfJudgeCluster.DefaultId}."
    };
    private readonly Option<string?> _primary = new("--primary")
    {
        Description = $"With --clustering {Localhost}, the ADDRESS:PORT of the first silo, such as 127.0.0.1:11111. Without it, this silo "
            + $"starts a cluster."
    };
    private readonly Option<string> _storage = new("--storage")
    {
        Description = $"With --clustering {Localhost}, the SQLite file of grain state, which all silos of the cluster share.",
        DefaultValueFactory = _ => Path.Combine("silo-data", "grains.db")
    };

    public ClusteringOptions()
    {
        _clusterId.Validators.Add(result => Options.Refuse(result, text =>
            ClusterStore.IsClusterId(text) ? null : "may contain only letters, digits, and . _ -"));
        _primary.Validators.Add(result => Options.Refuse(result, text =>
            IPEndPoint.TryParse(text, out var endpoint) && endpoint.Port > 0 ? null : "write it as ADDRESS:PORT, such as 127.0.0.1:11111"));
    }

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_clustering, .. _servers.Values, _clusterId, _primary, _storage])
            command.Add(option);
    }

    /// <exception cref="UserError">The options contradict each other.</exception>
    public ServerOptions Apply(ParseResult parse, ServerOptions options)
    {
        var kind = parse.GetValue(_clustering)!;
        var meant = _servers.GetValueOrDefault(kind);
        if (_servers.Values.Append(meant is null ? _clusterId : _primary)
            .FirstOrDefault(o => o != meant && parse.GetResult(o) is not null) is { } stray)
            throw new UserError($"{stray.Name} and --clustering {kind} contradict each other");
        if (meant is null)
            return options with
            {
                Primary = parse.GetValue(_primary) is { } primary ? IPEndPoint.Parse(primary) : null,
                Storage = parse.GetValue(_storage)
            };
        var server = parse.GetValue(meant) ?? throw new UserError($"--clustering {kind} needs {meant.Name} HOST:PORT");
        return options with
        {
            Store = ClusterStore.Kinds[kind](Options.ParseAddress(server)!),
            ClusterId = parse.GetValue(_clusterId) ?? SelfJudgeCluster.DefaultId
        };
    }

    private static Option<string?> Server(string kind)
    {
        var option = new Option<string?>($"--{kind}") { Description = $"With --clustering {kind}, HOST:PORT of that server." };
        option.Validators.Add(result =>
            AddressErrors.Refuse(result, text => Options.ParseAddress(text) is not null, "write it as HOST:PORT"));
        return option;
    }
}
