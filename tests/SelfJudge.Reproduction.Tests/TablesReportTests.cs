using System.Text.RegularExpressions;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Reproduction.Tests;

public sealed class TablesReportTests
{
    private static readonly PaperTable Table = new("6", "A <title>", "It adds.", "",
        [new("alone", PaperMetric.WinRate, 80.75, "r", "S"), new("N = 16", PaperMetric.WinRate, 84.47, "r", "S", 16),
            new("alone", PaperMetric.Length, null, "r", "S")],
        [PaperClaim.Above(PaperMetric.WinRate, "N = 16", "alone") with { Otherwise = "The judge is <fooled>." }]);

    private const string Hostile = "\"'><img src=x>]]><script>&|`*[\\\r\nx";

    private static ReproducedTable Reproduced(double alone, double of16)
    {
        MeasuredStage Stage(double shift) =>
            new([], new Dictionary<int, MeasuredAnswers>
            {
                [1] = new([alone + shift, alone], [12, 13], [0, 0]),
                [16] = new([of16 + shift, of16], [13, 13], [0, 0])
            }, new Dictionary<string, double> { ["prompts"] = 1920 }, 3, []);
        return TableFigures.Of(Table, _ => [Stage(0), Stage(0.01)], [new([0.5, 0.5], [1, 1], [0, 0]), new([0.5, 0.5], [1, 1], [0, 0])],
            120);
    }

    [Fact]
    public void The_page_and_the_text_show_the_papers_figure_and_ours()
    {
        var table = Reproduced(0.4, 0.9);
        var html = TablesReport.Render([table], 2, 2, 90, [("r", "stages: <none>"), ("dpo", "")]);
        Assert.Contains("<h2>Table 6: A &lt;title&gt;</h2>", html);
        Assert.Contains("<td>80.8<td>0.0<td>0.0 to 0.0<td><span class=yes>holds</span>", html);
        Assert.Contains("<td>84.5<td>100.0", html);
        Assert.Contains("<td>1<td>0<td>0<td>2.0</tr>", html);
        Assert.Contains("1.5 min of runs", html);
        Assert.Contains("1,920 prompts", html);
        Assert.Contains("stages: &lt;none&gt;", html);
        Assert.Contains("<td>dpo<td class=text>DPO<td>5e-5, 1e-4, 2e-4, 4e-4, 8e-4<td>0.1, 0.3<td></tr>", html);
        Assert.DoesNotContain("<td>raft<", html);
        var text = TablesMarkdown.Render([table], 2, 2, 90);
        Assert.Contains("| alone | win rate, % | 80.8 | 0.0 | 0.0 to 0.0 | 1,920 prompts |", text);
        Assert.Contains("| alone | length, words |  | 12.5 | 6.1 to 18.9 | 1,920 prompts |", text);
        Assert.Contains("| N = 16 above alone, win rate, % | 100.0 | 100.0 to 100.0 | holds |", text);
        Assert.Contains("95 % intervals are over seeds and prompts", text);
        Assert.Contains("95 % intervals are over prompts alone", TablesMarkdown.Render([table], 1, 2, 90));
    }

    [Fact]
    public void What_departs_from_the_recipes_is_said()
    {
        var table = Reproduced(0.4, 0.9);
        Assert.Contains("<b>These runs differ from the recipes:</b> --set a=&lt;b&gt;",
            TablesReport.Render([table], 2, 2, 90, [], "--set a=<b>"));
        Assert.Contains(@"**These runs differ from the recipes:** --set a=\<b>",
            TablesMarkdown.Render([table], 2, 2, 90, "--set a=<b>"));
        Assert.DoesNotContain("differ from the recipes", TablesMarkdown.Render([table], 2, 2, 90));
    }

    [Theory]
    [InlineData("6")]
    [InlineData("figure 5")]
    public void No_text_breaks_out_of_its_place_on_the_page(string id)
    {
        string Page(string text) => TablesReport.Render([Of(id, text)], 2, 2, 90, [(text, text)], text);
        var (harmless, hostile) = (Page("harmless"), Page(Hostile));
        Assert.Equal(Regex.Matches(harmless, "<[^<>\\s]+").Select(m => m.Value), Regex.Matches(hostile, "<[^<>\\s]+").Select(m => m.Value));
        Assert.Equal(Regex.Count(harmless, "harmless"),
            Regex.Count(hostile, Regex.Escape("&quot;&#39;&gt;&lt;img src=x&gt;]]&gt;&lt;script&gt;&amp;|`*[\\\r\nx")));
    }

    [Fact]
    public void No_text_breaks_out_of_its_place_in_Markdown()
    {
        string[] Lines(string text) => TablesMarkdown.Render([Of("6", text)], 2, 2, 90, text).ReplaceLineEndings("\n").Split('\n');
        var (harmless, hostile) = (Lines("harmless"), Lines(Hostile));
        Assert.Equal(harmless.Select(l => l.Replace("harmless", @"""'>\<img src=x>]]>\<script>&\|\`\*\[\\ x", StringComparison.Ordinal)),
            hostile);
        Assert.True(harmless.Sum(l => Regex.Count(l, "harmless")) >= 10);
    }

    // A text wherever a table has one.
    private static ReproducedTable Of(string id, string text)
    {
        var claim = PaperClaim.Above(PaperMetric.WinRate, text, $"{text} 2") with { Statement = text, Otherwise = text };
        var budget = new Dictionary<string, double> { [text] = 1920 };
        return new ReproducedTable(new PaperTable(id, text, text, text, [], [claim]),
            [
                new TableRow
                {
                    Table = id,
                    Row = text,
                    Metric = PaperMetric.WinRate,
                    Paper = 0.8,
                    Mean = 0.5,
                    Ci95 = [0.4, 0.6],
                    Seeds = 2,
                    OrderingHolds = false,
                    Budget = budget,
                    Seconds = 3,
                },
                new TableRow
                {
                    Table = id,
                    Row = $"{text} 2",
                    Metric = PaperMetric.Length,
                    Mean = 12,
                    Seeds = 2,
                    Budget = budget,
                    Seconds = 3,
                },
            ],
            [new TestedClaim(claim, new Estimate(-0.5, -0.6, -0.4), 2)], 120);
    }

    [Fact]
    public void What_came_out_the_other_way_is_said()
    {
        var table = Reproduced(0.9, 0.4);
        Assert.Contains("<span class=no>does not hold</span></tr>", TablesReport.Render([table], 2, 2, 90, []));
        Assert.Contains("<td>0<td>1<td>0<td>2.0</tr>", TablesReport.Render([table], 2, 2, 90, []));
        Assert.Contains("<b>Possible reason, not tested by this run:</b> The judge is &lt;fooled&gt;.",
            TablesReport.Render([table], 2, 2, 90, []));
        Assert.Contains(@"**Possible reason, not tested by this run:** The judge is \<fooled>.",
            TablesMarkdown.Render([table], 2, 2, 90));
        Assert.Empty(Reproduced(0.4, 0.9).Reasons);
        Assert.Contains("**does not hold**", TablesMarkdown.Render([table], 2, 2, 90));
    }

    [Theory]
    [InlineData(0.02)]
    [InlineData(-0.02)]
    public void A_difference_whose_interval_includes_zero_is_undecided_and_gets_no_reason(double mean)
    {
        var table = Reproduced(0.4, 0.9) with { Claims = [new(Table.Claims[0], new Estimate(mean, mean - 0.1, mean + 0.1), 4)] };
        var (html, text) = (TablesReport.Render([table], 2, 2, 90, []), TablesMarkdown.Render([table], 2, 2, 90));
        Assert.Contains("| undecided |", text);
        Assert.Contains("<td>0<td>0<td>1<td>2.0</tr>", html);
        Assert.Equal(3, Regex.Count(html, "<td>undecided<")); // the comparison and its two rows
        Assert.DoesNotContain("<span class=yes>", html);
        Assert.All([html, text], page =>
        {
            Assert.Contains("Comparisons in this run: 0 confirmed, 0 contradicted, 1 undecided.", page);
            Assert.DoesNotContain("does not hold", page);
            Assert.DoesNotContain("fooled", page);
        });
    }

    [Theory]
    [InlineData("6", "The paper's claim")]
    [InlineData("1-equal", "The claim under test")]
    public void A_finding_is_quoted_with_its_source_and_never_stated_as_the_runs_own(string id, string source)
    {
        var table = Reproduced(0.9, 0.4) with { Table = Table with { Id = id } };
        var html = System.Net.WebUtility.HtmlDecode(TablesReport.Render([table], 2, 2, 90, []));
        Assert.All([html, TablesMarkdown.Render([table], 2, 2, 90)], page =>
        {
            Assert.Contains($"{source}: \"It adds.\"", page);
            Assert.DoesNotContain("It adds.", page.Replace($"{source}: \"It adds.\"", "", StringComparison.Ordinal));
            Assert.Contains("Comparisons in this run: 0 confirmed, 1 contradicted, 0 undecided.", page);
        });
    }

    [Fact]
    public void A_row_shows_the_worst_outcome_of_the_claims_that_name_it()
    {
        var table = Reproduced(0.4, 0.9);
        TestedClaim Tested(double low, double high) => new(Table.Claims[0], new Estimate((low + high) / 2, low, high), 4);
        var undecided = table with { Claims = [Tested(0.1, 0.2), Tested(-0.1, 0.2)] };
        Assert.Equal([ClaimOutcome.Undecided, ClaimOutcome.Undecided, null], table.Rows.Select(undecided.OutcomeOf));
        Assert.Equal(ClaimOutcome.Fails, (table with { Claims = [Tested(-0.2, -0.1), .. undecided.Claims] }).OutcomeOf(table.Rows[0]));
    }
}
