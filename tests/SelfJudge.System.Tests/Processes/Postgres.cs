namespace SelfJudge.SystemTests.Processes;

/// <summary>A PostgreSQL server on a free port of loopback, whose files are in a test's folder.</summary>
internal sealed class Postgres : IAsyncDisposable
{
    // Debian has the server's programs beside each other by version, and none of them on the path.
    private const string Versions = "/usr/lib/postgresql";

    private readonly Func<ConsoleProcess> _start;
    private ConsoleProcess _process = null!;

    private Postgres(int port, Func<ConsoleProcess> start) => (Address, _start) = ($"127.0.0.1:{port}", start);

    public string Address { get; }

    /// <summary>The options of a silo that is to be in a cluster.</summary>
    public string[] Cluster(string id) => ["--clustering", "postgres", "--postgres", Address, "--cluster-id", id];

    /// <summary>Starts one, and waits until it serves whoever has the password that the environment has from now on; skips the test where
    /// there is no such program.</summary>
    public static async Task<Postgres> Start(TemporaryFolder folder)
    {
        var programs = !Directory.Exists(Versions) ? null
            : Directory.GetDirectories(Versions, "bin", SearchOption.AllDirectories).FirstOrDefault(p => File.Exists($"{p}/initdb"));
        if (programs is null)
            Assert.Skip("PostgreSQL is not installed");
        var data = Directory.CreateDirectory(folder["postgres"]).FullName;
        string[] user = [];
        if (!OperatingSystem.IsWindows() && Environment.IsPrivilegedProcess)
        {
            // It refuses to run as root.
            user = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"];
            File.SetUnixFileMode(folder.Path, File.GetUnixFileMode(folder.Path) | UnixFileMode.OtherExecute);
            await Run("chown", "postgres", data);
        }
        foreach (var (name, value) in new[] { ("PGUSER", "ann"), ("PGPASSWORD", "secret"), ("PGDATABASE", "postgres") })
            Environment.SetEnvironmentVariable(name, value);
        await Run([.. user, $"{programs}/initdb", "--pgdata", data, "--username", "ann", "--pwfile", folder.Write("password", "secret"),
            "--auth", "scram-sha-256", "--no-sync"]);
        var port = FreePort.Next();
        string[] serve = [.. user, $"{programs}/postgres", "-D", data, "-h", "127.0.0.1", "-p", $"{port}", "-k", ""];
        var postgres = new Postgres(port, () => ConsoleProcess.Start(serve[0], folder.Path, serve[1..]));
        await postgres.StartAgain();
        return postgres;

        async Task Run(params string[] command)
        {
            var ended = await ConsoleProcess.Run(command[0], folder.Path, command[1..]);
            Assert.True(ended.ExitCode == 0, ended.ToString());
        }
    }

    public Task StartAgain()
    {
        _process = _start();
        return _process.Until(() => _process.Errors.Contains("ready to accept connections", StringComparison.Ordinal),
            "PostgreSQL serves");
    }

    /// <summary>Has the administrator execute statements with psql, and returns their rows.</summary>
    public async Task<string> Send(params string[] statements)
    {
        var ended = await ConsoleProcess.Run("psql", "/",
            ["-XAtq", "--set=ON_ERROR_STOP=1", .. statements.Select(sql => $"--command={sql}"), $"postgres://{Address}"]);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output.TrimEnd();
    }

    /// <summary>Ends it in order: killed, its processes would write to the folder for a moment longer.</summary>
    public async Task Stop()
    {
        if (_process.HasEnded)
            return;
        _process.Interrupt();
        await _process.End();
        await _process.DisposeAsync();
    }

    public async ValueTask DisposeAsync() => await Stop();
}
