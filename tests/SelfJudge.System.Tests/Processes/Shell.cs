namespace SelfJudge.SystemTests.Processes;

/// <summary>Bash in a folder, with <c>selfjudge</c> and a test's stand-ins for other programs on its path.</summary>
internal sealed class Shell
{
    private readonly TemporaryFolder _folder;

    public Shell(TemporaryFolder folder)
    {
        _folder = folder;
        Directory.CreateDirectory(folder["tools"]);
        StandIn("selfjudge", $"exec '{Programs.DotNet}' exec '{Programs.Client}' \"$@\"");
    }

    public void StandIn(string program, string does)
    {
        var file = _folder.Write($"tools/{program}", "#!/bin/sh", does);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>Types commands, all of which must succeed, and returns their output.</summary>
    public async Task<string> Type(params IEnumerable<string> commands)
    {
        var script = _folder.Write("typed.sh", ["set -eux", $"export PATH=\"{_folder["tools"]}:$PATH\" JUDGE_KEY=key", .. commands]);
        var ended = await ConsoleProcess.Run("bash", _folder.Path, script);
        Assert.True(ended.ExitCode == 0, ended.ToString());
        return ended.Output;
    }
}
