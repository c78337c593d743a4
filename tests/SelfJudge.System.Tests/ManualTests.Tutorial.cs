using System.Text.RegularExpressions;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

public sealed partial class ManualTests
{
    private const string Tutorial = "docs/tutorial.md";

    // Each of these pages goes on from the runs of the one before.
    private static readonly string[] SheetPages =
        ["docs/howto/examples.md", "docs/howto/corrections.md", "docs/howto/daily.md"];

    private static string Reader =>
        $"source '{TestData.RepositoryRoot()}/tests/tutorial-reader' '{Model}' '{Samples}'";

    [SlowFact]
    public async Task The_tutorials_commands_print_what_it_shows()
    {
        var shell = new Shell(_folder);
        var printed = await shell.Type([Reader, .. Manual.Commands(Tutorial)]);
        var shown = Manual.Blocks(Tutorial, "text").SelectMany(block => block.Split('\n', StringSplitOptions.RemoveEmptyEntries)).ToList();
        Assert.NotEmpty(shown);
        var missing = shown.FindAll(line => !Regex.IsMatch(printed, PatternOf(line)));
        Assert.True(missing.Count == 0, $"not printed:\n{string.Join('\n', missing)}\nprinted:\n{printed}");
        Assert.DoesNotContain("who does not have", printed);
        Assert.Contains("P-548", File.ReadAllText(_folder["new-labels.csv"]));
    }

    [SlowFact]
    public async Task The_pages_on_sheets_lead_from_examples_to_a_served_model_that_learns_daily()
    {
        var printed = await new Shell(_folder).Type([Reader, .. SheetPages[..2].SelectMany(Manual.Commands),
            "cp samples/plants/new-plants.csv tuesday.csv", "selfjudge cluster up --silos 2 --detach --open",
            .. Manual.Commands(SheetPages[2]), "selfjudge results tuesday --wait --out tuesday-filled.csv"]);
        Assert.Matches("40 of 40 results are in .*tuesday-filled.csv", printed);
        Assert.True(File.Exists(_folder["corrected/report.html"]));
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
