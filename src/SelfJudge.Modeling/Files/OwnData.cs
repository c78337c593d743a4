namespace SelfJudge.Modeling.Files;

/// <summary>Where the program keeps what it derives from other files.</summary>
internal static class OwnData
{
    private const string Product = "SelfJudge.Actors";

    /// <summary>A folder in the user's local application data, or among the temporary files where that cannot be written.</summary>
    public static string Folder(string name)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        var root = home.Length > 0 && IsWritable(home) ? home : Path.Combine(Path.GetTempPath(), Environment.UserName);
        return Path.Combine(root, Product, name);
    }

    private static bool IsWritable(string folder)
    {
        try
        {
            Directory.CreateDirectory(Path.Combine(folder, Product));
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
