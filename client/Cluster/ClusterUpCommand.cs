using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.Cluster;

/// <summary><c>cluster up</c>: a coordinator and its model hosts as processes of this machine.</summary>
internal sealed class ClusterUpCommand
{
    private const string Coordinator = "coordinator", Background = "--background", LastLine = "stop it with: ";
    private const int UsualPort = 5190;

    private readonly Option<int?> _silos = Options.OptionalNumber<int>("--silos",
        new SettingAttribute("The number of silos.") { AtLeast = 1, AtMost = 256 },
        "The number of silos: a coordinator, and others with a model host. A single one is both. The default is one more than --devices.");
    private readonly Option<string> _devices = new("--devices")
    {
        Description = "The devices of the model hosts, such as cuda:0,cuda:1. Hosts on the CPU divide its cores.",
        DefaultValueFactory = _ => TorchDevices.Cpu,
    };
    private readonly Option<string?> _dtype = Options.Choice("--dtype", WeightDtypes.Meaning, Options.NamesOf<WeightDtype>(), null);
    private readonly Dictionary<string, Option<string?>> _stores = ClusterStore.Kinds.Keys.ToDictionary(kind => kind, Store);
    private readonly Option<string?> _clusterId = new("--cluster-id") { Description = "The cluster's name on that server." };
    private readonly Option<string?> _listen =
        new("--listen") { Description = "This machine's address, so that others can join. It needs a server and certificates." };
    private readonly Option<string?> _speed =
        new("--simulated-speed") { Description = "Limit each host to this many sampled tokens a second, to simulate other devices." };
    private readonly Option<string?>[] _access =
    [
        new("--tokens") { Description = "A file of lines NAME ROLE TOKEN, which lets other users into the pages." },
        new("--runs-root") { Description = "Runs must lie below this folder. Tokens that may submit need it." },
        new("--models-root") { Description = "Models and data must lie below this folder or --runs-root." },
    ];
    private readonly RegisteredGradersOption _graders = new();
    private readonly TlsOptions _tls = new();
    private readonly Option<string[]> _serve = ServingOptions.Named("--serve",
        "NAME=MODEL answers requests and batches in OpenAI's protocol, at the port of the pages. It may be repeated.");
    private readonly Option<int> _port = Options.Number("--port",
        new SettingAttribute("The port of the pages. If it is taken, the next free one is used.") { AtLeast = 0, AtMost = ushort.MaxValue },
        UsualPort);
    private readonly Option<bool> _open = new("--open") { Description = "Open the pages in a browser." };
    private readonly Option<bool> _detach = new("--detach") { Description = "Return when the cluster is up, and leave it running." };
    private readonly Option<bool> _background = new(Background) { Hidden = true };

    public static Command Create()
    {
        var own = new ClusterUpCommand();
        var command = new Command("up", "Start a cluster on this machine, and restart any silo that dies. Without options, it "
            + "starts as it last was.");
        Array.ForEach<Option>([own._silos, own._devices, own._dtype, .. own._stores.Values, own._clusterId, own._listen, own._serve,
            own._graders.Option, own._speed, own._port, own._open, own._detach, own._background], command.Add);
        Array.ForEach(own._access, command.Add);
        own._tls.AddTo(command);
        command.SetAction(own.Run);
        return command;
    }

    /// <summary>The silos for some devices. The hosts take the devices in turn, and those on the CPU share its cores.</summary>
    /// <exception cref="UserError">There are more devices than hosts.</exception>
    public static List<LocalSilo> SilosOf(int? count, IReadOnlyList<string> devices, int cores)
    {
        var hosts = count is { } silos ? Math.Max(1, silos - 1) : devices.Count;
        if (devices.Count > hosts)
            throw new UserError($"--devices names {devices.Count} devices, which takes --silos {devices.Count + 1}: one coordinates");
        var onCpu = Enumerable.Range(0, hosts).Where(i => devices[i % devices.Count] == TorchDevices.Cpu).ToList();
        int WorkersOf(int place) => place < 0 ? 1 : Math.Max(1, cores / onCpu.Count + (place < cores % onCpu.Count ? 1 : 0));
        List<LocalSilo> all = [.. Enumerable.Range(0, hosts)
            .Select(i => new LocalSilo($"host-{i}", devices[i % devices.Count], WorkersOf(onCpu.IndexOf(i))))];
        return count == 1 ? all : [new LocalSilo(Coordinator, null, 0), .. all];
    }

    private static Option<string?> Store(string kind)
    {
        var option = new Option<string?>($"--{kind}") { Description = $"HOST:PORT of a {kind} server that keeps the cluster's state." };
        option.Validators.Add(result =>
            AddressErrors.Refuse(result, text => Options.ParseAddress(text) is not null, "write it as HOST:PORT"));
        return option;
    }

    private async Task<int> Run(ParseResult parse, CancellationToken cancellation)
    {
        if (parse.GetValue(_background))
            ProcessSession.Leave();
        else if (parse.GetValue(_detach))
            return await Detach(parse, cancellation);
        var recalled = Recall(ref parse);
        var silos = recalled ?? SilosOf(parse.GetValue(_silos), parse.GetValue(_devices)!.Split(',', StringSplitOptions.TrimEntries),
            Environment.ProcessorCount);
        using var layout = LayoutOf(parse);
        using var supervising = await LocalCluster.Supervise(TimeProvider.System);
        await using var supervisor = new ClusterSupervisor(layout);
        Console.WriteLine($"starting {string.Join(", ", silos.Select(s => s.Device is null ? s.Name : $"{s.Name} on {s.Device}"))}");
        await supervisor.Start(silos, cancellation);
        LocalCluster.Keep(kept => kept with { Options = [.. OptionsOf(parse)], Directory = Environment.CurrentDirectory });
        if (parse.GetValue(_open))
            Browser.Open(PageKey.Link(layout.Pages));
        Announce(layout, parse.GetValue(_background));
        await supervisor.Run(cancellation);
        return RunExecutor.Succeeded;
    }

    // Those that have values, as NAME=VALUE. Switches concern only one start.
    private static IEnumerable<string> OptionsOf(ParseResult parse) => parse.CommandResult.Children.OfType<OptionResult>()
        .Where(given => given.Option.ValueType != typeof(bool))
        .SelectMany(given => given.Tokens.Select(value => $"{given.Option.Name}={value.Value}"));

    // A bare command gets the options that the cluster last had. Returns its silos, or null if it is to be laid out anew.
    private List<LocalSilo>? Recall(ref ParseResult parse)
    {
        static string NameOf(string option) => option.Split('=')[0];
        var given = OptionsOf(parse).Select(NameOf).ToList();
        if (given.Exists(name => name != _port.Name) || LocalCluster.IsUp || LocalCluster.Kept is not { Last.Silos: var silos } kept)
            return null;
        var options = kept.Options.Where(option => !given.Append(_silos.Name).Append(_devices.Name).Contains(NameOf(option))).ToList();
        List<LocalSilo> again = [.. silos.Where(s => s.Problem is null).Select(s => new LocalSilo(s.Name, s.Device, s.Workers))];
        Console.WriteLine($"as last time: {string.Join(' ', options.Prepend($"{_silos.Name}={again.Count}"))}");
        Console.WriteLine($"(give {_silos.Name} or another option to start differently)");
        if (Directory.Exists(kept.Directory))
            Environment.CurrentDirectory = kept.Directory;
        parse = parse.RootCommandResult.Command.Parse([.. parse.Tokens.Select(token => token.Value), .. options]);
        return parse.Errors is [var error, ..] ? throw new UserError(error.Message) : again;
    }

    private ClusterLayout LayoutOf(ParseResult parse)
    {
        var stores = _stores.Where(s => parse.GetValue(s.Value) is not null).Select(s => (s.Key, parse.GetValue(s.Value)!)).ToList();
        if (stores.Count > 1)
            throw new UserError($"{string.Join(" and ", _stores.Values.Select(o => o.Name))} contradict each other: name one server");
        if (stores.Count == 0 && (parse.GetValue(_clusterId) ?? parse.GetValue(_listen)) is not null)
            throw new UserError($"--cluster-id and --listen need {string.Join(" or ", _stores.Values.Select(o => o.Name))}");
        if (!IPAddress.TryParse(parse.GetValue(_listen) ?? "127.0.0.1", out var listen) || listen.Equals(IPAddress.Any))
            throw new UserError($"--listen {parse.GetValue(_listen)}: write the IP address by which others know this machine");
        foreach (var grader in _graders.Resolve(parse))
            GraderFactory.Check(grader, TimeProvider.System);
        return new ClusterLayout(stores.Count == 0 ? null : stores[0], parse.GetValue(_clusterId), listen, _tls.Get(parse),
            [.. new[] { _dtype, _speed }.Where(o => parse.GetValue(o) is not null).Select(o => $"{o.Name}={parse.GetValue(o)}")],
            parse.GetValue(_serve) ?? [], ClusterLayout.FreePortFrom(parse.GetValue(_port)))
        {
            Access = _access.Where(option => parse.GetValue(option) is not null)
                .ToDictionary(option => option.Name, option => parse.GetValue(option)!),
            Graders = parse.GetValue(_graders.Option) ?? [],
        };
    }

    private static void Announce(ClusterLayout layout, bool isDetached)
    {
        Console.WriteLine($"consoles: --cluster {LocalCluster.Name}, which is {layout.Address}");
        Console.WriteLine($"browser:  {PageKey.Link(layout.Pages)}");
        if (layout.Serve.Count > 0)
            Console.WriteLine($"OpenAI's clients: {new Uri(layout.Pages, "/v1")}");
        if (layout.JoinCommand is { } join)
            Console.WriteLine($"another machine joins with: {join}");
        Console.WriteLine(LastLine + (isDetached ? PastedCommand.Of("cluster", "down") : "Ctrl-C"));
    }

    // Starts the same command as a process of its own, and passes on what that says until the cluster is up.
    private static async Task<int> Detach(ParseResult parse, CancellationToken cancellation)
    {
        using var supervisor = ThisProgram.Start([.. parse.Tokens.Select(token => token.Value), Background]);
        using var interrupted = cancellation.Register(supervisor.Kill); // its silos end with it
        while (await supervisor.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            Console.WriteLine(line);
            if (line.StartsWith(LastLine, StringComparison.Ordinal))
                return RunExecutor.Succeeded;
        }
        cancellation.ThrowIfCancellationRequested();
        throw new UserError((await supervisor.StandardError.ReadToEndAsync(cancellation)).TrimEnd());
    }
}
