using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Answer;

/// <summary><c>serve</c>: a model behind an OpenAI-compatible address, with its tournament.</summary>
internal sealed class ServeCommand
{
    private readonly Option<string?> _model = new ModelOptions().Model;
    private readonly Option<string?> _name =
        new("--name") { Description = "The model's name in requests. The default is its folder's name." };
    private readonly Option<string[]> _adapters =
        ServingOptions.Named("--adapter", "NAME=DIR also serves the model with this PEFT adapter, under this name. It may be repeated.");
    private readonly Option<int> _samples = Options.Number("--samples",
        new SettingAttribute("The size of the tournament behind each chat answer, unless a request gives another. "
            + "Without it, a model taught by examples rewrites a faulty answer.")
        {
            AtLeast = 1,
            AtMost = ServeOptions.MostSamples,
        }, 1);
    private readonly Option<string> _listen = new("--listen")
    {
        Description = "The IP address and port. Port 0 picks a free one. An address that other machines can reach needs --api-key-env.",
        DefaultValueFactory = _ => "127.0.0.1:8000",
    };
    private readonly Option<string?> _host = new("--host") { Description = "The IP address alone, in place of --listen." };
    private readonly Option<ushort?> _port = new("--port") { Description = "The port alone, in place of --listen." };
    private readonly Option<string?> _key =
        new("--api-key-env") { Description = "The environment variable that holds the key for clients." };
    private readonly Option<string[]> _origins = new("--allow-origin")
    {
        Description = "A web page that may ask from a browser (CORS), such as http://localhost:5173. It may be repeated.",
    };
    private readonly Option<string?> _template = CommonOptions.Template();
    private readonly Option<string?> _judgeTemplate = CommonOptions.JudgeTemplate();
    private readonly Option<string?> _keep = new("--keep")
    {
        Description = "A folder that keeps every chat and its answers, so that /v1/feedback can rate them. 'align --data' learns from it.",
    };
    private readonly Option<double?> _strength = StrengthOption.Create();
    private readonly Option<bool> _config = SteeringOptions.GenerationConfigOption();
    private readonly GraderOption _graders = new("A reward function that decides tournaments, in place of the model.");
    private readonly ProbeOptions _probe = new();
    private readonly ServingOptions _limits = new();
    private readonly ClusterChoice _cluster = new();
    private readonly DeviceOptions _device = new();

    public static Command Create()
    {
        var own = new ServeCommand();
        var command = new Command("serve", "Answer over HTTP in OpenAI's protocol, with single samples or tournaments.")
        {
            own._model, own._name, own._adapters, own._samples, own._listen, own._key, own._origins, own._template, own._judgeTemplate,
            own._host, own._port, ThinkingOption.Create(), own._graders.Option, own._keep, own._config, own._strength,
            RecallOption.Create(),
        };
        own._probe.AddTo(command);
        own._limits.AddTo(command);
        own._cluster.AddTo(command);
        own._device.AddTo(command);
        command.SetAction(own.Run);
        return command;
    }

    private async Task<int> Run(ParseResult parse, CancellationToken cancellation)
    {
        var (listen, key) = Access(parse);
        var origins = (parse.GetValue(_origins) ?? []).Select(OriginOf).ToArray();
        var cluster = _cluster.Resolve(parse);
        var graders = _graders.ResolveForRequests(parse, cluster);
        var device = ClusterGraders.Register(_device.Resolve(parse, cluster), graders);
        using var models = new ServedModels(Served(parse, graders) with
        {
            WarningOfLoss = cluster is not null ? null : "this server loses its files and batches when it stops: to keep them, run "
                + "'selfjudge cluster up', and serve with --cluster local",
        });
        await using var session = await Session.Open(cluster, device with { GathersBatches = false },
            parse.GetValue(CommandLineProgram.Verbose));
        // A grader that cannot work is to be heard of now, and not by the first client.
        if (graders.Count > 0)
            using (var judge = new ModelClient(session.Grains, SubmittedModel.Of(graders)))
            {
                await judge.Open();
                await judge.Judge([new Turn(Role.User, "Hello.")], "yes .", "no .", cancellation);
            }
        await using var server = await Start(session.Grains, models, listen, key, origins);
        Console.WriteLine($"models: {string.Join(", ", models.Names)}");
        Console.WriteLine($"try them at {server.Address}play");
        Console.WriteLine($"serving at {server.Address}v1 until Ctrl-C");
        await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return RunExecutor.Succeeded;
    }

    private static async Task<AnswerServer> Start(IGrainFactory grains, ServedModels models, IPEndPoint listen, string? key,
        string[] origins)
    {
        try
        {
            return await AnswerServer.Start(grains, models, listen, key, TimeProvider.System, origins);
        }
        catch (Exception e) when (e.GetBaseException() is SocketException cause)
        {
            throw new UserError($"--listen {listen}: {cause.Message}; name another address or port");
        }
    }

    private static string OriginOf(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var page) && page is { Host.Length: > 0, PathAndQuery: "/" }
            ? page.GetLeftPart(UriPartial.Authority)
            : throw new UserError($"--allow-origin {text}: write a page's address without a path, such as http://localhost:5173");

    private ServeOptions Served(ParseResult parse, IReadOnlyList<GraderRecipe> graders)
    {
        var named = parse.GetValue(_model) ?? NamedModel.NewestRun();
        var model = new ServedModel(parse.GetValue(_name) ?? NamedModel.ShortName(named), named)
        {
            NamedSamples = parse.GetResult(_samples) is { Implicit: false } ? parse.GetValue(_samples) : null,
            Recall = RecallOption.Recalls(parse),
            Graders = graders,
            Strength = parse.GetValue(_strength),
            Judge = _probe.Resolve(parse),
            UsesGenerationConfig = parse.GetValue(_config),
            Thinking = ThinkingOption.Of(parse),
            Template = parse.GetValue(_template),
            JudgeTemplate = parse.GetValue(_judgeTemplate),
        };
        var adapters = ServingOptions.Pairs(parse.GetValue(_adapters)).Select(a => model with { Name = a.Name, Adapter = a.Path });
        // A model that takes adapters has none of its own, so the strength is theirs alone.
        return new([adapters.Any() ? model with { Strength = null } : model, .. adapters])
        {
            MaxRequests = _limits.MaxRequests(parse),
            RequestTimeout = _limits.Timeout(parse),
            Keep = parse.GetValue(_keep),
        };
    }

    private (IPEndPoint Listen, string? Key) Access(ParseResult parse)
    {
        var (text, variable) = (parse.GetRequiredValue(_listen), parse.GetValue(_key));
        if ((parse.GetValue(_host), parse.GetValue(_port)) is not (null, null) and var (host, port))
            text = parse.GetResult(_listen) is { Implicit: false } ? throw new UserError("give either --listen, or --host and --port")
                : $"{(host?.Contains(':') == true ? $"[{host.Trim('[', ']')}]" : host ?? "127.0.0.1")}:{port ?? 8000}";
        if (!IPEndPoint.TryParse(text.Replace("localhost:", "127.0.0.1:", StringComparison.Ordinal), out var listen)
            || !text.EndsWith($":{listen.Port}", StringComparison.Ordinal))
            throw new UserError($"--listen {text}: write an IP address and a port, such as 127.0.0.1:8000");
        var key = variable is null ? null : Environment.GetEnvironmentVariable(variable)?.Trim();
        if (variable is not null && string.IsNullOrEmpty(key))
            throw new UserError($"--api-key-env {variable}: there is no such environment variable, or it is empty");
        if (IPAddress.IsLoopback(listen.Address))
            return (listen, key);
        if (key is null)
            throw new UserError($"--listen {text} can be reached from other machines: set a key, and name its variable with --api-key-env");
        Console.Error.WriteLine("warning: the key and all texts travel unencrypted; put a proxy with TLS in front of this address");
        return (listen, key);
    }
}
