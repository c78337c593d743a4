namespace SelfJudge.SystemTests.Processes;

/// <summary>A Redis server on a free port of loopback, whose files are in a test's folder.</summary>
internal sealed class Redis : IAsyncDisposable
{
    public const string Program = "redis-server"; // of Debian's package of that name

    private readonly Func<Task<ConsoleProcess>> _start;

    private Redis(int port, Func<Task<ConsoleProcess>> start) => (Address, _start) = ($"127.0.0.1:{port}", start);

    public string Address { get; }
    public ConsoleProcess Process { get; private set; } = null!;

    /// <summary>The options of a silo that is to be in a cluster.</summary>
    public string[] Cluster(string id) => ["--clustering", "redis", "--redis", Address, "--cluster-id", id];

    /// <summary>Starts one, and waits until it serves; skips the test where there is no such program.</summary>
    /// <param name="tls">The options by which it speaks TLS; plainly without any.</param>
    public static async Task<Redis> Start(TemporaryFolder folder, params string[] tls)
    {
        SkipWithout();
        var port = FreePort.Next();
        var redis = new Redis(port, async () =>
        {
            var process = ConsoleProcess.Start(Program, folder.Path, ["--bind", "127.0.0.1", "--appendonly", "yes", "--save", "",
                .. tls.Length == 0 ? ["--port", $"{port}"] : (string[])["--port", "0", "--tls-port", $"{port}", .. tls]]);
            try
            {
                await process.Until(() => process.Output.Contains("Ready to accept connections", StringComparison.Ordinal), "Redis serves");
                return process;
            }
            catch
            {
                await process.DisposeAsync();
                throw;
            }
        });
        await redis.StartAgain();
        return redis;
    }

    /// <summary>Starts it anew, where it was killed, with what it had written to its file.</summary>
    public async Task StartAgain() => Process = await _start();

    /// <summary>Sends a command with redis-cli, and returns its answer.</summary>
    public async Task<string> Send(params string[] command) =>
        (await ConsoleProcess.Run("redis-cli", "/", ["-u", $"redis://{Address}", .. command])).Output.TrimEnd();

    public static void SkipWithout()
    {
        if (!(Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(p => File.Exists(Path.Combine(p, Program))))
            Assert.Skip($"{Program} is not installed");
    }

    public ValueTask DisposeAsync() => Process.DisposeAsync();
}
