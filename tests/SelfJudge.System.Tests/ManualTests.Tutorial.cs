using System.Text.RegularExpressions;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed partial class ManualTests
{
    private const string Tutorial = "docs/tutorial.md";

    [Fact(Explicit = true)]
    public async Task The_tutorials_commands_print_what_it_shows()
    {
        var shell = new Shell(_folder);
        var printed = await shell.Type([$"source '{TestData.RepositoryRoot()}/tests/tutorial-reader' '{Model}' '{Samples}'",
            .. Manual.Commands(Tutorial)]);
        var shown = Manual.Blocks(Tutorial, "text").SelectMany(block => block.Split('\n', StringSplitOptions.RemoveEmptyEntries)).ToList();
        Assert.NotEmpty(shown);
        var missing = shown.FindAll(line => !Regex.IsMatch(printed, PatternOf(line)));
        Assert.True(missing.Count == 0, $"not printed:\n{string.Join('\n', missing)}\nprinted:\n{printed}");
        Assert.DoesNotContain("who does not have", printed);
        Assert.Contains("\n\"160\",\"How do I plan a weekend trip?\",", File.ReadAllText(_folder["answers.csv"]));
    }

    // Figures and widths differ with the tiny model, and so does whatever the page leaves out.
    private static string PatternOf(string line) => Token().Replace(line, token => token.Value[0] switch
    {
        '…' => ".*",
        ' ' => @"\s+",
        >= '0' and <= '9' => @"-?[\d.,]+",
        _ => Regex.Escape(token.Value),
    });

    [GeneratedRegex(@"\d[\d.,]*| +|.")]
    private static partial Regex Token();
}
