using System.CommandLine;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Client.Jobs;

/// <summary><c>runs delete</c> and <c>runs prune</c>.</summary>
internal static class RemoveCommands
{
    public static Command Delete() => Create("delete", "Delete runs and their models. Your own files and labels stay.", false);

    public static Command Prune() =>
        Create("prune", "Remove the checkpoints, samples and earlier models of finished runs. The final model, figures and report stay.",
            true);

    private static Command Create(string name, string description, bool keepsResult)
    {
        var runs = new Argument<string[]>("runs") { Description = "Run folders, or ids under runs/.", Arity = ArgumentArity.OneOrMore };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only print how much disk space this would free." };
        var command = new Command(name, description) { runs, dryRun };
        var cluster = new ClusterChoice("It forgets the runs, as does the one to which you gave them.");
        if (!keepsResult)
            cluster.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            // All are checked before the first is touched.
            var folders = parse.GetValue(runs)!.Select(RunNames.Find).DistinctBy(run => run.Id).ToList();
            var removals = new List<RunRemoval>();
            foreach (var run in folders)
            {
                var isStale = !keepsResult && await StoredRunStates.HasStaleAddress(run, cluster.Named(parse));
                removals.Add(new RunRemoval(run, keepsResult, isStale));
            }
            var clusters = keepsResult ? [] : StoredRunStates.ClustersOf(folders, cluster.Named(parse));
            var served = await StoredRunStates.Served(clusters);
            foreach (var (run, removal) in folders.Zip(removals))
                ServedRuns.CheckNotServed(run, removal.Removes, served);
            if (!parse.GetValue(dryRun) && !keepsResult)
                await StoredRunStates.Remove(folders, cluster.Named(parse));
            foreach (var (run, removal) in folders.Zip(removals))
            {
                cancellation.ThrowIfCancellationRequested();
                var megabytes = removal.Bytes / 1e6;
                if (!parse.GetValue(dryRun) && !keepsResult && KeptLabels.Save(run) is { } kept)
                    Console.WriteLine($"{run.Name}: {kept}");
                if (!parse.GetValue(dryRun))
                    removal.Remove();
                Console.WriteLine($"{run.Name}: {(parse.GetValue(dryRun) ? "would free" : "freed")} {megabytes:#,0.0} MB");
            }
        });
        return command;
    }
}
