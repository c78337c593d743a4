using System.Text.RegularExpressions;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Data;

/// <summary>Which files of a folder hold its training rows.</summary>
internal static partial class DataFolder
{
    /// <summary>A folder with a file of this name holds files that were chosen already, and all of them are read.</summary>
    public const string Chosen = ".chosen-files";

    private const int NamesShown = 5;

    private static readonly string[] Extensions = [".jsonl", ".jsonl.gz", ".json", ".json.gz", ".parquet"], Tables = [".csv", ".tsv"];
    private static readonly string[] Metadata = ["dataset_infos.json", "dataset_info.json", "dataset_dict.json", "state.json"];

    /// <summary>The files, in ordinal order. Those that are left out are named in the report.</summary>
    /// <exception cref="DataException">There is none.</exception>
    public static List<string> Files(string folder, DataReport? report, int revision)
    {
        var all = Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).ToList();
        if (File.Exists(Path.Combine(folder, Chosen)))
            return all.FindAll(file => Path.GetFileName(file) != Chosen);
        var files = new RevisionRules(revision).ReadsTrainingSplit
            ? TrainingFiles(folder, all, report) : OfFirstRevision(all);
        return files.Count > 0 ? files : throw new DataException(all.Exists(f => RowFiles.Ends(f, ".arrow"))
            ? $"{folder}: {RowFiles.Arrow}"
            : $"{folder}: the folder has no file that ends with {string.Join(", ", [.. Extensions, .. Tables])}");
    }

    /// <summary>Whether a path within a data set, with slashes, is that of a file of rows.</summary>
    public static bool HoldsRows(string name) => RowFiles.Ends(name, [.. Extensions, .. Tables]) && !IsHidden(name) && !IsMetadata(name);

    /// <summary>Train, validation or test, by the last word of a path that names a split: alpaca_eval/train.jsonl is for
    /// training.</summary>
    public static string SplitOf(string name) => Split().Matches(name).LastOrDefault()?.Groups switch
    {
        { } words when words["validation"].Success => "validation",
        { } words when words["test"].Success => "test",
        _ => DataSplit.Train,
    };

    private static bool IsHidden(string name) => name.Split('/').Any(part => part is ['.', ..] or "__MACOSX");

    private static bool IsMetadata(string name) => Metadata.Contains(Path.GetFileName(name));

    private static List<string> TrainingFiles(string folder, List<string> all, DataReport? report)
    {
        var files = all.FindAll(f => RowFiles.Ends(f, [.. Extensions, .. Tables, RowFiles.Workbook]));
        string Name(string file) => Path.GetRelativePath(folder, file).Replace('\\', '/');
        void LeaveOut(string why, Predicate<string> matches, bool unlessAll)
        {
            var left = files.FindAll(f => matches(Name(f)));
            if (left.Count == 0 || unlessAll && left.Count == files.Count)
                return;
            files = [.. files.Except(left)];
            report?.Note($"left out as {why}: {string.Join(", ", left.Take(NamesShown).Select(Name))}"
                + (left.Count > NamesShown ? $" and {left.Count - NamesShown} more" : ""), folder);
        }
        LeaveOut("hidden", IsHidden, unlessAll: false);
        LeaveOut("metadata", IsMetadata, unlessAll: false);
        LeaveOut("locks of open workbooks", name => Path.GetFileName(name) is ['~', '$', ..], unlessAll: false);
        LeaveOut("workbooks beside other data", name => RowFiles.Ends(name, RowFiles.Workbook), unlessAll: true);
        LeaveOut("validation or test data", name => SplitOf(name) != DataSplit.Train, unlessAll: true);
        LeaveOut("tables beside JSON or Parquet", name => RowFiles.Ends(name, Tables), unlessAll: true);
        return files;
    }

    private static List<string> OfFirstRevision(List<string> all)
    {
        static bool Begins(string file, string word) => Path.GetFileName(file).StartsWith(word, StringComparison.Ordinal);
        var files = all.FindAll(f => Extensions.Any(e => f.EndsWith(e, StringComparison.Ordinal)));
        var trained = files.Where(f => Begins(f, "train")).Select(Path.GetDirectoryName).ToHashSet();
        return files.FindAll(f => !Begins(f, "test") || !trained.Contains(Path.GetDirectoryName(f)));
    }

    // The words by which Hugging Face's datasets tells splits apart.
    [GeneratedRegex("(?<![a-z])(train(ing)?|(?<validation>val(id(ation)?)?|dev)|(?<test>test(s|ing)?|eval(uation)?))(set|data)?(?![a-z])",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Split();
}
