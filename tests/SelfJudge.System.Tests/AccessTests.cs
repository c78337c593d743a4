using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Who may speak to a silo.</summary>
public sealed class AccessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new(), _others = new();

    public AccessTests()
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_others.Path, (UnixFileMode)0b111_111_111);
    }

    public void Dispose()
    {
        _folder.Dispose();
        _others.Dispose();
    }

    [SlowFact]
    public async Task Silent_connections_keep_nobody_out_and_a_gateway_names_its_cluster()
    {
        await using var redis = await Redis.Start(_folder);
        await using var silo = await Silo.Start(_folder, [.. redis.Cluster("ours"), "--no-model-host"]);
        var silent = Enumerable.Range(0, 800).Select(_ => new TcpClient()).ToList();
        try
        {
            foreach (var connection in silent)
                await connection.ConnectAsync(IPEndPoint.Parse(silo.Gateway));
            // The oldest is closed for the newer ones, before the ten seconds that each has.
            await Task.WhenAny(silent[0].GetStream().CopyToAsync(Stream.Null)).WaitAsync(TimeSpan.FromSeconds(8));
            var listed = await _folder.Client("cluster", "status", "--cluster", silo.Gateway);
            Assert.True(listed.ExitCode == 0, $"{listed}");
        }
        finally
        {
            silent.ForEach(connection => connection.Dispose());
        }
        await silo.AssertEndsWhenTerminated();
    }

    [SlowFact]
    public async Task Another_user_of_the_machine_can_neither_call_a_silo_nor_join_it()
    {
        await using var silo = await Silo.Start(_folder, "--no-model-host");
        var called = await Another(Programs.Client, "train", "--recipe", "smoke", "--out", "run", "--cluster", silo.Gateway);
        AssertRefused(called, silo.Gateway);
        var joined = await Another(Programs.Silo, "--no-model-host", "--storage", "grains.db", "--primary", silo.Address);
        AssertRefused(joined, silo.Address);
        // Whoever minds no protocol is not heard either, and keeps nobody else out.
        using var rude = new TcpClient();
        await rude.ConnectAsync(IPEndPoint.Parse(silo.Gateway));
        await rude.GetStream().WriteAsync(new byte[100]);
        await using var second = await Silo.Start(_folder, "--no-model-host", "--primary", silo.Address);
        await second.AssertEndsWhenTerminated();
        Assert.Contains("who does not have this user's secret", silo.Process.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_that_others_can_use_is_refused()
    {
        Needs.Posix("file modes");
        Debug.Assert(!OperatingSystem.IsWindows()); // for the platform analyzer
        var file = _folder["selfjudge/secret"];
        Assert.NotEqual(0, (await Ours("--primary", "127.0.0.1:1", "--silo-port", "0", "--storage", "/dev/null/no")).ExitCode);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.GroupRead);
        var ended = await Ours();
        Assert.Equal((1, $"{file} is the secret of your silos, but other users can access it: delete it, and a new one is made\n"),
            (ended.ExitCode, ended.Errors));

        Task<Ended> Ours(params string[] arguments) => ConsoleProcess.Run("env", _folder.Path,
            [$"XDG_DATA_HOME={_folder.Path}", Programs.DotNet, "exec", Programs.Silo, "--no-model-host", .. arguments]);
    }

    [SlowFact]
    public async Task A_caller_names_nothing_outside_of_the_roots()
    {
        Needs.SymbolicLinks();
        Directory.CreateDirectory(_folder["runs"]);
        Directory.CreateSymbolicLink(_folder["runs/out"], _others.Path);
        await using var silo = await Silo.Start(_folder, "--runs-root", "runs", "--models-root", TestData.Path("llama"));
        foreach (var run in new[] { _others["run"], _folder["runs/out/run"] })
        {
            var refused = await _folder.Client("train", "--recipe", "smoke", "--out", run, "--cluster", silo.Gateway);
            Assert.Equal((1, $"the run's folder: {run} is outside the folders that this silo allows: put it below "
                + $"{_folder["runs"]}\n"), (refused.ExitCode, refused.Errors));
        }
        var prompts = _folder.Write("prompts.jsonl", """{"prompt": "where does the dog live ?"}""");
        var answered = await Submit(TestData.Path("llama"));
        Assert.True(answered.ExitCode == 0, answered.ToString());
        var outside = await Submit(TestData.Path("llama3"));
        Assert.StartsWith($"the model: {TestData.Path("llama3")} is outside the folders ", outside.Errors, StringComparison.Ordinal);

        Task<Ended> Submit(string model) => _folder.Client("submit", prompts, "--model", model, "--template", "plain", "--samples", "2",
            "--max-new-tokens", "4", "--out", _folder[$"{Path.GetFileName(model)}.jsonl"], "--cluster", silo.Gateway);
    }

    private static void AssertRefused(Ended ended, string silo)
    {
        Assert.True(ended.ExitCode == 1, ended.ToString());
        Assert.StartsWith($"the silo at {silo} is another user's: ", ended.Errors, StringComparison.Ordinal);
        Assert.Equal(1, ended.Errors.Count(c => c == '\n'));
    }

    // Really another one where this process may become one; else one who has another home.
    private Task<Ended> Another(string program, params string[] arguments) => ConsoleProcess.Run("env", _others.Path,
    [
        $"XDG_DATA_HOME={_others.Path}",
        .. Environment.IsPrivilegedProcess ? (string[])["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : [],
        Programs.DotNet, "exec", program, .. arguments,
    ]);
}
