using System.Text;
using System.Text.RegularExpressions;

namespace SelfJudge.Reproduction;

/// <summary>The paper's tables beside what was measured here, as Markdown.</summary>
public static partial class TablesMarkdown
{
    /// <summary>How to read the figures. One seed says nothing about how seeds differ.</summary>
    public static string Method(int seeds) =>
        (seeds == 1 ? "The 95 % intervals are over prompts alone, so they say nothing about other seeds. "
            : "The 95 % intervals are over seeds and prompts; for a judge's accuracy they are over seeds and held-out pairs, and for the "
                + "oracle's agreement over seeds. ")
        + "Win rates are against the SFT model of the same seed, and ties count half. The paper's win rates are on AlpacaEval. Each "
        + "comparison is tested by its paired difference, and is undecided when the interval includes zero (or the stated margin).";

    /// <param name="seconds">The total duration of all runs.</param>
    /// <param name="departs">How the runs differ from the recipes; empty if they do not.</param>
    public static string Render(IReadOnlyList<ReproducedTable> tables, int seeds, int prompts, double seconds, string departs = "")
    {
        var text = new StringBuilder();
        text.AppendLine($"Means over {seeds} {(seeds == 1 ? "seed" : "seeds")} and {prompts} held-out prompts. {Method(seeds)} "
            + $"All runs took {seconds / 60:0.0} minutes.");
        if (departs.Length > 0)
            text.AppendLine().AppendLine($"**These runs differ from the recipes:** {Text(departs)}");
        foreach (var reproduced in tables)
        {
            var table = reproduced.Table;
            text.AppendLine().AppendLine($"## {Text(table.Name)}: {Text(table.Title)}").AppendLine();
            text.AppendLine(Text($"{table.AttributedFinding} {table.Departs}".TrimEnd())).AppendLine();
            text.AppendLine($"{reproduced.Tally} The runs took {reproduced.Seconds / 60:0.0} minutes.").AppendLine();
            text.AppendLine("| row | metric | paper | here | 95 % | budget |").AppendLine("|---|---|---|---|---|---|");
            foreach (var row in reproduced.Rows)
                text.AppendLine($"| {Text(row.Row)} | {row.Metric.Label()} | {(row.Paper is { } paper ? row.Metric.Show(paper) : "")} | "
                    + $"{row.Metric.Show(row.Mean)} | {row.Metric.Show(row.Ci95)} | "
                    + $"{Text(row.BudgetText())} |");
            if (reproduced.Claims.Count == 0)
                continue;
            text.AppendLine().AppendLine("| comparison | difference | 95 % | here |").AppendLine("|---|---|---|---|");
            foreach (var c in reproduced.Claims)
                text.AppendLine($"| {Text(c.Claim.Statement)}, {c.Claim.Metric.Label()} | {c.Claim.Metric.Show(c.Difference.Mean)} | "
                    + $"{c.Claim.Metric.Show(c.Difference.Low)} to {c.Claim.Metric.Show(c.Difference.High)} | "
                    + $"{(c.Outcome == ClaimOutcome.Fails ? $"**{c.Outcome.Label()}**" : c.Outcome.Label())} |");
            foreach (var reason in reproduced.Reasons)
                text.AppendLine().AppendLine($"**Possible reason, not tested by this run:** {Text(reason)}");
        }
        return text.ToString();
    }

    // On one line, and none of it taken for Markdown, or for the HTML that Markdown may hold.
    private static string Text(string text) => Special().Replace(text.ReplaceLineEndings(" "), @"\$0");

    [GeneratedRegex(@"[\\`*\[<|]")]
    private static partial Regex Special();
}
