using System.Diagnostics;

namespace SelfJudge.Client.Tests;

public sealed class PastedCommandTests
{
    [Theory]
    [InlineData("runs/plain-1")]
    [InlineData("my runs/it's $HOME; `id` *")]
    [InlineData("ends in a line break\n")]
    public void A_shell_reads_a_quoted_word_as_it_was(string word)
    {
        var start = new ProcessStartInfo("sh", ["-c", $"printf '<%s>' {PastedCommand.Quoted(word)}"]) { RedirectStandardOutput = true };
        using var shell = Process.Start(start)!;
        Assert.Equal($"<{word}>", shell.StandardOutput.ReadToEnd());
    }
}
