using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Hosting;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting.Sessions;

/// <summary>Where a cluster is found: at the gateway of one of its silos, or at the store that knows all of them; one of the two.</summary>
[JsonConverter(typeof(InFiles))]
internal sealed record ClusterAddress(IPEndPoint? Gateway, ClusterStore? Store, string ClusterId = SelfJudgeCluster.DefaultId)
{
    public const string Variable = "SELFJUDGE_CLUSTER";

    public static readonly string HowToWrite = "write the gateway of a silo as HOST:PORT, such as 127.0.0.1:30000, or "
        + $"the cluster's server as {ClusterStore.Addresses}, or local";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500), AnswerLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>By what it lets us in; null where that is the user's secret.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>Whether it is the cluster of <c>cluster up</c>, whose supervisor restarts any silo.</summary>
    public bool IsLocal => LocalCluster.State?.Cluster == $"{this}";

    /// <summary>The address of one of its pages; null if that is not known.</summary>
    public Uri? PageOf(string path) => IsLocal && LocalCluster.State?.Pages is { } pages ? PageKey.Link(new Uri(pages, path)) : null;

    /// <exception cref="IOException">They cannot be used.</exception>
    public Credentials OpenCredentials() =>
        Tls is { } tls ? ClusterCertificates.Open(tls.Certificate, tls.Key, tls.Authority, isSilo: false) : UserSecret.Open();

    public static bool IsOne(string text) => SplitStore(text) is not null || Options.ParseAddress(text) is not null;

    /// <summary>An address, or the word local.</summary>
    /// <param name="place">What an error puts before the text.</param>
    /// <exception cref="UserError">It is neither, or the local cluster is not up.</exception>
    public static ClusterAddress Named(string text, TlsFiles? tls, string place = "--cluster ") =>
        text == LocalCluster.Name ? Local(tls)
        : IsOne(text) ? Parse(text) with { Tls = tls }
        : throw new UserError(place + AddressErrors.Describe(text, HowToWrite));

    /// <summary>Null if the environment names none.</summary>
    public static ClusterAddress? OfEnvironment(TlsFiles? tls) =>
        Environment.GetEnvironmentVariable(Variable) is [_, ..] text ? Named(text, tls, $"{Variable}=") : null;

    public static ClusterAddress Local(TlsFiles? tls)
    {
        var local = LocalCluster.Require();
        return Parse(local.Cluster) with { Tls = tls ?? local.Tls };
    }

    /// <summary>Where consoles find a silo's cluster.</summary>
    public static ClusterAddress Of(ServerOptions silo) => silo switch
    {
        { IsSupervised: true } when LocalCluster.State is { } local => Parse(local.Cluster) with { Tls = local.Tls },
        { Store: { } store } => new(null, store, silo.ClusterId),
        _ => new(new IPEndPoint(silo.Advertise ?? silo.Listen, silo.GatewayPort), null),
    };

    /// <summary>Reads <c>--cluster</c>: HOST:PORT, or the like of redis://HOST:PORT/CLUSTER-ID.</summary>
    /// <exception cref="UserError">The gateway's host is unknown.</exception>
    public static ClusterAddress Parse(string text)
    {
        if (SplitStore(text) is var (store, id))
            return new ClusterAddress(null, store, id);
        var gateway = Options.ParseAddress(text) ?? throw new ArgumentException($"{text} is no address", nameof(text));
        try
        {
            // IPv4 first: that is where a silo listens unless it is told otherwise.
            return Dns.GetHostAddresses(gateway.Host).MinBy(a => a.AddressFamily != AddressFamily.InterNetwork) is { } address
                ? new ClusterAddress(new IPEndPoint(address, gateway.Port), null)
                : throw new UserError($"--cluster {text}: {gateway.Host} has no address");
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new UserError($"--cluster {text}: {e.Message}");
        }
    }

    /// <summary>Starts a client. If the local cluster is restarting its silos, it waits for them.</summary>
    /// <exception cref="UserError">Nobody answers there.</exception>
    public async Task<IHost> Connect()
    {
        var isSupervised = await AwaitRestart();
        var connection = new ClusterConnection(Gateway, Store, ClusterId, OpenCredentials(), WallClock.Time);
        try
        {
            return await connection.Open();
        }
        catch (UserError) when (isSupervised)
        {
            // The silo may have died since it was seen listening. Any other failure comes again.
            await Task.Delay(Pause, WallClock.Time);
            await AwaitRestart();
            return await connection.Open();
        }
    }

    /// <summary>Asks a question, and asks again for up to a minute while other silos may be taking the place of one that died.</summary>
    public Task<T> Ask<T>(Func<Task<T>> question) =>
        Insist(question, async () => Gateway is not null && !await IsListening(Gateway) && !await AwaitRestart());

    /// <summary>The same for any silo, such as this process's own.</summary>
    public static async Task<T> Insist<T>(Func<Task<T>> question, Func<Task<bool>>? isInVain = null)
    {
        // From the first failure on: a machine that slept finds its question overdue.
        for (long? since = null; ; await Task.Delay(Pause, WallClock.Time))
            try
            {
                return await question().WaitAsync(AnswerLimit, WallClock.Time);
            }
            catch (Exception e) when (e is OrleansException or TimeoutException
                && WallClock.Time.GetElapsedTime(since ??= WallClock.Time.GetTimestamp()) < Patience)
            {
                if (isInVain is not null && await isInVain())
                    throw;
            }
    }

    /// <summary>A run's status. One that the supervisor has stopped for a moment is waiting, not cancelled.</summary>
    public async Task<RunStatus> AskRun(string id, Func<Task<RunStatus>> question)
    {
        bool IsPaused() => LocalCluster.Kept.PausedRuns.ContainsKey(id) && !LocalCluster.IsToStop && IsLocal;
        var wasPaused = IsPaused();
        var status = await Ask(question);
        if (status.Waiting?.Split(" at the page ") is [var awaited, var path] && PageOf(path) is { } page)
            return status with { Message = $"{awaited} at {page}" };
        return status.State is RunState.Cancelled && (wasPaused || IsPaused())
            ? status with { State = RunState.Running, Message = "waiting for a model host to leave" } : status;
    }

    public override string ToString() => Store?.AddressOf(ClusterId) ?? $"{Gateway}";

    /// <summary>Waits while the local cluster's first silo is started again. Returns whether that silo listens.</summary>
    private async Task<bool> AwaitRestart()
    {
        for (var waited = TimeSpan.Zero; Gateway is not null && IsLocal && waited < Patience; waited += Pause)
        {
            if (await IsListening(Gateway))
                return true;
            if (LocalCluster.IsToStop || Termination.IsRequested)
                break;
            if (waited == TimeSpan.Zero)
                Notes.Say("waiting: the local cluster is restarting its silos");
            await Task.Delay(Pause, WallClock.Time);
        }

        return false;
    }

    // With credentials, or the silo would log a refusal. If they are wrong, the connection that follows says so.
    private async Task<bool> IsListening(IPEndPoint gateway)
    {
        using var patience = new CancellationTokenSource(AnswerLimit, WallClock.Time);
        var connecting = OpenCredentials().Try(gateway, patience.Token);
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connecting.Exception?.InnerException is not SocketException;
    }

    private static (ClusterStore Store, string ClusterId)? SplitStore(string text) =>
        text.Split("://") is [var kind, var rest] && ClusterStore.Kinds.TryGetValue(kind, out var open)
            && rest.Split('/') is [var address, var id] && Options.ParseAddress(address) is { } server && ClusterStore.IsClusterId(id)
            ? (open(server), id) : null;

    /// <summary>The form that files store. Reading it looks up no host names, because the file may be a stranger's.</summary>
    private sealed class InFiles : JsonConverter<ClusterAddress>
    {
        public override ClusterAddress Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var text = reader.GetString()!;
            return SplitStore(text) is var (store, id) ? new ClusterAddress(null, store, id)
                : IPEndPoint.TryParse(text, out var gateway) && gateway.Port > 0 ? new ClusterAddress(gateway, null)
                : throw new JsonException($"{text} is not a cluster address");
        }

        public override void Write(Utf8JsonWriter writer, ClusterAddress value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
