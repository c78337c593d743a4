using System.Net;
using System.Net.Sockets;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed class SiloProgramTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Its_help_begins_with_the_main_options_and_fits_80_columns()
    {
        var help = (await ConsoleProcess.Run(Programs.Silo, _folder.Path, "--help")).Output;

        Assert.Contains("selfjudge-silo [options]\n\nMain options:\n  --config ", help, StringComparison.Ordinal);
        Assert.DoesNotContain(help.Split('\n'), line => line.Length > 80);
        Assert.Single(help.Split('\n'), line => line == "  --verbose");
    }

    [SlowTheory]
    [InlineData(3)]
    [InlineData(0, "--supervised")]
    public async Task Being_stopped_before_it_has_joined_is_no_error(int exitCode, params string[] options)
    {
        // Nothing listens at this port, so the silo waits for the first one.
        using var first = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        first.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var silo = ConsoleProcess.Start(Programs.Silo, _folder.Path,
            ["--no-model-host", "--primary", $"{first.LocalEndPoint}", .. options]);
        await silo.Until(() => silo.Output.Contains("Connection attempt", StringComparison.Ordinal), "a first attempt");

        silo.Terminate();
        var ended = await silo.End();

        Assert.True(ended.ExitCode == exitCode, $"{ended}");
        Assert.DoesNotContain("error", ended.Errors, StringComparison.Ordinal);
    }
}
