using System.Diagnostics;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests;

public sealed class PastedCommandTests
{
    [Theory]
    [InlineData("runs/plain-1")]
    [InlineData("my runs/it's $HOME; `id` *")]
    [InlineData("ends in a line break\n")]
    public void A_shell_reads_a_quoted_word_as_it_was(string word)
    {
        Needs.Posix("sh");
        Assert.Equal($"<{word}>", Output("sh", "-c", PastedCommand.ForPosix(["printf", "<%s>", word])));
    }

    [Fact]
    public void PowerShell_starts_the_program_with_the_words_as_they_were()
    {
        Needs.Posix("printf");
        Assert.SkipUnless(Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator)
            .Any(path => File.Exists(Path.Combine(path, "pwsh"))), "PowerShell is not installed");
        using var folder = new TemporaryFolder();
        var program = Path.Combine(Directory.CreateDirectory(folder.In("Ann's tools")).FullName, "printf");
        File.CreateSymbolicLink(program, "/usr/bin/printf");
        string[] words = [@"C:\runs\a-1", @"C:\my runs\it's $HOME; `n *", "Ann’s ‘run’", "@a", "a,b", "-a.b", "--out",
            "007", "1kb", "1.50", "#1", "(a)", "\"a\"", "a\nb", "", "redis://127.0.0.1:1/x"];
        Assert.Equal(string.Concat(words.Select(word => $"<{word}>")),
            Output("pwsh", "-NoProfile", "-Command", PastedCommand.ForPowerShell([program, "<%s>", .. words])));
    }

    [Fact]
    public void A_command_for_PowerShell_has_only_the_quotes_that_it_needs_and_is_not_wrapped()
    {
        var command = PastedCommand.ForPowerShell([@"C:\Ann's\selfjudge.exe", "chat", "--model", @"C:\runs\a"]);
        Assert.Equal(@"& 'C:\Ann''s\selfjudge.exe' chat --model C:\runs\a", WordWrap.Of(command, 20));
    }

    [Theory]
    [InlineData("selfjudge", "selfjudge")]
    [InlineData("selfjudge.exe", "selfjudge.exe")]
    [InlineData("selfjudge.exe", "selfjudge.cmd")]
    public void The_program_is_named_by_its_file_unless_it_is_on_the_path(string name, string launcher)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.In(launcher), "");
        Assert.Equal("selfjudge", PastedCommand.Program(folder.In(name), folder.Path));
        Assert.Equal(folder.In(name), PastedCommand.Program(folder.In(name), folder.In("other")));
    }

    private static string Output(string shell, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(shell, arguments)
        {
            RedirectStandardOutput = true,
            Environment = { ["POWERSHELL_TELEMETRY_OPTOUT"] = "1", ["POWERSHELL_UPDATECHECK"] = "Off" },
        })!;
        return process.StandardOutput.ReadToEnd();
    }
}
