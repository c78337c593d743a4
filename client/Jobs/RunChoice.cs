using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Jobs;

/// <summary>The arguments that name a job: a run by its folder or by what a cluster calls it, or a batch by its id.</summary>
internal sealed class RunChoice
{
    private readonly Argument<string> _run = new("run")
    {
        Description = "A run's folder or name, or a batch's id or its beginning. With --cluster, a run's id or name there."
    };
    private readonly ClusterChoice _cluster = new("By default the run's folder names it, and a batch is in the local one.");

    public void AddTo(Command command)
    {
        command.Add(_run);
        _cluster.AddTo(command);
    }

    /// <summary>Null unless a batch is named.</summary>
    public BatchCommands? Batch(ParseResult parse) =>
        BatchCommands.IsMeant(parse.GetValue(_run)!) ? new BatchCommands(_cluster.OrLocal(parse), parse.GetValue(_run)!) : null;

    /// <summary>The run's folder; null where it is named on a cluster.</summary>
    /// <exception cref="UserError">There is no such run.</exception>
    public RunFolder? Folder(ParseResult parse) =>
        ClusterOf(parse) is null ? RunNames.FindAnywhere(parse.GetValue(_run)!) : null;

    /// <summary>Connects to whoever executes the run.</summary>
    /// <exception cref="UserError">There is no such run, or nobody answers for it.</exception>
    public Task<RunConnection> Connect(ParseResult parse) => ClusterOf(parse) is { } cluster
        ? RunConnection.Open(cluster, parse.GetValue(_run)!)
        : RunConnection.Open(RunNames.FindAnywhere(parse.GetValue(_run)!), _cluster.Certificates(parse));

    // A run's own folder says more than a cluster that the environment names for all commands.
    private ClusterAddress? ClusterOf(ParseResult parse) =>
        _cluster.IsGiven(parse) || RunNames.TryFind(parse.GetValue(_run)!) is null ? _cluster.Named(parse) : null;
}
