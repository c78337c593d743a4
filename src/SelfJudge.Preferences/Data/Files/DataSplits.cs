using System.Text.RegularExpressions;

namespace SelfJudge.Preferences.Data;

/// <summary>Chooses one split of one subset of a data set, by the rules of Hugging Face's datasets.</summary>
internal static partial class DataSplits
{
    private const int NamesShown = 20;

    /// <summary>The split that is meant, and the others; null if none is asked for and the data set names none.</summary>
    /// <param name="name">What its user calls the data set.</param>
    /// <param name="card">Its README.md, if it has one.</param>
    /// <param name="files">All its files of rows.</param>
    /// <param name="folder">Only the files below it count; empty for all.</param>
    /// <param name="choice">SPLIT, SUBSET or SUBSET/SPLIT; null for the training split of the default subset.</param>
    /// <exception cref="DataException">There is no such split, or several could be meant; the message lists them.</exception>
    public static (DataSplit Split, string Others)? Choose(string name, string? card, IReadOnlyList<string> files, string folder,
        string? choice)
    {
        List<string> Below(IEnumerable<string> all) =>
            [.. all.Where(file => folder.Length == 0 || file.StartsWith(folder + "/", StringComparison.Ordinal))];
        var splits = (card is null ? [] : DataCard.Splits(card, files)).ConvertAll(split => split with { Files = Below(split.Files) })
            .FindAll(split => split.Files.Count > 0);
        if (splits.Count == 0)
            splits = choice is null ? Sharded(Below(files)) : ByNames(Below(files));
        if (splits.Count == 0)
            return null;
        var hasSubsets = splits.DistinctBy(split => split.Subset).Skip(1).Any();
        string Names(List<DataSplit> some) =>
            string.Join(", ", some.Take(NamesShown).Select(split => hasSubsets ? $"{split.Subset}/{split.Name}" : split.Name))
                + (some.Count > NamesShown ? $" and {some.Count - NamesShown} more" : "");
        return Meant(splits, choice) switch
        {
            [var meant] => (meant, Names(splits.FindAll(split => split != meant))),
            [] => throw new DataException($"{name} has no subset or split '{choice}'; it has {Names(splits)}"),
            var several => throw new DataException($"{name} has several parts that could be meant: {Names(several)}. Name one, as in "
                + $"{name}:{Names(several[..1])}"),
        };
    }

    /// <summary>The splits that the names of files tell. Files that tell none are for training.</summary>
    public static List<DataSplit> ByNames(List<string> files) => Sharded(files) is [_, ..] sharded ? sharded
        : [.. files.GroupBy(DataFolder.SplitOf).Select(split => new DataSplit(DataSplit.DefaultSubset, split.Key, [.. split]))];

    // As push_to_hub names them. In the folder data/ they count alone, and elsewhere only if there are no others.
    private static List<DataSplit> Sharded(List<string> files)
    {
        var shards = files.FindAll(file => Shard().IsMatch(file));
        if (shards.FindAll(file => Path.GetDirectoryName(file) == "data") is [_, ..] pushed)
            shards = pushed;
        else if (shards.Count < files.Count)
            return [];
        return [.. shards.GroupBy(file => Shard().Match(file).Groups["split"].Value)
            .Select(split => new DataSplit(DataSplit.DefaultSubset, split.Key, [.. split]))];
    }

    private static List<DataSplit> Meant(List<DataSplit> splits, string? choice)
    {
        if (choice is not null && choice.Contains('/', StringComparison.Ordinal))
            return splits.FindAll(split => $"{split.Subset}/{split.Name}" == choice);
        if (splits.FindAll(split => split.Subset == choice) is [_, ..] subset)
            return Training(subset);
        if (choice is not null)
            return Prefer(splits.FindAll(split => split.Name == choice), split => split.IsOfDefault);
        return [.. Prefer(splits, split => split.IsOfDefault).GroupBy(split => split.Subset).SelectMany(same => Training([.. same]))];
    }

    private static List<DataSplit> Training(List<DataSplit> splits) =>
        Prefer(Prefer(splits, split => DataFolder.SplitOf(split.Name) == DataSplit.Train), split => split.Name == DataSplit.Train);

    private static List<DataSplit> Prefer(List<DataSplit> splits, Predicate<DataSplit> isBetter) =>
        splits.FindAll(isBetter) is [_, ..] better ? better : splits;

    [GeneratedRegex(@"(^|/)(?<split>[\w.]+)-[0-9]{5}-of-[0-9]{5}[^/]*\z")]
    private static partial Regex Shard();
}
