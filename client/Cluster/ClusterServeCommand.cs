using System.CommandLine;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Grains.Serving;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Client.Cluster;

/// <summary><c>cluster serve</c>.</summary>
internal static class ClusterServeCommand
{
    public static Command Create()
    {
        var model = new Argument<string?>("model")
        {
            Description = "NAME=RUN, or NAME=FOLDER of a model. Without it, the command lists what is served.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var remove = new Option<string?>("--remove") { Description = "Stop serving this name." };
        var json = new JsonOption();
        var command = new Command("serve", "Change a served model without a restart.") { model, remove, json };
        var cluster = new ClusterChoice(ClusterChoice.LocalByDefault);
        cluster.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var change = ChangeOf(parse.GetValue(model), parse.GetValue(remove));
            var address = cluster.OrLocal(parse);
            await using var session = await Session.Connect(address);
            var serving = session.Grains.GetGrain<IServingGrain>(0);
            var problems = change is not var (name, path) ? []
                : await RunServing.UntilSwitched(id => address.Ask(() => serving.Switch(id, name, path)))
                    .WaitAsync(cancellation);
            if (problems.Length > 0)
                throw new UserError($"{string.Join('\n', problems)}\nall other silos have switched");
            var served = await address.Ask(serving.List);
            if (parse.GetValue(json))
                JsonOption.Print(served);
            else
                Print(served, address);
        });
        return command;
    }

    private static (string Name, string? Path)? ChangeOf(string? pair, string? removed) => pair?.Split('=', 2) switch
    {
        null => removed is null ? null : (removed, null),
        _ when removed is not null => throw new UserError("give either NAME=RUN or --remove NAME"),
        [[_, ..] name, [_, ..] model] => (name, PathOf(model)),
        _ => throw new UserError($"{pair}: write the name that clients use, an equals sign and the run, as in "
            + "shop=monday"),
    };

    // A whole path may exist only on the cluster's machines.
    private static string PathOf(string model)
    {
        var run = RunNames.TryFind(model);
        if (run is not null && Lineage.Find(run) is { Own.IsRejected: true } line)
            Notes.Say($"note: {run.Name} was rejected, so its model is that of {line.LastSound().Name}");
        return run is not null || Directory.Exists(model) ? RunId.RealPath(run?.Path ?? model)
            : Path.IsPathRooted(model) ? model : throw NamedModel.Unknown(model, null);
    }

    private static void Print(ServedName[] served, ClusterAddress cluster)
    {
        foreach (var (name, model) in served)
            Console.WriteLine($"{name} is {model}");
        if (served.Length == 0)
            Console.WriteLine("nothing is served: add a model with 'cluster serve NAME=RUN'");
        else if (cluster.IsLocal && LocalCluster.State?.Pages is { } pages)
            Console.WriteLine($"OpenAI's clients: {new Uri(pages, "/v1")}");
    }
}
