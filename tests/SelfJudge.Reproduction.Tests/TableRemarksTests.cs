namespace SelfJudge.Reproduction.Tests;

public sealed class TableRemarksTests
{
    [Fact]
    public void Every_remark_is_of_a_finding_that_a_table_tests()
    {
        var findings = PaperTables.All.SelectMany(t => t.Claims.Select(c => (Heading: TableRemarks.HeadingOf(t, c), c.Otherwise))).ToList();
        Assert.NotEmpty(TableRemarks.All);
        Assert.All(TableRemarks.All, remark =>
        {
            Assert.Equal(remark.Value, Assert.Single(findings, f => f.Heading == remark.Key).Otherwise);
            Assert.EndsWith(".", remark.Value);
            Assert.DoesNotContain("  ", remark.Value);
        });
    }

    [Fact]
    public void Findings_under_one_another_share_their_remark()
    {
        Assert.Equal(TableRemarks.All["Figure 5: round 2 above round 1, win rate, %"],
            TableRemarks.All["Figure 5: round 3 above round 2, win rate, %"]);
        Assert.StartsWith("Later rounds may learn from preferences that the oracle",
            TableRemarks.All["Figure 5: round 3 above round 2, win rate, %"]);
    }
}
