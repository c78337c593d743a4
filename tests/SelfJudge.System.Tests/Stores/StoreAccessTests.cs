using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests.Stores;

/// <summary>Databases as an administrator hands them over.</summary>
public sealed class StoreAccessTests : IDisposable
{
    private const string Password = "sesame", Pooler = "/usr/sbin/pgbouncer";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("jobs", "--cluster", $"postgres://ann:{Password}@127.0.0.1:1/ours")]
    [InlineData("jobs", "--cluster", $"rediss://:{Password}@127.0.0.1:1")]
    [InlineData("jobs", "--cluster", $"Password={Password};Host=127.0.0.1:1")]
    [InlineData("jobs", $"redis://ann:{Password}@127.0.0.1:1/ours")]
    [InlineData("silo", "--clustering", "redis", "--redis", $"127.0.0.1:1,password={Password}")]
    [InlineData("cluster", "up", "--postgres", $"ann:{Password}@127.0.0.1:1")]
    public async Task An_address_with_a_password_is_refused_and_not_shown(params string[] arguments)
    {
        var ended = await _folder.Client(arguments);
        Assert.Matches(@"PGPASSWORD|ann:\*\*\*@", ended.Errors);
        Assert.DoesNotContain(Password, ended.Errors + ended.Output);
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task PostgreSQL_works_with_few_rights_through_a_pooler_and_with_TLS()
    {
        Assert.SkipUnless(File.Exists(Pooler), "PgBouncer is not installed");
        await using var postgres = await Postgres.Start(_folder);
        foreach (var role in new[] { "owner", "writer", "reader" })
            await postgres.Send($"CREATE ROLE {role} LOGIN PASSWORD 'secret'");
        string[] direct = ["silo", .. postgres.Cluster("first"), "--no-model-host"];
        await Refused("SSL connection requested", ["PGSSLMODE=require"], direct);
        await Refused("PGSSLMODE=yes: write", ["PGSSLMODE=yes"], direct);
        await Refused("lacks a right: permission denied for database", ["PGUSER=owner"], direct);
        await postgres.Send("CREATE SCHEMA selfjudge AUTHORIZATION owner", "ALTER ROLE owner SET synchronous_commit = off");
        await using (var owner = await Silo.Announced(Start(["PGUSER=owner"], direct)))
            Assert.Contains("can lose data in a crash: set synchronous_commit = on", owner.Process.Output);
        await postgres.Send("GRANT USAGE ON SCHEMA selfjudge TO writer, reader",
            "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA selfjudge TO writer",
            "GRANT SELECT ON selfjudge.clusters, selfjudge.silos TO reader");
        await Refused("lacks a right: INSERT on selfjudge.Clusters", ["PGUSER=reader"], direct);
        await postgres.Send("REVOKE SELECT ON selfjudge.orleansquery FROM PUBLIC");
        await Refused("reads Clusters, Silos and OrleansQuery", ["PGUSER=reader"],
            ["cluster", "status", "--cluster", $"postgres://{postgres.Address}/first"]);

        // Version 0.4.0 had no such table.
        await postgres.Send("DROP TABLE selfjudge.orleansquery");
        await using (var refused = Start(["PGUSER=writer"], direct))
            await postgres.Send((await refused.End()).Errors.Split("again:")[1]);

        await MakeCertificates();
        var port = FreePort.Next();
        await using var pooler = await StartPooler(postgres, port);
        string[] pooled = ["silo", "--clustering", "postgres", "--postgres", $"127.0.0.1:{port}"];
        await Refused("TLS with the PostgreSQL", ["PGSSLMODE=require", "PGSSLROOTCERT=theirs/ca.pem"], pooled);
        string[] tls = ["PGSSLMODE=verify-full", "PGSSLROOTCERT=ours/ca.pem"];
        await using var silo = await Silo.Announced(Start(["PGUSER=writer", .. tls], pooled));
        await AssertAnswers(["PGUSER=reader", .. tls], $"postgres://127.0.0.1:{port}/selfjudge");
        Assert.Empty(await postgres.Send("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"));
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task Redis_works_with_TLS_and_a_user_who_has_only_the_keys_of_the_cluster()
    {
        await MakeCertificates();
        await using var redis = await Redis.Start(_folder, ("--tls-cert-file ours/store.pem --tls-auth-clients no "
            + "--tls-key-file ours/store.key --appendonly no --maxmemory-policy allkeys-lru --user default off "
            + $"--user ann on >{Password} ~ours/* +@all -@dangerous +info").Split(' '));
        string[] start = ["silo", .. redis.Cluster("ours")];
        string[] login = ["SELFJUDGE_REDIS_CA=ours/ca.pem", "SELFJUDGE_REDIS_USER=ann", $"SELFJUDGE_REDIS_PASSWORD={Password}"];
        await Refused("refused the login", login[..1], start);
        await Refused("refused the login", [.. login, "SELFJUDGE_REDIS_USER=bob"], start);
        await Refused("certificate", [.. login, "SELFJUDGE_REDIS_CA=theirs/ca.pem"], start);
        await Refused("NOPERM", login, ["silo", .. redis.Cluster("theirs")]);
        await using var silo = await Silo.Announced(Start(login, start));
        await AssertAnswers(login, $"redis://{redis.Address}/ours");
        Assert.Equal("answers", (string?)(await silo.Health())["store"]);
        Assert.Matches(@"(?s)\d\d:\d\d warn: .*appendonly yes.*maxmemory-policy noeviction", silo.Process.Output);
        Assert.DoesNotContain(Password, silo.Process.Output);
    }

    [SlowFact, Trait("Tier", "Release")]
    public async Task A_Redis_in_cluster_mode_is_refused()
    {
        Redis.SkipWithout();
        var port = FreePort.Next();
        await using var redis = ConsoleProcess.Start(Redis.Program, _folder.Path,
            $"--bind 127.0.0.1 --port {port} --cluster-enabled yes --cluster-port {FreePort.Next()}".Split(' '));
        await redis.Until(() => redis.Output.Contains("Ready to accept", StringComparison.Ordinal), "Redis serves");
        await ConsoleProcess.Run("redis-cli", "/", "-p", $"{port}", "cluster", "addslotsrange", "0", "16383");
        await Refused("cluster-enabled no", [], ["silo", "--clustering", "redis", "--redis", $"127.0.0.1:{port}"]);
    }

    private async Task MakeCertificates()
    {
        foreach (var name in new[] { "ours", "theirs" })
            await _folder.Client("certificates", "--out", name, "--host", "store", "--alias", "127.0.0.1");
    }

    private async Task<ConsoleProcess> StartPooler(Postgres postgres, int port)
    {
        _folder.Write("users", "\"writer\" \"secret\"", "\"reader\" \"secret\"");
        _folder.Write("pooler.ini", $"""
            [databases]
            postgres = host=127.0.0.1 port={postgres.Address.Split(':')[1]}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            pool_mode = transaction
            default_pool_size = 2
            auth_file = users
            client_tls_sslmode = require
            client_tls_cert_file = ours/store.pem
            client_tls_key_file = ours/store.key
            {(Environment.IsPrivilegedProcess ? "user = postgres" : "")}
            """);
        var pooler = ConsoleProcess.Start(Pooler, _folder.Path, "pooler.ini");
        await pooler.Until(() => pooler.Errors.Contains("process up", StringComparison.Ordinal), "PgBouncer serves");
        return pooler;
    }

    private async Task AssertAnswers(string[] variables, string cluster)
    {
        await using var submit = Start(variables, "submit", _folder.Write("prompts.txt", "dog", "cat"), "--model",
            TestData.Path("llama"), "--template=plain", "--samples=1", "--max-new-tokens=2", "--detach", "--cluster", cluster);
        await using var fetch = Start(variables, "results", await submit.Line("batch_"), "--wait", "--out", "answers.jsonl",
            "--cluster", cluster);
        await fetch.Line("2 of 2 results");
    }

    private async Task Refused(string reason, string[] variables, string[] arguments)
    {
        await using var process = Start(variables, arguments);
        var ended = await process.End();
        Assert.True(ended.ExitCode == 1 && ended.Errors.Contains(reason, StringComparison.Ordinal), $"{reason}: {ended}");
        Assert.DoesNotContain(Password, ended.Errors);
    }

    private ConsoleProcess Start(string[] variables, params string[] arguments) =>
        ConsoleProcess.Start("env", _folder.Path, [.. variables, Programs.DotNet, Programs.Client, .. arguments]);
}
