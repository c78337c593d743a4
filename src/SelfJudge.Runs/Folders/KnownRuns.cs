using SelfJudge.Preferences.Recipes;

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

    /// <summary>The other runs that are noted or lie beside a run.</summary>
    internal static IEnumerable<(RunFolder Folder, Recipe Recipe)> Around(RunFolder run) =>
        WithRecipes(Noted().Concat(Below(Path.GetDirectoryName(run.Path) ?? run.Path, 1)).Where(f => f.Id != run.Id));

    /// <summary>Leaves out the runs whose recipes cannot be read.</summary>
    internal static List<(RunFolder Folder, Recipe Recipe)> WithRecipes(IEnumerable<RunFolder> runs)
    {
        List<(RunFolder, Recipe)> read = [];
        foreach (var run in runs.DistinctBy(run => run.Id))
            try
            {
                read.Add((run, run.LoadRecipe()));
            }
            catch (Exception e) when (e is RecipeException or IOException or UnauthorizedAccessException)
            {
                // Commands that name this run report its damage.
            }
        return read;
    }

    /// <summary>The run in a folder, or else those below it.</summary>
    public static IEnumerable<RunFolder> Below(string path, int depth = Depth) =>
        new RunFolder(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) is var folder && RunMarker.IsRun(folder)
            && File.Exists(folder.Recipe) ? [folder]
        : depth == 0 || !Directory.Exists(path) ? []
        : Directory.GetDirectories(path, "*", NoLinks).SelectMany(inner => Below(inner, depth - 1));
}
