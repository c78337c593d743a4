using System.Net;
using System.Text;

namespace SelfJudge.Runs.Reporting;

/// <summary>One line of a chart.</summary>
/// <param name="Tone">Its colour (<see cref="Tones"/>); by default that of its place in the chart.</param>
internal sealed record Series(string Name, IReadOnlyList<(double X, double Y)> Points, string? Tone = null);

/// <summary>A share with its interval.</summary>
internal sealed record Bar(string Name, double Value, double Low, double High, string? Tone = null);

/// <summary>Charts as inline SVG with labels in HTML, so that a report is one file, and reads well at any width.</summary>
internal static class SvgChart
{
    // A plot's coordinates run from 0 to this. The pages' script reads values back from them.
    private const double Size = 1000;
    private const int MaxPoints = 300;

    /// <summary>Lines over a common x axis. The legend has each line's last value.</summary>
    /// <param name="margin">Room above and below the values, so that a slight change looks slight.</param>
    public static string Lines(string title, string xLabel, IReadOnlyList<Series> series, bool markers = false,
        bool logarithmicX = false, double margin = 0)
    {
        var shown = series.Select(s => s with { Points = Thin([.. s.Points.Where(p => double.IsFinite(p.Y))]) })
            .Where(s => s.Points.Count > 0).Select((s, i) => s with { Tone = s.Tone ?? Tones.At(i) }).ToList();
        if (shown.Count == 0)
            return "";
        double X(double x) => logarithmicX ? Math.Log2(x) : x;
        var all = shown.SelectMany(s => s.Points).ToList();
        var (yTicks, yFormat) = Ticks(all.Min(p => p.Y) - margin, all.Max(p => p.Y) + margin);
        var xMin = all.Min(p => X(p.X));
        var xMax = Math.Max(all.Max(p => X(p.X)), xMin + 1e-9);
        double Across(double x) => (X(x) - xMin) / (xMax - xMin);
        double Down(double y) => (yTicks[^1] - y) / (yTicks[^1] - yTicks[0]);

        var html = new StringBuilder($"<figure class=chart><figcaption><h3>{Text(title)}</h3><div class=legend>");
        foreach (var line in shown)
            html.Append($"<span class=\"key {line.Tone}\">{Text(line.Name)} <b>{line.Points[^1].Y:G4}</b></span>");
        html.Append("</div></figcaption><div class=scale>").AppendJoin("", yTicks.Select(tick => $"<span>{tick.ToString(yFormat)}</span>"))
            .Append($"</div><div class=plot data-range=\"{xMin} {xMax} {yTicks[0]} {yTicks[^1]}\"")
            .Append(markers ? ">" : $" data-unit=\"{Text(xLabel)}\">")
            .Append($"<svg viewBox=\"0 0 {Size} {Size}\" preserveAspectRatio=none role=img aria-label=\"{Text(title)}\">")
            .Append($"<path class=grid d=\"{string.Concat(yTicks.Select(tick => $"M0 {Size * Down(tick):0.#}H{Size}"))}\" />");
        foreach (var line in shown)
            html.Append($"<polyline class={line.Tone} points=\"")
                .AppendJoin(' ', line.Points.Select(p => $"{Size * Across(p.X):0.##},{Size * Down(p.Y):0.##}")).Append("\" />");
        html.Append("</svg>");
        foreach (var line in shown.Where(line => markers || line.Points.Count == 1))
            foreach (var (x, y) in line.Points)
                html.Append($"<i class=\"dot {line.Tone}\" style=\"left:{100 * Across(x):0.#}%;top:{100 * Down(y):0.#}%\" "
                    + $"title=\"{Text(line.Name)}: {y:0.####} at {x:0.###}\"></i>");
        var xTicks = logarithmicX || all.TrueForAll(p => p.X == all[0].X) ? shown[0].Points.Select(p => p.X)
            : Ticks(xMin, xMax).Values.Where(tick => tick >= xMin && tick <= xMax && double.IsInteger(tick));
        return html.Append("</div>")
            .Append(Axis(xTicks.Select((tick, i) => (Across(tick), i == 0 ? $"{Text(xLabel)} {tick:0.###}" : $"{tick:0.###}"))))
            .Append("</figure>").ToString();
    }

    /// <summary>Shares from 0 to 1 with their intervals, and a line at <paramref name="reference"/>.</summary>
    public static string Bars(string title, IReadOnlyList<Bar> bars, double reference)
    {
        var html = new StringBuilder($"<figure class=forest><figcaption>{Text(title)}</figcaption>");
        foreach (var bar in bars)
            html.Append($"<span class=\"key {bar.Tone}\">{Text(bar.Name)}</span>{Range(bar, reference)}<span class=estimate>"
                + $"<b>{bar.Value * 100:0.0} %</b> <small>{bar.Low * 100:0}–{bar.High * 100:0}</small></span>");
        return html.Append(Axis([(0, "0"), (reference, $"{100 * reference:0}"), (1, "100 %")])).Append("</figure>").ToString();
    }

    /// <summary>One share and its interval on a track from 0 to 1.</summary>
    public static string Range(Bar bar, double reference) => $"<svg class=\"range {bar.Tone}\" aria-hidden=true>"
        + $"<line class=track x2=100% y1=8 y2=8 /><line class=reference x1={100 * reference:0.#}% x2={100 * reference:0.#}% y2=16 />"
        + $"<line class=interval x1={100 * Math.Max(0, bar.Low):0.#}% x2={100 * Math.Min(1, bar.High):0.#}% y1=8 y2=8 />"
        + $"<circle cx={100 * bar.Value:0.#}% cy=8 r=4.5 /></svg>";

    /// <summary>A small line without axes, which stretches to its place.</summary>
    /// <param name="fromZero">Whether its bottom is 0, and not its lowest value.</param>
    public static string Sparkline(IReadOnlyList<double> values, bool fromZero)
    {
        if (values.Count < 2)
            return "<svg class=spark aria-hidden=true></svg>";
        var low = fromZero ? 0 : values.Min();
        var span = Math.Max(values.Max() - low, 1e-12);
        return $"<svg class=spark viewBox=\"0 0 {values.Count - 1} 100\" preserveAspectRatio=none aria-hidden=true><polyline points=\""
            + string.Join(' ', values.Select((value, i) => $"{i},{100 - 100 * (value - low) / span:0}")) + "\" /></svg>";
    }

    // A label at either end stays inside the axis.
    private static string Axis(IEnumerable<(double At, string Label)> ticks) => "<div class=axis>" + string.Concat(ticks.Select(tick =>
        $"<span{tick.At switch { < 0.06 => " class=first", > 0.94 => " class=last", _ => "" }} style=\"left:{100 * tick.At:0.#}%\">"
        + $"{tick.Label}</span>")) + "</div>";

    internal static string Text(string text) => WebUtility.HtmlEncode(text);

    // Long series are averaged over stretches, which also smooths a noisy loss.
    private static IReadOnlyList<(double X, double Y)> Thin(IReadOnlyList<(double X, double Y)> points)
    {
        if (points.Count <= MaxPoints)
            return points;
        var size = (int)Math.Ceiling((double)points.Count / (MaxPoints / 3));
        return [.. points.Chunk(size).Select(c => (c.Average(p => p.X), c.Average(p => p.Y)))];
    }

    private static (IReadOnlyList<double> Values, string Format) Ticks(double min, double max)
    {
        if (max - min < 1e-12)
            (min, max) = min is >= 0 and <= 1 ? (0, 1) : (min - 0.5, max + 0.5);
        var raw = (max - min) / 4;
        var magnitude = Math.Pow(10, Math.Floor(Math.Log10(raw)));
        var step = new[] { 1, 2, 2.5, 5, 10 }.Select(f => f * magnitude).First(s => s >= raw - 1e-12);
        var first = Math.Floor(min / step + 1e-9) * step;
        var ticks = new List<double> { first };
        while (ticks[^1] < max - 1e-9 * step)
            ticks.Add(first + ticks.Count * step);
        var decimals = Math.Clamp((int)Math.Ceiling(-Math.Log10(step) + (step / magnitude == 2.5 ? 1 : 0)), 0, 8);
        // Many leading zeros would push the sign out of the picture.
        if (decimals > 4 && ticks.Max(Math.Abs) < 20 * step)
            return ([.. ticks.Select(tick => Math.Round(tick / step) * step)], "0.##e0;-0.##e0;0");
        return (ticks, decimals == 0 ? "0" : "0." + new string('0', decimals));
    }
}
