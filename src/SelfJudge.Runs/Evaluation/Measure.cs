using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Evaluation;

/// <summary>The scores of a yardstick row's two answers; null for one that could not be scored.</summary>
internal sealed record ScorePair(double? Before, double? After);

/// <summary>A way to score a yardstick's answers.</summary>
/// <param name="Score">Takes a row and its place.</param>
internal sealed record Measure(string Name, Func<YardstickRow, int, CancellationToken, Task<ScorePair>> Score)
{
    public const string Grader = "grader", Accuracy = "accuracy", Likeness = "chrF";

    public static Measure ByOracle { get; } =
        OfTexts("oracle", (row, _, text) => WorldGateway.ScorerOf(row.Prompt[^1].Content)!(text));

    public static Measure ByExamples(TaskRecipe task, List<TaskExample> examples) => task.Answers == AnswerKind.Text
        ? OfTexts(Likeness, (_, place, text) => Chrf.Of(text, examples[place].Answer))
        : OfTexts(Accuracy, (_, place, text) => AnswerShapes.AreEqual(text, examples[place].Answer) ? 1 : 0);

    public static Measure ByGrader(IJudge grader) => new(Grader, async (row, _, cancellation) =>
    {
        var both = new Candidates(row.WithRow(), [row.Before!.GradedText(), row.After!.GradedText()])
        {
            Ids = new([], [row.Before.Ids, row.After.Ids]),
        };
        var grades = (await grader.Compare(both, [(0, 1)], null, cancellation)).Grades!;
        return new(grades[0].IsMissing ? null : grades[0].Values[0], grades[1].IsMissing ? null : grades[1].Values[0]);
    });

    /// <summary>A win counts 1 and a tie half, so the earlier model stands at one half.</summary>
    public static Measure ByOwnJudge(IJudge judge) => new(YardstickResult.OwnJudge, async (row, _, cancellation) =>
    {
        var both = new Candidates(row.Prompt, [row.Before!.JudgedText(), row.After!.JudgedText()]);
        var verdict = (await judge.Compare(both, [(0, 1)], null, cancellation)).OfTwo.Verdict;
        return verdict is null ? new(null, null) : new(0.5, verdict.Winner switch { 1 => 0, 2 => 1, _ => 0.5 });
    });

    private static Measure OfTexts(string name, Func<YardstickRow, int, string, double> score) =>
        new(name, (row, i, _) => Task.FromResult(
            new ScorePair(score(row, i, row.Before!.JudgedText()), score(row, i, row.After!.JudgedText()))));
}
