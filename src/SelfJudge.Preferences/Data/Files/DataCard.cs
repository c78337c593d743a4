using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace SelfJudge.Preferences.Data;

/// <summary>A split of a subset of a data set.</summary>
/// <param name="Files">Their paths within the data set, with slashes.</param>
internal sealed record DataSplit(string Subset, string Name, IReadOnlyList<string> Files)
{
    public const string DefaultSubset = "default", Train = "train";

    public bool IsOfDefault { get; init; } = Subset == DefaultSubset;
}

/// <summary>The subsets and splits that a data set declares under <c>configs</c> in the head of its <c>README.md</c>.</summary>
internal static partial class DataCard
{
    public const string File = "README.md";

    private const string Fence = "---";

    /// <summary>Those that have files; none if the card declares nothing.</summary>
    /// <param name="files">The data set's files of rows.</param>
    /// <exception cref="DataException">The head is not YAML, or its <c>configs</c> are of another shape.</exception>
    public static List<DataSplit> Splits(string card, IReadOnlyList<string> files)
    {
        var lines = System.IO.File.ReadLines(card).SkipWhile(string.IsNullOrWhiteSpace);
        if (lines.FirstOrDefault()?.Trim() != Fence)
            return [];
        var head = string.Join('\n', lines.Skip(1).TakeWhile(line => line.TrimEnd() != Fence));
        if (!Configs().IsMatch(head))
            return [];
        try
        {
            var configs = new DeserializerBuilder().Build().Deserialize<Dictionary<object, object?>?>(head)?["configs"];
            // Old cards list only the names of subsets here.
            return [.. List(configs).OfType<Dictionary<object, object?>>().SelectMany(config => Of(config, files))
                .Where(split => split.Files.Count > 0)];
        }
        catch (Exception e) when (e is YamlException or InvalidCastException or KeyNotFoundException or InvalidOperationException)
        {
            throw new DataException($"{card}: its configs cannot be read ({e.Message}): name a file or a folder of the data set");
        }
    }

    /// <summary>Whether a name is a pattern.</summary>
    public static bool IsPattern(string name) => name.AsSpan().ContainsAny("*?[");

    /// <summary>The files that a shell's pattern means; <c>**</c> also crosses folders.</summary>
    /// <exception cref="DataException">It is no pattern.</exception>
    public static IEnumerable<string> Matching(string pattern, IEnumerable<string> files)
    {
        var path = string.Join('/', pattern.Split('/').Where(part => part is not ("" or ".")));
        var expression = PatternPart().Replace(path, part => part.Value switch
        {
            "**/" => "(.*/)?",
            "**" => ".*",
            "*" => "[^/]*",
            "?" => "[^/]",
            ['[', '!', .. var others] => $"[^{others}",
            ['[', _, ..] => part.Value,
            var plain => Regex.Escape(plain),
        });
        try
        {
            var regex = new Regex($@"\A{expression}\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
            return files.Where(file => regex.IsMatch(file));
        }
        catch (Exception e) when (e is RegexParseException or NotSupportedException)
        {
            throw new DataException($"{pattern} is no pattern of file names: use *, **, ? and ranges such as [0-9]");
        }
    }

    private static IEnumerable<DataSplit> Of(Dictionary<object, object?> config, IReadOnlyList<string> files)
    {
        var subset = (string?)config.GetValueOrDefault("config_name") ?? DataSplit.DefaultSubset;
        var isDefault = subset == DataSplit.DefaultSubset || RowValues.Truth($"{config.GetValueOrDefault("default")}") == true;
        var folder = (string?)config.GetValueOrDefault("data_dir");
        DataSplit Split(string name, object? patterns) =>
            new(subset, name, [.. List(patterns).Cast<string?>().SelectMany(path => Matching($"{folder}/{path}", files)).Distinct()]);
        var splits = config.GetValueOrDefault("data_files") switch
        {
            null => DataSplits.ByNames([.. Matching($"{folder}/**", files)]),
            Dictionary<object, object?> bySplit => bySplit.Select(split => Split((string)split.Key, split.Value)),
            List<object?> listed when listed.Exists(item => item is not string) => listed.Cast<Dictionary<object, object?>>()
                .Select(split => Split($"{split?["split"]}", split?["path"])),
            var patterns => [Split(DataSplit.Train, patterns)],
        };
        return splits.Select(split => split with { Subset = subset, IsOfDefault = isDefault });
    }

    private static List<object?> List(object? value) => value as List<object?> ?? [value];

    [GeneratedRegex("^configs *:", RegexOptions.Multiline)]
    private static partial Regex Configs();

    [GeneratedRegex(@"\*\*/?|\[[^\]\\]+\]|.")]
    private static partial Regex PatternPart();
}
