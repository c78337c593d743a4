using SelfJudge.Answering;

namespace SelfJudge.Hosting.Sessions;

/// <summary>Commands that a person can copy from a message into a shell.</summary>
internal static class PastedCommand
{
    /// <summary>The name of the program where it is on the path.</summary>
    public const string Name = "selfjudge";

    /// <summary>This program with some arguments. After <c>dotnet run</c> it is not on the path, and is named by its file.</summary>
    public static string Of(params string[] arguments)
    {
        string[] words = [Program(Environment.ProcessPath!, Environment.GetEnvironmentVariable("PATH")), .. arguments];
        return OperatingSystem.IsWindows() ? ForPowerShell(words) : ForPosix(words);
    }

    internal static string ForPosix(string[] words) => string.Join(' ', words.Select(ShellWord.ForPosix));

    // Without the call operator, a program's name in quotes is only a string.
    internal static string ForPowerShell(string[] words)
    {
        var line = string.Join(' ', words.Select(ShellWord.ForPowerShell));
        return line.StartsWith('\'') ? $"& {line}" : line;
    }

    internal static string Program(string process, string? searchPath)
    {
        var file = Path.GetFileName(process);
        string[] launchers = [file, $"{Name}.cmd"]; // on Windows, a .NET tool is started by a script
        var isOnPath = (searchPath ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Any(folder => launchers.Any(launcher => File.Exists(Path.Combine(folder, launcher))));
        return file is Name or $"{Name}.exe" && !isOnPath ? process : Name;
    }
}
