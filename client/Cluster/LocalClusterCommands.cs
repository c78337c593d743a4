using System.CommandLine;
using System.Diagnostics;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.Cluster;

/// <summary>What is done with the cluster that <c>cluster up</c> started: add, remove, logs, down.</summary>
internal static class LocalClusterCommands
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100), ExitPatience = TimeSpan.FromSeconds(2);

    public static Command Add()
    {
        var device = new Option<string>("--device") { Description = "The new host's device.", DefaultValueFactory = _ => TorchDevices.Cpu };
        var workers = Options.OptionalNumber<int>("--workers",
            new SettingAttribute("Its threads. The default is an equal share of the cores.") { AtLeast = 1, AtMost = 1024 });
        var command = new Command("add", "Add a silo with a model host to the local cluster.") { device, workers };
        command.SetAction(async (parse, cancellation) =>
        {
            var added = await LocalCluster.Add(parse.GetValue(device)!, parse.GetValue(workers), TimeProvider.System, cancellation);
            Console.WriteLine($"{added.Name} on {added.Device} has joined the cluster");
        });
        return command;
    }

    public static Command Remove()
    {
        var host = new Argument<string?>("host") { Description = "Its name. The default is the newest.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("remove", "Remove a model host from the local cluster. Jobs first finish what they have begun.") { host };
        command.SetAction((parse, cancellation) =>
        {
            var silos = LocalCluster.Require().Silos;
            var name = parse.GetValue(host) ?? silos.Last(silo => silo.Problem is null).Name;
            var leaving = silos.FirstOrDefault(silo => silo.Name == name)
                ?? throw new UserError($"there is no silo '{name}'; known are {string.Join(", ", silos.Select(silo => silo.Name))}");
            if (leaving == silos[0])
                throw new UserError($"{name} keeps the cluster together: 'cluster down' stops it");
            if (!silos.Any(silo => silo != leaving && silo is { Device: not null, Problem: null }))
                throw new UserError($"{name} is the only model host: 'cluster add' starts another, and 'cluster down' stops all");
            return Relay(() => LocalCluster.Ask(leaving with { IsLeaving = true }),
                () => LocalCluster.Require().Silos.Any(silo => silo.Name == name), cancellation);
        });
        return command;
    }

    public static Command Logs()
    {
        var silos = new Argument<string[]>("silos") { Description = "Such as supervisor, coordinator or host-0. The default is all." };
        var follow = new Option<bool>("--follow") { Description = "Keep printing new lines, until Ctrl-C." };
        var lines = Options.Number("--lines", new SettingAttribute("How many of the last lines to print.") { AtLeast = 0 }, 50);
        var command = new Command("logs", "Print what happened in the local cluster. --verbose adds Orleans' own messages.")
        {
            silos, follow, lines,
        };
        command.SetAction((parse, cancellation) =>
        {
            if (!Directory.Exists(LocalCluster.Logs))
                throw new UserError("no local cluster has been started yet: 'cluster up' starts one");
            string[] All() => Directory.GetFiles(LocalCluster.Logs, "*.log");
            var known = All().Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal).ToList();
            var named = parse.GetValue(silos) ?? [];
            if (named.FirstOrDefault(name => !known.Contains(name)) is { } unknown)
                throw new UserError($"there is no log of '{unknown}'; known are {string.Join(", ", known)}");
            return ClusterLog.Print(() => named.Length == 0 ? All() : named.Select(LocalCluster.LogOf), parse.GetValue(lines),
                parse.GetValue(follow), parse.GetValue(CommandLineProgram.Verbose), cancellation);
        });
        return command;
    }

    public static Command Down()
    {
        var command = new Command("down", "Stop the local cluster. Runs finish their step first, and all jobs go on when it is up again.");
        command.SetAction(async (_, cancellation) =>
        {
            if (!LocalCluster.IsUp)
            {
                Console.WriteLine("no local cluster is up");
                return;
            }
            var supervisor = LocalCluster.State?.ProcessId;
            await Relay(LocalCluster.AskToStop, () => LocalCluster.IsUp, cancellation);
            await Exit(supervisor);
            Console.WriteLine("the cluster is down");
        });
        return command;
    }

    // Asks the supervisor for something, and prints what it says while it is at work.
    private static async Task Relay(Action ask, Func<bool> isAtWork, CancellationToken cancellation)
    {
        var log = LocalCluster.LogOf(ClusterSupervisor.Name);
        var said = LinesOf(log).Length;
        ask();
        for (var goesOn = true; goesOn;)
        {
            await Task.Delay(LookPeriod, cancellation);
            goesOn = isAtWork();
            foreach (var line in LinesOf(log).Skip(said))
            {
                Console.WriteLine(line.Split(' ', 3)[^1]);
                said++;
            }
        }
    }

    private static string[] LinesOf(string log)
    {
        if (!File.Exists(log))
            return [];
        using var reader = new StreamReader(new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd().Split('\n')[..^1];
    }

    // The supervisor lets go of its lock a moment before its process ends.
    private static async Task Exit(int? supervisor)
    {
        try
        {
            using var process = supervisor is { } id ? Process.GetProcessById(id) : null;
            await Task.WhenAny(process?.WaitForExitAsync() ?? Task.CompletedTask, Task.Delay(ExitPatience));
        }
        catch (ArgumentException)
        {
            // It has ended.
        }
    }
}
