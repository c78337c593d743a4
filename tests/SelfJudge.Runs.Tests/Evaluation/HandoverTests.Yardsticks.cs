using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Tests.Evaluation;

public sealed partial class HandoverTests
{
    // Student's sleep data. R's t.test(paired = TRUE) gives the interval from -2.4598858 to -0.7001142.
    private static readonly double[] Higher = [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4];
    private static readonly double[] Lower = [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2];

    // Every score is 0.5 before. Afterwards they lie alternately above and below 0.5 + change.
    [Theory]
    [InlineData("chrF", 20, -0.02, 0.01, 0, false, true)]
    [InlineData("chrF", 20, -0.06, 0.3, 0, true, false)]
    [InlineData("chrF", 20, -0.04, 0.3, 0, false, false)]
    [InlineData("accuracy", 20, -0.02, 0.01, 0, true, true)]
    [InlineData("accuracy", 20, -0.06, 0.3, 0, true, false)]
    [InlineData("accuracy", 4, -0.4, 0, 0, false, false)]
    [InlineData("grader", 20, -0.02, 0.01, 0, true, true)]
    [InlineData("grader", 20, -0.06, 0.3, 0, false, false)]
    [InlineData("grader", 20, 0.1, 0, 3, false, false)]
    [InlineData("grader", 20, 0.1, 0, 4, true, true)]
    [InlineData("grader", 10, 0.1, 0, 2, true, false)]
    [InlineData("grader", 10, 0.1, 0, 10, true, true)]
    public void Each_kind_of_run_has_its_limits(string measure, int count, double change, double spread, int unscored,
        bool endsSelfPlay, bool rejectsDay)
    {
        var scores = Paired(measure, Enumerable.Range(0, count).Select(i =>
            new ScorePair(0.5, i < unscored ? null : 0.5 + change + (i % 2 == 0 ? spread : -spread))));
        Assert.Equal(endsSelfPlay ? "SFT" : "Self-Judge", AfterSelfPlay(scores).Model);
        Assert.Equal(rejectsDay ? "monday" : null, Reject(scores)?.Model);
    }

    [Theory]
    [InlineData("grader", 5, true)]
    [InlineData("grader", 2, false)]
    [InlineData(YardstickResult.OwnJudge, 5, false)]
    public void A_worse_run_is_rejected_unless_its_own_judge_says_so_or_its_kl_was_lowered(string measure, double kl,
        bool isRejected)
    {
        var scores = Paired(measure, Pairs(Higher, Lower));
        var result = scores.InLine(Line());
        Assert.Equal(-2.4598858, result.Change.Low, 1e-6);
        Assert.Equal(-0.7001142, result.Change.High, 1e-6);
        Assert.Equal(YardstickVerdict.Worse, result.Verdict);
        Assert.Equal(isRejected ? "monday" : null, Reject(scores, kl)?.Model);
    }

    [Fact]
    public void Loops_reject_a_run_that_its_own_judge_likes()
    {
        var scores = Paired(YardstickResult.OwnJudge, Pairs(Lower, Higher), "no no no no no no no no");
        Assert.Contains("loops went from 0 to 100 %", Reject(scores)!.Conclusion);
    }

    [Theory, InlineData(0), InlineData(1), InlineData(4)]
    public void Too_few_rows_reject_nothing(int count)
    {
        var scores = Paired("grader", Pairs(Higher[..count], Lower));
        Assert.Contains("too few", scores.InLine(Line()).Describe());
        Assert.Null(Reject(scores));
    }

    [Fact]
    public void A_line_that_has_declined_names_its_best_run()
    {
        var line = Line(Paired("grader", Pairs(Higher, Lower)).InLine(Line()) with { Earlier = "sunday" });
        Assert.Contains("since sunday", Paired("grader", Pairs(Lower, Lower)).InLine(line).Describe());
        // A run that changes no answer has an interval without width.
        var nearly = Array.ConvertAll(Higher, score => score - 0.1);
        Assert.Null(Paired("grader", Pairs(nearly, nearly)).InLine(line).Decline);
    }

    // The one-sided p for the sleep data is 0.001416, which lies between 0.05 / 36 and 0.05 / 35.
    [Theory, InlineData(2, 5, true), InlineData(35, 5, true), InlineData(36, 5, false), InlineData(2, 2, false)]
    public void The_best_of_more_runs_must_lead_by_more(int runs, double kl, bool isRejected)
    {
        var best = Paired("grader", Pairs(Higher, Lower));
        var day = OfDay(Paired("grader", Pairs(Lower, Lower)) with { Best = ("sunday", best) }, kl, 7, runs);
        Assert.Equal(isRejected, $"{day.Decide()?.Conclusion}".Contains("sunday, the line's best run"));
        Assert.Equal(kl == 5, day.IsBehindBest);
    }

    [Theory, InlineData(0.54, false), InlineData(0.56, true)]
    public void A_guarded_line_excuses_small_losses_of_chrf_until_they_add_up(double best, bool isRejected)
    {
        static PairedScores From(double score) => Paired("chrF", Enumerable.Repeat(new ScorePair(score, 0.5), 9));
        var day = OfDay(From(0.52) with { Best = ("sunday", From(best)) }, kl: 5, revision: 7, runs: 2);
        Assert.Equal(isRejected, day.Decide() is not null);
    }

    private static IEnumerable<ScorePair> Pairs(double[] before, double[] after) =>
        before.Zip(after, (one, other) => new ScorePair(one, other));

    private static PairedScores Paired(string measure, IEnumerable<ScorePair> scores, string answer = "Hello.")
    {
        var first = new Completion([1], [0], default, 0, 0, "Hello.");
        var row = new YardstickRow([new(Role.User, "Hi")], null, 0, first, first with { Text = answer });
        return new(measure, [.. scores.Select(_ => row)], [.. scores]);
    }

    private static Lineage Line(YardstickResult? earlier = null) =>
        new([], [new("monday", "", 0, 0, null, 5, [], earlier)], new(5, 0, 5, 1));

    private static HandoverResult? Reject(PairedScores scores, double kl = 5) => OfDay(scores, kl, 6, 1).Decide();

    private static Handover OfDay(PairedScores scores, double kl, int revision, int runs)
    {
        var recipe = new Recipe
        {
            Revision = revision,
            Continues = new() { Policy = "monday" },
            Stages = [new() { Name = "Graded", Method = StageMethod.SelfJudge, Prompts = 8, Samples = 4, Kl = kl }],
        };
        var result = Result(true, 0.5, 0.5) with { Yardstick = scores.InLine(Line()) };
        var line = Line() with { Earlier = [.. Enumerable.Repeat(Line().Earlier[0], runs)] };
        return new Handover(recipe, result, [], scores, line);
    }
}
