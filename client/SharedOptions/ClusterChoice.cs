using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that name a running cluster, and show it who calls.</summary>
internal sealed class ClusterChoice
{
    public const string Variable = ClusterAddress.Variable, LocalByDefault = "The default is local.";

    private readonly Option<string?> _cluster;
    private readonly TlsOptions _tls = new();

    /// <param name="otherwise">What happens where none is named.</param>
    public ClusterChoice(string otherwise = "Without it, this process starts its own silo.")
    {
        _cluster = new("--cluster")
        {
            Description = $"A running cluster: local for that of 'cluster up', a silo's gateway as HOST:PORT, or its server as "
                + $"{ClusterStore.Addresses}. {Variable} can name it too. {otherwise}",
        };
        _cluster.Validators.Add(result => AddressErrors.Refuse(result, IsOne, ClusterAddress.HowToWrite));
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
    public ClusterAddress? Named(ParseResult parse) => parse.GetValue(_cluster) is { } text
        ? ClusterAddress.Named(text, Certificates(parse)) : ClusterAddress.OfEnvironment(Certificates(parse));

    /// <summary>Whether the command line names a cluster, and not only the environment.</summary>
    public bool IsGiven(ParseResult parse) => parse.GetValue(_cluster) is not null;

    /// <summary>The cluster that is named, or else the local one.</summary>
    /// <exception cref="UserError">The local one is meant, and is not up.</exception>
    public ClusterAddress OrLocal(ParseResult parse) => Named(parse) ?? ClusterAddress.Local(Certificates(parse));

    /// <summary>The certificates that are named, which may be for a cluster that is known otherwise.</summary>
    public TlsFiles? Certificates(ParseResult parse) => _tls.Get(parse);

    private static bool IsOne(string text) => text == LocalCluster.Name || ClusterAddress.IsOne(text);
}
