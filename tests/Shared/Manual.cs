using System.Text.RegularExpressions;

namespace SelfJudge.Tests.Shared;

/// <summary>The commands that the manual tells people to type.</summary>
internal static partial class Manual
{
    /// <summary>Paths from the repository's root.</summary>
    public static IEnumerable<string> HowToPages => Directory.GetFiles(Path.Combine(TestData.RepositoryRoot(), "docs", "howto"), "*.md")
        .Select(file => $"docs/howto/{Path.GetFileName(file)}").Order(StringComparer.Ordinal);

    /// <summary>The lines of a page's code blocks that name no language, joined where they are continued, and without comments.</summary>
    public static List<string> Commands(string page) =>
    [
        .. Blocks(page, "").SelectMany(block => block.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
            .Select(line => line.Split(" # ")[0].Trim().TrimStart('$', ' ')).Where(line => line.Length > 0),
    ];

    public static IEnumerable<string> Blocks(string page, string language) =>
        Block().Matches(File.ReadAllText(Path.Combine(TestData.RepositoryRoot(), page)).ReplaceLineEndings("\n"))
            .Where(block => block.Groups[1].Value == language).Select(block => block.Groups[2].Value);

    [GeneratedRegex("^```(\\w*)\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
