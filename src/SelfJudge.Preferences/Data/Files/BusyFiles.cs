namespace SelfJudge.Preferences.Data;

/// <summary>
/// Operations on files that another process may have open, such as a reader or a virus scanner. Windows refuses them
/// until the file is closed, so there they are repeated for ten seconds.
/// </summary>
internal static class BusyFiles
{
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int Attempts = 500;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Renames a file, and replaces any that has the new name.</summary>
    public static void Move(string from, string to) => Run(to, () => File.Move(from, to, overwrite: true));

    public static void MoveFolder(string from, string to) => Run(from, () => Directory.Move(from, to));

    public static void Delete(string path) => Run(path, () => File.Delete(path));

    /// <summary>Reads a file that another process may be replacing.</summary>
    public static string ReadAllText(string path)
    {
        var text = "";
        Run(path, () => text = File.ReadAllText(path));
        return text;
    }

    /// <summary>Windows reports a file in use, and one that is protected, with the same codes.</summary>
    public static bool IsRefusal(Exception failure) => failure.HResult is AccessDenied or SharingViolation;

    internal static void Repeat(string path, Action operation, Action<TimeSpan> sleep)
    {
        for (var attempt = 1; ; attempt++)
            try
            {
                operation();
                return;
            }
            catch (Exception e) when (IsRefusal(e))
            {
                if (attempt == Attempts)
                    throw new IOException($"{path} is in use or protected: close the program that has it open, or "
                        + "check its permissions", e);
                sleep(Pause);
            }
    }

    private static void Run(string path, Action operation)
    {
        if (OperatingSystem.IsWindows())
            Repeat(path, operation, Thread.Sleep);
        else
            operation();
    }
}
