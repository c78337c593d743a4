namespace SelfJudge.Runs.Folders;

/// <summary>Finds runs: below a folder, and by the notes that consoles leave in their user's state folder, one file for each.</summary>
public static class KnownRuns
{
    // Deep enough to find a stage of a seed of 'reproduce' under runs/.
    private const int Depth = 3;

    private static readonly EnumerationOptions NoLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint | FileAttributes.Hidden };

    /// <summary>The folder in which this user's programs keep persistent state.</summary>
    public static string StateFolder => Path.Combine(Environment.GetEnvironmentVariable("XDG_STATE_HOME") is { Length: > 0 } state ? state
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".local", "state"), "selfjudge");

    private static string Notes => Path.Combine(StateFolder, "runs");

    public static void Note(RunFolder folder)
    {
        try
        {
            File.WriteAllText(Path.Combine(Directory.CreateDirectory(Notes).FullName, folder.Id), folder.Path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A user without a home folder can still train, and name the run to 'ui'.
        }
    }

    /// <summary>The noted runs that still exist.</summary>
    public static IEnumerable<RunFolder> Noted() => !Directory.Exists(Notes) ? []
        : Directory.GetFiles(Notes).Select(File.ReadAllText).Where(Path.IsPathRooted).SelectMany(path => Below(path, 0));

    /// <summary>The run in a folder, or else those below it.</summary>
    public static IEnumerable<RunFolder> Below(string path, int depth = Depth) =>
        new RunFolder(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) is var folder && RunMarker.IsRun(folder)
            && File.Exists(folder.Recipe) ? [folder]
        : depth == 0 || !Directory.Exists(path) ? []
        : Directory.GetDirectories(path, "*", NoLinks).SelectMany(inner => Below(inner, depth - 1));
}
