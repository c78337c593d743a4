using System.IO.Hashing;
using System.Text;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Answering.Hub;

/// <summary>Gives some files of a data set one path, which a run can store: a folder of links to just these files.</summary>
internal static class DataSelection
{
    public static string Note(string name, DataSplit split, string others) =>
        $"note: reading the split {split.Name}{(split.Subset == DataSplit.DefaultSubset ? "" : $" of the subset {split.Subset}")} of "
            + $"{name}; {name}:PART names another: {others}";

    /// <summary>A data set in a folder of this machine, such as a clone. The folder stays if it declares nothing else than is read of
    /// it anyway.</summary>
    /// <exception cref="DataException">There is no such split, or several could be meant.</exception>
    public static string OfFolder(string folder, string? choice, Action<string> say)
    {
        if (File.Exists(Path.Combine(folder, DataFolder.Chosen)))
            return folder;
        string NameOf(string file) => Path.GetRelativePath(folder, file).Replace('\\', '/');
        List<string> rows = [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Select(NameOf)
            .Where(DataFolder.HoldsRows).Order(StringComparer.Ordinal)];
        var card = Path.Combine(folder, DataCard.File);
        if (DataSplits.Choose(folder, File.Exists(card) ? card : null, rows, "", choice) is not var (split, others))
            return folder;
        if (choice is null && DataFolder.Files(folder, null, Revisions.Latest).Select(NameOf).ToHashSet().SetEquals(split.Files))
            return folder;
        if (choice is null && others.Length > 0)
            say(Note(folder, split, others));
        return Of(Path.GetFullPath(folder), split.Files, null);
    }

    /// <param name="files">Their paths below <paramref name="root"/>.</param>
    /// <param name="beside">Where to put the links, if that can be written; otherwise they go among the user's own data.</param>
    public static string Of(string root, IReadOnlyList<string> files, string? beside)
    {
        if (files is [var only])
            return Path.Combine(root, only);
        try
        {
            if (beside is not null)
                return Link(root, files, beside, isRelative: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A shared cache may be only readable.
        }
        return Link(root, files, OwnData.Folder("data"), isRelative: false);
    }

    private static string Link(string root, IReadOnlyList<string> files, string parent, bool isRelative)
    {
        var listed = string.Join('\n', files.Prepend(isRelative ? "" : root));
        var key = listed;
        // Hard links and copies, which Windows may get, would keep the old rows of a file that the user has replaced.
        if (OperatingSystem.IsWindows() && !isRelative)
            key += string.Concat(files.Select(name => $"\n{File.GetLastWriteTimeUtc(Path.Combine(root, name)):O}"));
        var folder = Path.Combine(parent, Convert.ToHexStringLower(XxHash64.Hash(Encoding.UTF8.GetBytes(key))));
        if (Directory.Exists(folder))
            return folder;
        Directory.CreateDirectory(parent);
        AtomicFolder.Write(folder, temporary =>
        {
            File.WriteAllText(Path.Combine(temporary, DataFolder.Chosen), listed);
            foreach (var (place, file) in files.Select(name => Path.Combine(root, name)).Index())
                FileLink.Create(Path.Combine(temporary, $"{place:00000}-{Path.GetFileName(file)}"),
                    isRelative ? Path.GetRelativePath(folder, file) : file);
        });
        return folder;
    }
}
