using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;

var siloPort = Port("--silo-port", "The port for other silos; 0 picks a free one.");
var gatewayPort = Port("--gateway-port", "The port for clients; 0 picks a free one.");
var httpPort = Port("--http-port", "The port of the pages, health and metrics; 0 picks a free one.");
var modelHost = new Option<string?>("--model-host")
{
    Description = "The name of this silo's model host, unique in the cluster.",
    DefaultValueFactory = _ => "host-0"
};
var noModelHost = new Option<bool>("--no-model-host") { Description = "Coordinate only: run grains, but no models." };
var workers = Options.Number("--workers",
    new SettingAttribute("Threads among which the model host divides a batch.") { AtLeast = 1, AtMost = 1024 }, Environment.ProcessorCount);
var device = new Option<string>("--device")
{
    Description = "The model host's device: cpu, cuda:0 and so on.",
    DefaultValueFactory = _ => TorchDevices.Cpu
};
var dtype = Options.Choice("--dtype", WeightDtypes.Meaning, Options.NamesOf<WeightDtype>(), "auto");
var simulatedSpeed = Options.OptionalNumber<double>("--simulated-speed",
    new SettingAttribute("Limit sampling to this many tokens a second, to simulate a cluster of other devices.")
    {
        AtLeast = 1e-3,
        AtMost = 1e12
    });
var serve = ServingOptions.Named("--serve",
    "NAME=MODEL answers at --http-port in OpenAI's protocol. MODEL is a run or a model folder. It may be repeated.");
var limits = new ServingOptions();
var clustering = new ClusteringOptions();
var access = new AccessOptions();
var command = new RootCommand("Run a silo with grains and a model host. Every option can also come from the environment: "
    + "SELFJUDGE__SILO_PORT=11111 means --silo-port 11111.") { ConfigurationFile.Option, siloPort, gatewayPort, httpPort, modelHost,
    noModelHost, workers, device, dtype, simulatedSpeed, serve };
limits.AddTo(command);
clustering.AddTo(command);
access.AddTo(command);
command.SetAction(async (parse, cancellation) =>
{
    if (parse.GetValue(noModelHost) && new OptionResult?[] { parse.GetResult(device), parse.GetResult(dtype),
        parse.GetResult(simulatedSpeed) }.FirstOrDefault(o => o is { Implicit: false }) is { } given)
        throw new StartException(
            $"{given.Option.Name} and --no-model-host contradict each other: without a model host there is nothing to compute");
    var computing = Known(() => TorchDevices.Resolve(parse.GetValue(device)!));
    var holding = Known(() => WeightDtypes.Resolve(parse.GetValue(dtype)!, computing));
    await using var server = SelfJudgeServer.Build(access.Apply(parse, clustering.Apply(parse, new ServerOptions
    {
        SiloPort = parse.GetValue(siloPort),
        GatewayPort = parse.GetValue(gatewayPort),
        HttpPort = parse.GetValue(httpPort),
        Serve = parse.GetValue(serve) is not [_, ..] served ? null
            : new ServeOptions([.. ServingOptions.Pairs(served).Select(model => new ServedModel(model.Name, model.Path))])
            {
                MaxRequests = limits.MaxRequests(parse),
                RequestTimeout = limits.Timeout(parse),
            },
        ModelHost = parse.GetValue(noModelHost) ? null
            : new ModelHostOptions
            {
                Name = parse.GetValue(modelHost)!,
                Workers = parse.GetValue(workers),
                Device = computing,
                Dtype = holding,
                SimulatedSpeed = parse.GetValue(simulatedSpeed)
            },
    })));
    var o = server.Options;
    using var told = o.Store is not { } cluster ? default : cancellation.Register(() => _ = EndInTime(cluster));
    await server.StartAsync(cancellation);
    var hosted = o.ModelHost is not { } host ? "no model host"
        : $"model host {host.Name}"
            + (computing == TorchDevices.Cpu ? "" : $" on {computing}")
            + (holding == WeightDtype.Rounded ? $", {WeightDtypes.Rounding}" : "");
    Console.WriteLine($"silo {At(o.SiloPort)}, gateway {At(o.GatewayPort)}, {hosted}, dashboard {server.Dashboard}");
    if (o.Store is { } store)
        Console.WriteLine($"clients find the cluster by --cluster {store.AddressOf(o.ClusterId)}");
    if (o.Serve is not null)
        Console.WriteLine($"serving {string.Join(", ", o.Serve.Models.Select(m => m.Name))} at {new Uri(server.Dashboard, "/v1")}");
    var stopped = server.WaitForShutdownAsync(cancellation);
    // Only the end of its process frees a device that hangs; where there are other silos, they can then do its work.
    var first = await Task.WhenAny(stopped, (o.Store is null ? null : server.DeviceHung) ?? stopped, server.Forgotten ?? stopped);
    if (first != stopped)
    {
        await Console.Error.WriteLineAsync(first != server.Forgotten
            ? $"the device of model host {o.ModelHost!.Name} hangs: this silo ends, and others do its work"
            : o.Store is null ? $"the first silo, at {o.Primary}, has ended, so this one ends too: start both again, and 'resume' the runs"
            : $"the {o.Store.Product} at {o.Store.Address} no longer lists this silo, which ends: start it again, and 'resume' its runs");
        Termination.EndNow(CommandLineProgram.Failed);
    }
    await stopped;

    IPEndPoint At(int port) => new(o.Advertise!, port);
});
string[] arguments;
try
{
    arguments = ConfigurationFile.AddTo(EnvironmentOptions.AddTo(args), command);
}
catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
{
    await Console.Error.WriteLineAsync(e.Message);
    return CommandLineProgram.Failed;
}
return await CommandLineProgram.Run(command, arguments, e =>
    e is StartException or IOException or UnauthorizedAccessException or SocketException or AuthenticationException or UserError
        or InvalidDataException or RecipeException ? e.Message : null);

// Others do its work then: neither a long batch nor a store that is away is to hold up whoever replaces it.
static async Task EndInTime(ClusterStore store)
{
    using var probe = new StoreProbe(store);
    if (!await probe.Answers(TimeSpan.FromSeconds(5)))
    {
        await Console.Error.WriteLineAsync($"no {store.Product} answers at {store.Address}: this silo ends without handing over its work");
        Termination.EndNow(0);
    }
    await Task.Delay(SelfJudgeServer.LongestEnd);
    await Console.Error.WriteLineAsync(
        $"what was under way did not end within {SelfJudgeServer.LongestEnd.TotalSeconds:0} s, and is left to other silos");
    Termination.EndNow(0);
}

static Option<int> Port(string name, string meaning) =>
    Options.Number(name, new SettingAttribute(meaning) { AtLeast = 0, AtMost = ushort.MaxValue }, 0);

static T Known<T>(Func<T> resolve)
{
    try
    {
        return resolve();
    }
    catch (DeviceException e)
    {
        throw new StartException($"--{e.Message}");
    }
}

/// <summary>What keeps a silo from starting, and the operator can put right.</summary>
internal sealed class StartException(string message) : Exception(message);
