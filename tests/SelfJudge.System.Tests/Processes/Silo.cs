using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SelfJudge.SystemTests.Processes;

/// <summary>A silo process and the addresses that it printed.</summary>
internal sealed partial class Silo : IAsyncDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(1) };

    private readonly Match _announced;

    private Silo(ConsoleProcess process, Match announced) => (Process, _announced) = (process, announced);

    public ConsoleProcess Process { get; }
    public string Address => _announced.Groups["silo"].Value;
    public string Gateway => _announced.Groups["gateway"].Value;
    public string ModelHost => _announced.Groups["host"].Value;
    public string Pages => _announced.Groups["http"].Value;

    /// <summary>Starts a silo whose grain state is in the folder's <c>grains.db</c>, and waits until it serves.</summary>
    public static Task<Silo> Start(TemporaryFolder folder, params IEnumerable<string> arguments) =>
        Announced(ConsoleProcess.Start(Programs.Silo, folder.Path, ["--storage", folder["grains.db"], .. arguments]));

    /// <summary>Starts one as on a machine that has nothing in some folders: there it has file systems of its own. Skips the test where
    /// only root could.</summary>
    public static Task<Silo> StartWithout(IEnumerable<string> hidden, TemporaryFolder folder, params IEnumerable<string> arguments)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            Assert.Skip("mount namespaces are made by root");
        const string Script = """while [ "$1" != -- ]; do mount -t tmpfs none "$1" || exit; shift; done; shift; exec "$@" """;
        return Announced(ConsoleProcess.Start("unshare", folder.Path, ["--mount", "sh", "-c", Script, "sh", .. hidden, "--",
            Programs.DotNet, "exec", Programs.Silo, .. arguments]));
    }

    /// <summary>Waits until a silo's process serves.</summary>
    public static async Task<Silo> Announced(ConsoleProcess process)
    {
        try
        {
            return new Silo(process, Announcement().Match(await process.Line("silo ")));
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <summary>What a silo says whose end takes longer than a moment.</summary>
    public const string Waits = "stopping when what is under way has ended; press Ctrl-C again to end at once\n";

    public async Task<JsonNode> Health() =>
        JsonNode.Parse(await Http.GetStringAsync(new Uri(Pages + "/health")))!;

    public Task<string> Get(string path) => Http.GetStringAsync(new Uri(Pages + path));

    public Task<string> Metrics() => Http.GetStringAsync(new Uri(Pages + "/metrics"));

    /// <summary>Tokens that its model host has sampled.</summary>
    public async Task<long> SampledTokens() =>
        long.Parse(Sampled().Match(await Http.GetStringAsync(new Uri(_announced.Groups["http"].Value + "/metrics"))).Groups[1].Value,
            CultureInfo.InvariantCulture);

    /// <summary>How the cluster's model hosts are, by what this silo says.</summary>
    public async Task<Dictionary<string, string>> Hosts() =>
        JsonNode.Parse(await Http.GetStringAsync(new Uri(Pages + "/hosts")))!.AsArray()
            .ToDictionary(h => (string)h!["name"]!, h => (string)h!["state"]!);

    public Task Kill() => Process.Kill();

    public Task AssertEndsWhenTerminated() => AssertEndsWhen(p => p.Terminate());

    public async Task AssertEndsWhen(Action<ConsoleProcess> told)
    {
        told(Process);
        var ended = await Process.End();
        // On a busy machine its end takes longer than a second, and then it says so.
        Assert.True(ended.ExitCode == 0 && ended.Errors.Replace(Waits, "", StringComparison.Ordinal).Length == 0, ended.ToString());
    }

    public ValueTask DisposeAsync() => Process.DisposeAsync();

    [GeneratedRegex("^silo (?<silo>127.0.0.1:[0-9]+), gateway (?<gateway>127.0.0.1:[0-9]+), (?<host>.*), dashboard "
        + "(?<http>https?://127.0.0.1:[0-9]+)/dashboard$")]
    private static partial Regex Announcement();

    [GeneratedRegex("^model_host_sampled_tokens_total.*} ([0-9]+)", RegexOptions.Multiline)]
    private static partial Regex Sampled();
}
