using System.CommandLine;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Evaluation;

namespace SelfJudge.Client.Jobs;

/// <summary><c>runs accept</c>.</summary>
internal static class AcceptCommand
{
    public static Command Create()
    {
        var named = new Argument<string>("run") { Description = "A run folder, or an id under runs/." };
        var command = new Command("accept", "Take the weights of a rejected run as its model after all.") { named };
        command.SetAction(async (parse, _) =>
        {
            var run = RunNames.Find(parse.GetValue(named)!);
            // A silo that restarts would otherwise serve another model than the rest.
            var served = await StoredRunStates.Served(StoredRunStates.ClustersOf([run], null));
            ServedRuns.CheckNotServed(run, model => RunId.RealPath(model) == RunId.RealPath(run.Path), served);
            await RunOutcome.Accept(run);
            Console.WriteLine($"{run.Name} now hands on its own weights; runs that have begun keep theirs");
        });
        return command;
    }
}
