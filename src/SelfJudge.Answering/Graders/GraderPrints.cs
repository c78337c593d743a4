using SelfJudge.Runs.Folders;

namespace SelfJudge.Answering.Graders;

/// <summary>Keeps what a grader prints in a log of the user's, and shows the first lines on the console.</summary>
internal sealed class GraderPrints(string grader)
{
    private const int LinesShown = 10, CharactersShown = 2000, LongestLog = 10 << 20;

    private readonly string _log = Path.Combine(KnownRuns.StateFolder, "graders", $"{grader}.log");
    private volatile string _beginning = "";
    private int _shown;

    public void Add(string text)
    {
        _beginning += text[..Math.Min(text.Length, CharactersShown - _beginning.Length)];
        try
        {
            // Prints may hold prompts and answers.
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(Path.GetDirectoryName(_log)!);
            else
                Directory.CreateDirectory(Path.GetDirectoryName(_log)!,
                    UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            if (new FileInfo(_log) is { Exists: true, Length: > LongestLog })
                File.Move(_log, _log + ".1", overwrite: true);
            File.AppendAllText(_log, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The reading must go on, or the grader would block on its pipe.
        }
    }

    /// <summary>To be called after an answer. A failure quotes the last lines itself.</summary>
    public void Show()
    {
        foreach (var line in (_beginning + (_beginning.Length == CharactersShown ? "\n" : "")).Split('\n')[..^1].Take(_shown..LinesShown))
            Notes.Say(_shown++ == 0 ? $"grader {grader} prints to {_log}, beginning with:\n  {line}" : $"  {line}");
    }
}
