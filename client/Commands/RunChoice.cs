using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Jobs.Sessions;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Commands;

/// <summary>The arguments that name a run which is there: by its folder, or by what a cluster calls it.</summary>
internal sealed class RunChoice
{
    private readonly Argument<string> _run = new("run")
    {
        Description = "A run's folder, or its id under runs/. With --cluster, its id or name there."
    };
    private readonly ClusterChoice _cluster = new("By default the run's folder names it.");

    public void AddTo(Command command)
    {
        command.Add(_run);
        _cluster.AddTo(command);
    }

    /// <summary>The run's folder; null where it is named on a cluster.</summary>
    /// <exception cref="UserError">There is no such run.</exception>
    public RunFolder? Folder(ParseResult parse) => _cluster.Named(parse) is null ? RunNames.Find(parse.GetValue(_run)!) : null;

    /// <summary>Connects to whoever executes the run.</summary>
    /// <exception cref="UserError">There is no such run, or nobody answers for it.</exception>
    public Task<RunConnection> Connect(ParseResult parse) => _cluster.Named(parse) is { } cluster
        ? RunConnection.Open(cluster, parse.GetValue(_run)!)
        : RunConnection.Open(RunNames.Find(parse.GetValue(_run)!), _cluster.Certificates(parse));
}
