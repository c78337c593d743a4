using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Jobs.Sessions;

namespace SelfJudge.Client.Commands;

/// <summary>The options that name a running cluster, and show it who calls.</summary>
internal sealed class ClusterChoice
{
    private readonly Option<string?> _cluster;
    private readonly TlsOptions _tls = new();

    /// <param name="otherwise">What happens where none is named.</param>
    /// <param name="isRequired">Whether one has to be.</param>
    public ClusterChoice(string otherwise = "Without it, this process starts its own silo.", bool isRequired = false)
    {
        _cluster = new("--cluster")
        {
            Description =
                $"A running cluster: a silo's gateway as HOST:PORT, or its server as {ClusterStore.Addresses}. {otherwise}".TrimEnd(),
            Required = isRequired,
        };
        _cluster.Validators.Add(result => Options.Refuse(result, text => ClusterAddress.IsOne(text) ? null
            : $"write the gateway of a silo as HOST:PORT, such as 127.0.0.1:30000, or the cluster's server as {ClusterStore.Addresses}"));
    }

    public void AddTo(Command command)
    {
        command.Add(_cluster);
        _tls.AddTo(command);
    }

    /// <summary>The cluster that is named; null where this process is to start a silo for itself.</summary>
    /// <exception cref="UserError">The gateway's host is unknown, or there are certificates for no cluster.</exception>
    public ClusterAddress? Resolve(ParseResult parse) => Named(parse)
        ?? (Certificates(parse) is null ? null : throw new UserError("--tls-cert is for a cluster: name it by --cluster"));

    /// <summary>The cluster that is named; null where none is.</summary>
    /// <exception cref="UserError">The gateway's host is unknown.</exception>
    public ClusterAddress? Named(ParseResult parse) =>
        parse.GetValue(_cluster) is { } cluster ? ClusterAddress.Parse(cluster) with { Tls = Certificates(parse) } : null;

    /// <summary>The certificates that are named, which may be for a cluster that is known otherwise.</summary>
    public TlsFiles? Certificates(ParseResult parse) => _tls.Get(parse);
}
