using System.Text;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Runs.Reporting;

/// <summary>A tournament drawn as a tree: completions at the left, the champion at the right, each match with the scores that decided
/// it.</summary>
internal static class BracketDrawing
{
    // The whole text is one pointer away. More than this would never fit into a row.
    private const int Shown = 240;

    /// <param name="tone">The colour of the winners' lines (<see cref="Tones"/>).</param>
    public static string Draw(BracketResult result, string? tone = null)
    {
        var bracket = result.Bracket;
        var entrants = LeavesOf(bracket);
        // In percent of the tree's width and height. The rows of the samples are equally high.
        var place = entrants.Index().ToDictionary(e => e.Item, e => (X: 0.0, Y: 100 * (e.Index + 0.5) / entrants.Count));
        var column = 100 / (Math.Ceiling(Math.Log2(entrants.Count)) + 0.6);
        var paths = new StringBuilder();
        var scores = new StringBuilder();
        foreach (var match in bracket.Matches)
        {
            var (first, second) = (place[match.First], place[match.Second]);
            var join = (X: (match.Round + 1) * column, Y: (first.Y + second.Y) / 2);
            paths.Append(Path(first, join, match.Winner == match.First)).Append(Path(second, join, match.Winner == match.Second));
            scores.Append($"<span class=score style=\"left:{join.X:0.#}%;top:{join.Y:0.#}%\" title=\"{SvgChart.Text(Describe(match))}\">"
                + $"{Score(match)}</span>");
            place[match.Winner] = join;
        }
        var leaves = entrants.Select(entrant => $"<li class=\"leaf{(bracket.Standing.Contains(entrant) ? " standing" : "")}\" "
            + $"title=\"{SvgChart.Text(result.Responses[entrant])}\">"
            + $"<span>{SvgChart.Text(Shorten(result.Responses[entrant].ReplaceLineEndings("↵")))}</span></li>");
        return $"<figure class=\"bracket {tone ?? Tones.At(0)}\"><figcaption><b>"
            + SvgChart.Text($"The tournament of “{result.Prompt}” among {entrants.Count} samples of {result.Policy}")
            + "</b><small>Each join is a match, and its number is the winner's score. "
            + (bracket.Matches.Any(m => Score(m).Contains('≠')) ? "≠ says that the two orders disagreed. " : "")
            + (bracket.Matches.Any(m => Score(m).Contains('π')) ? "π says that likelihood decided against the judge. " : "")
            + "Point at a number for the judge's probabilities.</small></figcaption>"
            + $"<ol>{string.Concat(leaves)}</ol><div class=tree><svg viewBox=\"0 0 100 100\" preserveAspectRatio=none aria-hidden=true>"
            + $"{paths}</svg>{scores}</div></figure>";
    }

    // After a bye, an entrant meets one from the other end. Subtrees that meet must be neighbours, or lines cross.
    private static List<int> LeavesOf(Bracket bracket)
    {
        var subtrees = bracket.Seeding.Select(entrant => new List<int> { entrant }).ToList();
        foreach (var match in bracket.Matches)
            if (subtrees.FindAll(s => s.Contains(match.First) || s.Contains(match.Second)) is [var upper, var lower])
            {
                upper.AddRange(lower);
                subtrees.Remove(lower);
            }
        return [.. subtrees.SelectMany(leaves => leaves)];
    }

    private static string Path((double X, double Y) from, (double X, double Y) join, bool won) =>
        $"<path class=\"{(won ? "won" : "lost")}\" d=\"M{from.X:0.#} {from.Y:0.##}H{join.X:0.#}V{join.Y:0.##}\" />";

    private static string Score(Match match)
    {
        if (match.Verdict.Judgments.Count == 0)
            return "same";
        var winner = match.Winner == match.First ? match.Verdict.ScoreFirst : match.Verdict.ScoreSecond;
        return winner.ToString("0.00") + (match.Verdict.OrdersAgree ? "" : " ≠") + (match.Verdict.IsOverruled ? " π" : "");
    }

    private static string Describe(Match match) => match.Verdict.Judgments.Count == 0
        ? "identical completions, not judged"
        : Prior(match) + string.Join("; ", match.Verdict.Judgments.Select(j =>
            $"{j.Principle ?? "overall"}: first order p(A) {j.Forward.A:0.000}, p(B) {j.Forward.B:0.000}; swapped p(A) "
                + $"{j.Swapped.A:0.000}, p(B) {j.Swapped.B:0.000}"));

    private static string Prior(Match match) => match.Verdict.Prior == 0 ? ""
        : $"log-odds of the first by the judge {match.Verdict.LogOdds:+0.00;-0.00}, by likelihood "
            + $"{match.Verdict.Prior:+0.00;-0.00}{(match.Verdict.IsOverruled ? ", which decided against the judge" : "")}; ";

    private static string Shorten(string text) => text.Length <= Shown ? text : text[..(Shown - 1)] + "…";
}
