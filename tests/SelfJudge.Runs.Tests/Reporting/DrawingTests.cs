using System.Text.RegularExpressions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Runs.Tests.Reporting;

public sealed class DrawingTests
{
    [Fact]
    public void A_line_runs_from_corner_to_corner_of_its_axes()
    {
        var svg = SvgChart.Lines("title", "step", [new Series("a", [(0, 0), (10, 4)])]);
        // A plot is 1000 wide and high; y grows downwards.
        Assert.Contains("points=\"0,1000 1000,0\"", svg);
        Assert.Contains("data-range=\"0 10 0 4\"", svg);
        Assert.Equal(["0", "1", "2", "3", "4"], Regex.Matches(svg, "<span>(.*?)</span>").Select(m => m.Groups[1].Value));
        Assert.Contains(">a <b>4</b>", svg);
    }

    [Fact]
    public void On_a_logarithmic_axis_doublings_are_equally_far_apart()
    {
        var svg = SvgChart.Lines("title", "N", [new Series("a", [(1, 0), (2, 0), (4, 1)])], markers: true, logarithmicX: true);
        Assert.Equal(["0", "50", "100"], Regex.Matches(svg, "left:(\\d+)%;top").Select(m => m.Groups[1].Value));
    }

    [Fact]
    public void Empty_series_are_left_out_and_nothing_makes_no_chart()
    {
        Assert.Equal("", SvgChart.Lines("title", "step", [new Series("a", [])]));
        Assert.Single(Regex.Matches(SvgChart.Lines("title", "step", [new Series("a", []), new Series("b", [(1, 1), (2, 2)])]),
            "<polyline"));
    }

    [Fact]
    public void A_single_point_and_a_constant_have_a_place()
    {
        Assert.Single(Regex.Matches(SvgChart.Lines("title", "step", [new Series("a", [(3, 5)])]), "class=\"dot"));
        Assert.DoesNotContain("NaN", SvgChart.Lines("title", "step", [new Series("a", [(1, 2), (2, 2)])]));
    }

    [Fact]
    public void A_long_series_is_thinned_by_averages()
    {
        var svg = SvgChart.Lines("title", "step",
            [new Series("a", [.. Enumerable.Range(0, 3000).Select(i => ((double)i, i % 2 == 0 ? 1.0 : 3.0))])]);
        var points = Regex.Match(svg, "points=\"(.*?)\"").Groups[1].Value.Split(' ');
        Assert.Equal(100, points.Length);
        Assert.Single(points.Select(p => p.Split(',')[1]).Distinct());
    }

    [Fact]
    public void A_stage_has_its_methods_colour_and_no_two_stages_have_one()
    {
        StageMethod[] methods = [StageMethod.Sft, StageMethod.Jsft, StageMethod.Dpo, StageMethod.Jsft, StageMethod.SelfJudge];
        var recipe = new Recipe
        {
            Name = "colours",
            Stages = [.. methods.Select((method, i) => new StageRecipe { Name = $"{i}", Method = method, LearningRate = 1 })],
        };
        Assert.Equal(["tone-3", "tone-2", "tone-1", "tone-4", "tone-0"], recipe.Stages.Select(stage => Tones.Of(recipe, stage.Name)));
        Assert.Equal("tone-0", Tones.Of(recipe, "4 + self-rejection N=4"));
    }

    [Fact]
    public void Bars_show_value_interval_and_reference()
    {
        var svg = SvgChart.Bars("title", [new Bar("a<b", 0.5, 0.25, 1.2)], 0.5);
        Assert.Contains("<circle cx=50% ", svg);
        Assert.Contains("<line class=interval x1=25% x2=100% ", svg);
        Assert.Contains("<line class=reference x1=50% x2=50% ", svg);
        Assert.Contains("a&lt;b", svg);
        Assert.Contains("<b>50.0 %</b> <small>25–120</small>", svg);
    }

    [Fact]
    public void Byes_make_no_matches_of_a_round_overlap() => Assert.All(Enumerable.Range(2, 20), samples =>
    {
        var bracket = Bracket.Of(samples, 1);
        while (!bracket.IsDecided)
            bracket = bracket.Play([.. bracket.NextRound.Select(_ => Verdict.Identical)]);
        var svg = BracketDrawing.Draw(new("policy", "prompt", [.. Enumerable.Repeat("text", samples)], bracket));
        var matches = from paths in Regex.Matches(svg, @"M[\d.]+ ([\d.]+)H([\d.]+)V").Chunk(2)
                      let ends = paths.Select(path => double.Parse(path.Groups[1].Value)).Order().ToList()
                      orderby ends[0]
                      select (Round: paths[0].Groups[2].Value, Ends: ends);
        Assert.Equal(samples - 1, matches.Count());
        foreach (var ends in matches.GroupBy(match => match.Round, (_, round) => round.SelectMany(m => m.Ends)))
            Assert.Equal(ends.Order(), ends);
    });

    [Fact]
    public void A_bracket_has_a_leaf_for_every_sample_and_two_paths_for_every_match()
    {
        var result = HtmlReportTests.Bracket("a & b");
        var svg = BracketDrawing.Draw(result);
        Assert.Equal(4, Regex.Count(svg, "class=\"leaf"));
        Assert.Equal(3, Regex.Count(svg, "class=\"won\""));
        Assert.Equal(3, Regex.Count(svg, "class=\"lost\""));
        Assert.Equal(["0.90", "same", "0.65 ≠"], Regex.Matches(svg, "class=score.*?>(.*?)</span>").Select(m => m.Groups[1].Value));
        Assert.Single(Regex.Matches(svg, "leaf standing"));
        Assert.Contains("<span>" + new string('d', 100) + "</span>", svg);
        Assert.Contains("a &amp; b", svg);
        Assert.Contains("identical completions, not judged", svg);
    }

    [Fact]
    public void Samples_that_differ_only_by_a_line_break_look_different()
    {
        var svg = BracketDrawing.Draw(HtmlReportTests.Bracket("a") with { Responses = ["b", "b\n", "c", "d"] });
        Assert.Contains("<span>b↵</span>", System.Net.WebUtility.HtmlDecode(svg));
    }
}
