using System.Collections.Frozen;

namespace SelfJudge.Reproduction;

/// <summary>Possible reasons for claims of the paper to fail here: <c>recipes/world/remarks.md</c>.</summary>
public static class TableRemarks
{
    private const string File = "remarks.md", Heading = "## ";

    /// <summary>The remarks, keyed by table name and finding, such as <c>Table 1: Self-Judge above RSO</c>.</summary>
    public static IReadOnlyDictionary<string, string> All { get; } = Read();

    /// <summary>Returns the table with the remarks attached to its findings.</summary>
    public static PaperTable On(PaperTable table) => table with
    {
        Claims = [.. table.Claims.Select(c => c with { Otherwise = All.GetValueOrDefault(HeadingOf(table, c), "") })],
    };

    /// <summary>A finding's heading in the remarks file. It includes the metric if the table has several.</summary>
    public static string HeadingOf(PaperTable table, PaperClaim claim) => $"{table.Name}: {claim.Statement}"
        + (table.Claims.Any(c => c.Metric != claim.Metric) ? $", {claim.Metric.Label()}" : "");

    private static FrozenDictionary<string, string> Read()
    {
        using var reader = new StreamReader(typeof(TableRemarks).Assembly.GetManifestResourceStream(File)!);
        var remarks = new Dictionary<string, string>(StringComparer.Ordinal);
        List<string> headings = [], text = [];
        while (reader.ReadLine() is { } line)
            if (!line.StartsWith(Heading, StringComparison.Ordinal))
                text.Add(line);
            else
            {
                if (text.Exists(l => l.Length > 0))
                    Keep();
                headings.Add(line[Heading.Length..]);
            }
        Keep();
        return remarks.ToFrozenDictionary();

        void Keep()
        {
            headings.ForEach(h => remarks.Add(h, string.Join(' ', text.Where(l => l.Length > 0))));
            headings.Clear();
            text.Clear();
        }
    }
}
