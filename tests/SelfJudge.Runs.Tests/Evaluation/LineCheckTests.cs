using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Evaluation;

public sealed class LineCheckTests : IDisposable
{
    // Student's sleep data. R's t.test(paired = TRUE) gives the interval from -2.4598858 to -0.7001142.
    private static readonly double[] Higher = [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4];
    private static readonly double[] Lower = [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("grader", 5, true)]
    [InlineData("grader", 2, false)]
    [InlineData(YardstickResult.OwnJudge, 5, false)]
    public void A_worse_run_is_rejected_unless_its_own_judge_says_so_or_its_kl_was_lowered(string measure, double kl,
        bool isRejected)
    {
        var check = Check(kl);
        var result = check.Compare(measure, Rows(Higher, Lower));
        Assert.Equal(-2.4598858, result.Change.Low, 1e-6);
        Assert.Equal(-0.7001142, result.Change.High, 1e-6);
        Assert.Equal(YardstickVerdict.Worse, result.Verdict);
        Assert.Equal(isRejected ? "monday" : null, check.Reject(result)?.Model);
    }

    [Fact]
    public void Loops_reject_a_run_that_its_own_judge_likes()
    {
        var result = Check().Compare(YardstickResult.OwnJudge, Rows(Lower, Higher, "no no no no no no no no"));
        Assert.Contains("loops went from 0 to 100 %", Check().Reject(result)!.Conclusion);
    }

    [Theory, InlineData(0), InlineData(1), InlineData(4)]
    public void Too_few_rows_reject_nothing(int count)
    {
        var result = Check().Compare("grader", Rows(Higher[..count], Lower));
        Assert.Contains("too few", result.Describe());
        Assert.Null(Check().Reject(result));
    }

    [Fact]
    public void A_line_that_has_declined_names_its_best_run()
    {
        var earlier = Check().Compare("grader", Rows(Higher, Lower)) with { Earlier = "sunday" };
        Assert.Contains("since sunday", Check(earlier: earlier).Compare("grader", Rows(Lower, Lower)).Describe());
        // A run that changes no answer has an interval without width.
        var nearly = Array.ConvertAll(Higher, score => score - 0.1);
        Assert.Null(Check(earlier: earlier).Compare("grader", Rows(nearly, nearly)).Decline);
    }

    private static List<MeasuredRow> Rows(double[] before, double[] after, string answer = "Hello.")
    {
        var first = new Completion([1], [0], default, 0, 0, "Hello.");
        var row = new YardstickRow([new(Role.User, "Hi")], null, 0, first, first with { Text = answer });
        return [.. before.Zip(after, (one, other) => new MeasuredRow(row, one, other))];
    }

    private LineCheck Check(double kl = 5, YardstickResult? earlier = null)
    {
        var run = new RunFolder(_folder.Path);
        new Lineage([], [new("monday", "", 0, 0, null, 5, [], earlier)], new(5, 0, 5, 1)).Write(run);
        return new(run, new Recipe
        {
            Continues = new() { Policy = "monday" },
            Stages = [new() { Name = "Graded", Method = StageMethod.SelfJudge, Prompts = 8, Samples = 4, Kl = kl }],
        });
    }
}
