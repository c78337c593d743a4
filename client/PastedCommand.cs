using SelfJudge.Answering;

namespace SelfJudge.Client;

/// <summary>Commands that a person can copy from a message into a shell.</summary>
internal static class PastedCommand
{
    /// <summary>The name of the program where it is on the path.</summary>
    public const string Name = "selfjudge";

    /// <summary>This program with some arguments. After <c>dotnet run</c> it is not on the path, and is named by its file.</summary>
    public static string Of(params string[] arguments) => string.Join(' ', arguments.Prepend(Program()).Select(Quoted));

    /// <summary>One word for a POSIX shell.</summary>
    public static string Quoted(string word) => ShellWord.Of(word);

    private static string Program() => Path.GetFileName(Environment.ProcessPath) != Name
        || (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(f => File.Exists(Path.Combine(f, Name)))
        ? Name : Environment.ProcessPath!;
}
