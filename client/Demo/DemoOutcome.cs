using System.Net;
using System.Text;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Demo;

/// <summary>What either demo on a model writes and shows at its end.</summary>
/// <param name="Figures">The contents of <c>figures.json</c>.</param>
/// <param name="Result">The folder of the model that the demo recommends.</param>
internal sealed record DemoOutcome(object Figures, string Result, string Headline, IEnumerable<(string Title, List<string[]> Rows)> Tables,
    string[] Notes, IEnumerable<(string Prompt, IEnumerable<(string Label, string Text)> Answers)> Examples)
{
    /// <summary>A prompt with some answers, for the console.</summary>
    public string Excerpt { get; init; } = "";

    /// <summary>Notes that are too long for the console.</summary>
    public string[] Details { get; init; } = [];

    public string Html(string model)
    {
        static string Tag(string name, string text) => $"<{name}>{WebUtility.HtmlEncode(text)}</{name}>";
        var page = new StringBuilder("<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
            + $"content=\"width=device-width\"><title>Keeping instructions · SelfJudge.Actors</title><style>{ReportStyle.Css} "
            + "td { white-space: nowrap; } section { overflow-x: auto; } section + h2, pre + h3 { margin-top: 26px; }</style></head><body>"
            + "<main><div class=\"card\">");
        page.Append(Tag("h1", $"Teaching {Path.GetFileName(model)} to keep instructions")).Append(Tag("p", Headline));
        foreach (var (title, rows) in Tables)
            page.Append(Tag("h2", title)).Append("<section><table>")
                .AppendJoin("", rows.Select((row, i) => $"<tr>{string.Concat(row.Select(cell => Tag(i == 0 ? "th" : "td", cell)))}</tr>"))
                .Append("</table></section>");
        page.AppendJoin("", Notes.Concat(Details).Select(note => Tag("p", note))).Append(Tag("h2", "The first answers"));
        foreach (var (prompt, answers) in Examples)
            page.Append(Tag("h3", prompt)).AppendJoin("", answers.Select(answer => Tag("p", answer.Label) + Tag("pre", answer.Text)));
        return page.Append("</div></main></body></html>").ToString();
    }
}
