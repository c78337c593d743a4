using SelfJudge.SystemTests.Processes;

namespace SelfJudge.SystemTests.Stores;

/// <summary>A real store, and the ways to bring it into trouble and out again.</summary>
internal abstract class TroubledStore(TemporaryFolder folder) : IAsyncDisposable
{
    private bool _isMounted;

    public abstract string[] SiloOptions { get; }

    protected TemporaryFolder Folder => folder;

    protected string Disk => folder["disk"];

    public static TroubledStore Of(string product, TemporaryFolder folder) => product switch
    {
        "Redis" => new TroubledRedis(folder),
        "PostgreSQL" => new TroubledPostgres(folder),
        _ => new TroubledSqlite(folder),
    };

    /// <summary>What a console calls the cluster.</summary>
    public abstract string Address(Silo silo);

    public virtual Task<Ended> Client(params string[] arguments) => folder.Client(arguments);

    public abstract Task Start();

    public abstract Task SetAway(bool isAway);

    public abstract Task SetReadOnly(bool isReadOnly);

    public virtual Task SetFull(bool isFull) =>
        isFull ? Run("sh", "-c", "! cat /dev/zero > disk/ballast") : Run("rm", "disk/ballast");

    public abstract Task TakeSnapshot();

    public abstract Task RestoreSnapshot();

    /// <summary>The names of all states and records.</summary>
    public abstract Task<string> Keys();

    public virtual async ValueTask DisposeAsync()
    {
        if (_isMounted)
            await Run("umount", "--lazy", Disk);
    }

    /// <summary>Makes <see cref="Disk"/> small enough to be filled.</summary>
    protected async Task Mount()
    {
        Directory.CreateDirectory(Disk);
        var mounted = await ConsoleProcess.Run("mount", folder.Path, "-t", "tmpfs", "-o", "size=48m", "tmpfs", Disk);
        _isMounted = mounted.ExitCode == 0;
        Assert.SkipUnless(_isMounted, $"needs the right to mount a tmpfs: {mounted.Errors.Trim()}");
    }

    protected async Task<string> Run(params string[] command)
    {
        var ended = await ConsoleProcess.Run(command[0], folder.Path, command[1..]);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }
}

internal sealed class TroubledRedis(TemporaryFolder folder) : TroubledStore(folder)
{
    private Redis? _server;

    public override string[] SiloOptions => _server!.Cluster("ours");

    public override string Address(Silo silo) => $"redis://{_server!.Address}/ours";

    public override async Task Start() => _server = await Redis.Start(Folder);

    public override Task SetAway(bool isAway) => isAway ? _server!.Process.Kill() : _server!.StartAgain();

    public override Task SetReadOnly(bool isReadOnly) =>
        _server!.Send(isReadOnly ? ["replicaof", "127.0.0.1", $"{FreePort.Next()}"] : ["replicaof", "no", "one"]);

    public override Task SetFull(bool isFull) => _server!.Send("config", "set", "maxmemory", isFull ? "1" : "0");

    public override Task TakeSnapshot() => Run("cp", "-r", "appendonlydir", "snapshot");

    public override async Task RestoreSnapshot()
    {
        await SetAway(true);
        await Run("cp", "-rT", "snapshot", "appendonlydir");
        await SetAway(false);
    }

    public override Task<string> Keys() => _server!.Send("keys", "ours/state/*");

    public override async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? default);
        await base.DisposeAsync();
    }
}

internal sealed class TroubledPostgres(TemporaryFolder folder) : TroubledStore(folder)
{
    private Postgres? _server;

    public override string[] SiloOptions => _server!.Cluster("ours");

    public override string Address(Silo silo) => $"postgres://{_server!.Address}/ours";

    // A console that started before the server lacks the variables of the login.
    public override Task<Ended> Client(params string[] arguments) =>
        ConsoleProcess.Run(Programs.Client, Folder.Path, arguments);

    public override async Task Start()
    {
        await Mount();
        _server = await Postgres.Start(Folder);
        await Run("chown", "postgres", Disk);
        await _server.Send($"CREATE TABLESPACE small LOCATION '{Disk}'", "ALTER ROLE ann SET default_tablespace = small");
    }

    public override Task SetAway(bool isAway) => isAway ? _server!.Stop() : _server!.StartAgain();

    public override Task SetReadOnly(bool isReadOnly) =>
        _server!.Send($"ALTER SYSTEM SET default_transaction_read_only = {isReadOnly}", "SELECT pg_reload_conf()");

    public override Task TakeSnapshot() => _server!.Send(
        "CREATE TABLE states AS TABLE selfjudge.states; CREATE TABLE activations AS TABLE selfjudge.activations");

    public override Task RestoreSnapshot() => _server!.Send("""
        TRUNCATE selfjudge.states, selfjudge.activations;
        INSERT INTO selfjudge.states TABLE states;
        INSERT INTO selfjudge.activations TABLE activations
        """);

    public override Task<string> Keys() => _server!.Send("SELECT grain FROM selfjudge.states");

    public override async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? default);
        await base.DisposeAsync();
    }
}

internal sealed class TroubledSqlite(TemporaryFolder folder) : TroubledStore(folder)
{
    private const string Connect = "from sqlite3 import connect; db = connect('disk/grains.db', timeout=600); ";

    private ConsoleProcess? _holder;

    public override string[] SiloOptions => ["--storage", Path.Combine(Disk, "grains.db")];

    public override string Address(Silo silo) => silo.Gateway;

    public override Task Start() => Mount();

    // Another program keeps the file locked.
    public override Task SetAway(bool isAway)
    {
        if (!isAway)
            return _holder!.Kill();
        _holder = ConsoleProcess.Start("python3", Folder.Path, "-uc",
            Connect + "db.execute('BEGIN EXCLUSIVE'); print('held'); import signal; signal.pause()");
        return _holder.Line("held");
    }

    /// <summary>Linux allows this only while no silo has the file open.</summary>
    public override Task SetReadOnly(bool isReadOnly) => Run("mount", "-o", isReadOnly ? "remount,ro" : "remount,rw", Disk);

    // SQLite reuses its write-ahead log, in which a whole batch can find room on a full disk.
    public override async Task SetFull(bool isFull)
    {
        if (isFull)
            await Python("\nwhile db.execute('PRAGMA wal_checkpoint(TRUNCATE)').fetchone()[0]: pass");
        await base.SetFull(isFull);
    }

    public override Task TakeSnapshot() => Python("db.backup(connect('snapshot'))");

    public override Task RestoreSnapshot() => Python("connect('snapshot').backup(db)");

    public override Task<string> Keys() =>
        Python("print(*db.execute('SELECT Owner FROM Records UNION SELECT GrainIdExtensionString FROM OrleansStorage'))");

    public override async ValueTask DisposeAsync()
    {
        await (_holder?.DisposeAsync() ?? default);
        await base.DisposeAsync();
    }

    private Task<string> Python(string script) => Run("python3", "-c", Connect + script);
}
