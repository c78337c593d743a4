using System.CommandLine;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.CommandLine;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Hosting;

/// <summary>The silo as a program: <c>selfjudge-silo</c>, and <c>selfjudge silo</c>.</summary>
internal sealed class SiloCommand
{
    /// <summary>Makes the silo end in order when its standard input does. So it never outlives <c>cluster up</c>.</summary>
    public const string Supervised = "--supervised";

    /// <summary>How the line begins that the silo prints once it serves.</summary>
    public const string Ready = "silo ";

    /// <summary>What a supervised silo prints for each line on its standard input. A frozen process does not.</summary>
    public const string Alive = "alive";

    public const string Description = "Run a silo with grains and a model host. Every option can also come from the environment: "
        + "SELFJUDGE__SILO_PORT=11111 means --silo-port 11111.";

    /// <summary>The options with which its help begins.</summary>
    public const string MainOptions = "--config --model-host --no-model-host --device";

    private static readonly TimeSpan ProbePatience = TimeSpan.FromSeconds(5);

    private readonly Option<int> _siloPort = Port("--silo-port", "The port for other silos; 0 picks a free one.");
    private readonly Option<int> _gatewayPort = Port("--gateway-port", "The port for clients; 0 picks a free one.");
    private readonly Option<int> _httpPort = Port("--http-port", "The port of the pages, health and metrics; 0 picks a free one.");
    private readonly Option<bool> _supervised = new(Supervised) { Hidden = true };
    private readonly Option<string[]> _serve = ServingOptions.Named("--serve",
        "NAME=MODEL answers at --http-port in OpenAI's protocol. MODEL is a run or a model folder. It may be repeated.");
    private readonly RegisteredGradersOption _graders = new();
    private readonly ModelHostChoice _host = new();
    private readonly ServingOptions _limits = new();
    private readonly ClusteringOptions _clustering = new();
    private readonly AccessOptions _access = new();

    /// <summary>Gives a command the silo's options and action.</summary>
    public static T Define<T>(T command)
        where T : Command
    {
        var own = new SiloCommand();
        Array.ForEach<Option>([ConfigurationFile.Option, own._siloPort, own._gatewayPort, own._httpPort], command.Add);
        own._host.AddTo(command);
        command.Add(own._serve);
        command.Add(own._graders.Option);
        own._limits.AddTo(command);
        own._clustering.AddTo(command);
        own._access.AddTo(command);
        command.Add(own._supervised);
        command.SetAction(own.Serve);
        return command;
    }

    /// <summary>Runs a silo with its arguments and those of the environment and of its configuration file. Returns the exit code.</summary>
    /// <param name="root">The program's commands.</param>
    /// <param name="path">The words that lead from the root to the silo.</param>
    public static async Task<int> Run(RootCommand root, string[] path, string[] arguments)
    {
        try
        {
            arguments = ConfigurationFile.AddTo(EnvironmentOptions.AddTo(arguments), path.Length == 0 ? root : Define(new RootCommand()));
        }
        catch (Exception e) when (Failures.Explain(e) is { } message)
        {
            await Console.Error.WriteLineAsync(message);
            return CommandLineProgram.Failed;
        }
        return await CommandLineProgram.Run(root, [.. path, .. arguments], Failures.Explain);
    }

    private static Option<int> Port(string name, string meaning) =>
        Options.Number(name, new SettingAttribute(meaning) { AtLeast = 0, AtMost = ushort.MaxValue }, 0);

    private async Task Serve(ParseResult parse, CancellationToken signal)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(signal);
        var isSupervised = parse.GetValue(_supervised);
        if (isSupervised)
            FollowSupervisor(stop);
        await using var server = SelfJudgeServer.Build(OptionsOf(parse));
        var time = server.Services.GetRequiredService<TimeProvider>();
        var store = server.Options.Store;
        using var told = store is null && !isSupervised ? default : stop.Token.Register(() => _ = EndInTime(store, time));
        if (isSupervised)
            server.Services.GetRequiredService<GrainActivity>().Happened += Console.WriteLine;
        try
        {
            await server.StartAsync(stop.Token);
        }
        catch (OperationCanceledException) when (isSupervised && stop.IsCancellationRequested)
        {
            return;
        }
        Announce(server);
        var stopped = server.WaitForShutdownAsync(stop.Token);
        // Only the end of its process frees a device that hangs; others can then do its work, or it is started anew.
        var hung = store is not null || isSupervised ? server.DeviceHung : null;
        var first = await Task.WhenAny(stopped, hung ?? stopped, server.Forgotten ?? stopped);
        if (first != stopped)
        {
            await Console.Error.WriteLineAsync(first == hung
                ? server.DeviceFailure is { } failure ? $"{failure}. This silo ends, and others do its work"
                    : $"the device of model host {server.Options.ModelHost!.Name} hangs: this silo ends, and others do its work"
                : WhyForgotten(server.Options));
            Termination.EndNow(CommandLineProgram.Failed);
        }
        await stopped;
    }

    private ServerOptions OptionsOf(ParseResult parse) => _access.Apply(parse, _clustering.Apply(parse, new ServerOptions
    {
        ModelHost = _host.Resolve(parse),
        SiloPort = parse.GetValue(_siloPort),
        GatewayPort = parse.GetValue(_gatewayPort),
        HttpPort = parse.GetValue(_httpPort),
        IsSupervised = parse.GetValue(_supervised),
        OwnsProcess = true,
        Graders = _graders.Resolve(parse),
        Serve = new([.. ServingOptions.Pairs(parse.GetValue(_serve)).Select(m => new ServedModel(m.Name, m.Path))])
        {
            MaxRequests = _limits.MaxRequests(parse),
            RequestTimeout = _limits.Timeout(parse),
        },
    }));

    private static void FollowSupervisor(CancellationTokenSource stop)
    {
        // The supervisor lets steps end before it stops its silos, so they must not hear its Ctrl-C.
        ProcessSession.Leave();
        _ = Task.Factory.StartNew(() =>
        {
            while (Console.In.ReadLine() is not null)
                Console.WriteLine(Alive);
            stop.Cancel();
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static void Announce(SelfJudgeServer server)
    {
        var options = server.Options;
        Console.WriteLine($"{Ready}{new IPEndPoint(options.Advertise!, options.SiloPort)}, gateway "
            + $"{new IPEndPoint(options.Advertise!, options.GatewayPort)}, {Describe(options.ModelHost)}, dashboard {server.Dashboard}");
        var pages = new Uri(server.Dashboard, "/cluster");
        if (!options.IsSupervised)
            Console.WriteLine($"pages at {(options.Tokens is null ? PageKey.Link(pages) : pages)}");
        if (options.Store is { } store)
            Console.WriteLine($"clients find the cluster by --cluster {store.AddressOf(options.ClusterId)}");
        if (options.Serve is { Models.Count: > 0 } serve)
            Console.WriteLine($"serving {string.Join(", ", serve.Models.Select(m => m.Name))} at {new Uri(server.Dashboard, "/v1")}");
    }

    private static string Describe(ModelHostOptions? host) => host is null ? "no model host"
        : $"model host {host.Name}" + (host.Device == TorchDevices.Cpu ? "" : $" on {host.Device}")
            + (WeightDtypes.NoteOn(host.Dtype) is { } note ? $", {note}" : "")
            + (WeightDtypes.WarningFor(host.Dtype, host.Device) is { } warning ? $" (warning: {warning})" : "");

    private static string WhyForgotten(ServerOptions options) => options.Store is { } store
        ? $"the {store.Product} at {store.Address} no longer lists this silo, or has lost later changes of the cluster. "
            + "The silo ends: start it again, and 'resume' its runs"
        : $"the first silo, at {options.Primary}, has ended, so this one ends too: start both again, and their jobs go on";

    // Neither a long computation nor an unreachable store may delay this silo's replacement.
    private static async Task EndInTime(ClusterStore? store, TimeProvider time)
    {
        using var probe = store is null ? null : new StoreProbe(store);
        if (probe is not null && !await probe.Answers(ProbePatience))
        {
            await Console.Error.WriteLineAsync(
                $"no {store!.Product} answers at {store.Address}: this silo ends without handing over its work");
            Termination.EndNow(0);
        }
        await Task.Delay(SelfJudgeServer.LongestEnd, time);
        await Console.Error.WriteLineAsync(
            $"what was under way did not end within {SelfJudgeServer.LongestEnd.TotalSeconds:0} s, and is left to other silos");
        Termination.EndNow(0);
    }
}
