namespace SelfJudge.Modeling.Files;

/// <summary>Gives a file a second name.</summary>
public static class FileLink
{
    /// <summary>A symbolic link, or a copy where Windows does not let the user make links.</summary>
    /// <param name="target">Absolute, or relative to the link's folder.</param>
    public static void Create(string link, string target)
    {
        try
        {
            File.CreateSymbolicLink(link, target);
        }
        catch (Exception e) when (OperatingSystem.IsWindows() && e is IOException or UnauthorizedAccessException)
        {
            using var source = File.OpenRead(Path.Combine(Path.GetDirectoryName(link)!, target));
            AtomicFolder.WriteFile(link, source.CopyTo);
        }
    }
}
