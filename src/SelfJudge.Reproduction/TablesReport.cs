using System.Text;
using SelfJudge.Runs.Reporting;
using static SelfJudge.Runs.Reporting.SvgChart;

namespace SelfJudge.Reproduction;

/// <summary>The paper's tables beside what was measured here, as one self-contained page.</summary>
public static class TablesReport
{
    /// <param name="prompts">Held-out prompts that every policy answered.</param>
    /// <param name="seconds">The total duration of all runs.</param>
    /// <param name="recipes">Name and text of every recipe that was run.</param>
    /// <param name="departs">How the runs differ from these recipes; empty if they do not.</param>
    public static string Render(IReadOnlyList<ReproducedTable> tables, int seeds, int prompts, double seconds,
        IReadOnlyList<(string Name, string Text)> recipes, string departs = "")
    {
        var html = new StringBuilder();
        html.Append($"<!doctype html><html lang=en><head><meta charset=utf-8><meta name=viewport "
            + $"content=\"width=device-width\"><title>The paper's tables · SelfJudge.Actors</title><style>{ReportStyle.Css} .no {{ "
            + $"color: var(--alarm); font-weight: 600; }} .yes {{ color: var(--good); }} table {{ margin-bottom: 16px; }} "
            + $"table.cells td:nth-child(-n+6) {{ white-space: nowrap; }} "
            + $"table.holds td:not(.text) {{ white-space: nowrap; }} table.cells td:nth-child(7) {{ min-width: 12em; "
            + $"}}</style></head><body><main><div class=\"card scroll\" tabindex=0>");
        html.Append($"<h1>The paper's tables, reproduced on the built-in world</h1><p class=lead>Lee et al. 2024 · {seeds} "
            + $"{(seeds == 1 ? "seed" : "seeds")} · {prompts} held-out prompts · {seconds / 60:0.0} min of runs · SelfJudge.Actors "
            + $"{typeof(TablesReport).Assembly.GetName().Version!.ToString(3)}</p>");
        html.Append($"<p>The paper aligns Llama-2-7B on HH-Helpful and UltraFeedback, and GPT-4 judges. Here a model of about two "
            + $"hundred thousand parameters learns the built-in world, and its oracle judges. The figures are therefore not comparable; "
            + $"this report tests whether the paper's claims hold. {TablesMarkdown.Method(seeds)}</p>");
        if (departs.Length > 0)
            html.Append($"<p><b>These runs differ from the recipes:</b> {Text(departs)}</p>");
        Summary(html, tables);
        foreach (var table in tables)
            Table(html, table);
        Settings(html, recipes);
        return html.Append("</div></main></body></html>").ToString();
    }

    private static void Settings(StringBuilder html, IReadOnlyList<(string Name, string Text)> recipes)
    {
        html.Append("<h2>Settings</h2><p>The recipes below hold every method's settings. Methods that sample have equal steps, prompts "
            + "and samples wherever the paper's do. The recipes' learning rates and betas were chosen from this grid, by the best gold "
            + "score (for judges, the best accuracy) on separate validation prompts. This run did not repeat that search; "
            + "<code>reproduce --settings</code> does. Variants of Self-Judge, PPO and JSFT use the settings of the plain method, and the "
            + "small and large models use those of the medium one.</p>");
        html.Append("<table><tr><th>recipe<th class=text>stage<th>learning rates<th>betas<th>priors</tr>");
        foreach (var grid in SettingGrid.All.Where(g => recipes.Any(r => r.Name == g.Recipe)))
            html.Append($"<tr><td>{Text(grid.Recipe)}<td class=text>{Text(string.Join(", ", grid.Stages))}<td>"
                + $"{string.Join(", ", grid.LearningRates.Select(r => r.ToString("0.#e-0")))}<td>{string.Join(", ", grid.Betas)}"
                + $"<td>{string.Join(", ", grid.PriorWeights)}</tr>");
        html.Append("</table>");
        foreach (var (name, text) in recipes)
            html.Append($"<details><summary>{Text(name)}.yaml</summary><pre>{Text(text)}</pre></details>");
    }

    private static void Summary(StringBuilder html, IReadOnlyList<ReproducedTable> tables)
    {
        html.Append("<h2>Comparisons in this run</h2><table class=holds><tr><th>table<th class=text>claim<th>confirmed<th>contradicted"
            + "<th>undecided<th>minutes of runs</tr>");
        foreach (var table in tables.Where(t => t.Claims.Count > 0))
            html.Append($"<tr><td>{Text(table.Table.Name)}<td class=text>{Text(table.Table.AttributedFinding)}<td>"
                + $"{table.Count(ClaimOutcome.Holds)}<td>{table.Count(ClaimOutcome.Fails)}<td>{table.Count(ClaimOutcome.Undecided)}<td>"
                + $"{table.Seconds / 60:0.0}</tr>");
        html.Append("</table><p class=soft>The minutes cover all runs that a table needs, over all seeds. Tables share runs.</p>");
    }

    private static string Shown(ClaimOutcome? outcome) => outcome switch
    {
        null => "",
        ClaimOutcome.Undecided => outcome.Value.Label(),
        _ => $"<span class={(outcome == ClaimOutcome.Holds ? "yes" : "no")}>{outcome.Value.Label()}</span>",
    };

    private static void Table(StringBuilder html, ReproducedTable reproduced)
    {
        var table = reproduced.Table;
        var departs = table.Departs.Length > 0 ? $" <span class=soft>{Text(table.Departs)}</span>" : "";
        html.Append($"<h2>{Text(table.Name)}: {Text(table.Title)}</h2><p>{Text(table.AttributedFinding)}{departs}</p>")
            .Append($"<p>{reproduced.Tally}</p>");
        if (table.Id.StartsWith("figure", StringComparison.Ordinal))
            Charts(html, reproduced);
        html.Append("<table class=cells><tr><th><th class=text>metric<th>paper<th>here<th>95 %<th>claims<th "
            + "class=text>budget<th>seconds</tr>");
        foreach (var row in reproduced.Rows)
            html.Append($"<tr><td>{Text(row.Row)}<td class=text>{row.Metric.Label()}")
                .Append($"<td>{(row.Paper is { } paper ? row.Metric.Show(paper) : "")}<td>{row.Metric.Show(row.Mean)}")
                .Append($"<td>{row.Metric.Show(row.Ci95)}<td>{Shown(reproduced.OutcomeOf(row))}")
                .Append($"<td class=\"text soft\">{Text(row.BudgetText())}<td>{row.Seconds:0}</tr>");
        html.Append("</table>");
        if (reproduced.Claims.Count == 0)
            return;
        html.Append("<table><tr><th>comparison<th>difference<th>95 %<th>here</tr>");
        foreach (var c in reproduced.Claims)
            html.Append($"<tr><td>{Text(c.Claim.Statement)}, {c.Claim.Metric.Label()}<td>{c.Claim.Metric.Show(c.Difference.Mean)}")
                .Append($"<td>{c.Claim.Metric.Show(c.Difference.Low)} to {c.Claim.Metric.Show(c.Difference.High)}")
                .Append($"<td>{Shown(c.Outcome)}</tr>");
        html.Append("</table>");
        foreach (var reason in reproduced.Reasons)
            html.Append($"<p><b>Possible reason, not tested by this run:</b> {Text(reason)}</p>");
    }

    // Rows "JM, N = 4" and "round 2" are points of a line; the x axis is the number at their end, 0 where there is none.
    private static void Charts(StringBuilder html, ReproducedTable reproduced)
    {
        var isTournaments = reproduced.Table.Id == "figure 4";
        html.Append("<div class=charts>");
        foreach (var metric in reproduced.Rows.GroupBy(r => r.Metric))
            html.Append(Lines(metric.Key.Label(), isTournaments ? "N samples" : "round",
                [.. metric.GroupBy(r => isTournaments ? r.Row.Split(',')[0] : "").Select(line =>
                new Series(line.Key, [.. line.Select(r => (X(r.Row), metric.Key == PaperMetric.Length ? r.Mean : r.Mean * 100))]))],
                    markers: true, logarithmicX: isTournaments));
        html.Append("</div>");

        static double X(string row) => double.TryParse(row.Split(' ')[^1], out var x) ? x : 0;
    }
}
