namespace SelfJudge.Tests.Shared;

/// <summary>Skips a test, with the reason, on a system that lacks what it needs.</summary>
internal static class Needs
{
    public static void Posix(string what) =>
        Assert.SkipWhen(OperatingSystem.IsWindows(), $"needs {what}, which Windows lacks");

    public static void Linux(string what) => Assert.SkipUnless(OperatingSystem.IsLinux(), $"needs Linux for {what}");

    public static void SymbolicLinks() =>
        Assert.SkipWhen(OperatingSystem.IsWindows() && !CanLink(), "needs the right to make symbolic links");

    private static bool CanLink()
    {
        var link = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            return File.CreateSymbolicLink(link, Environment.ProcessPath!).Exists;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
        finally
        {
            File.Delete(link);
        }
    }
}
