using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Evaluation;

/// <summary>One model's answers to a task's held-out examples.</summary>
/// <param name="Grades">What the user's grader gave each; null without one.</param>
internal sealed record HeldOutAnswers(string Model, IReadOnlyList<Completion> Completions, List<double>? Grades = null);

/// <summary>
/// Compares a run's model with the one before it. Only the people's answers and the user's grader can show a gain,
/// because the faithfulness judge has trained the model.
/// </summary>
internal sealed class TaskCheck(Recipe recipe, ExampleData data, HeldOutAnswers before, HeldOutAnswers after)
{
    // A collapse costs over 10 points of chrF, so half of that counts as harm even without significance.
    private const double HarmfulLoss = 0.05, HarmfulShare = 0.2;
    private const int FewestRows = 5;

    private readonly List<TaskExample> _examples = data.HeldOut[..after.Completions.Count];

    private bool IsText => recipe.Task!.Answers == AnswerKind.Text;

    public string Measure => after.Grades is not null ? "grader" : IsText ? "chrF" : "accuracy";

    private Estimate? Gain => field ??= _examples.Count < FewestRows ? null
        : Estimate.OfFew([.. ScoresOf(after).Zip(ScoresOf(before), (own, other) => own - other)]);

    /// <summary>Null if the run has no control to fall back on.</summary>
    /// <param name="drift">What has ended its self-play; null if nothing has.</param>
    public HandoverResult? Choose(Drift? drift) => recipe.Control is not { } control ? null
        : (drift is null ? FindHarm() : $"its samples drifted ({drift})") is not { } harm
            ? new(after.Model, Conclusion(), null)
        : new(control, $"The result is the {control} model, because self-play did harm: {harm}.",
            "Fill in more rows, or take a larger model.");

    public List<MeasuredRow> Measured(Yardstick yardstick) =>
        [.. yardstick.Rows.Zip(ScoresOf(before), ScoresOf(after))
            .Select(row => new MeasuredRow(row.First, row.Second, row.Third))];

    public TaskResult Result(HandoverResult? chosen, int filled) => new(data.Learned.Count, _examples.Count, Measure,
        _examples.Count == 0 ? [] : [Summary(before), Summary(after)],
        recipe.CanBeRejected ? Caution() : chosen?.Conclusion ?? Conclusion(), filled);

    private string? FindHarm()
    {
        if (Gain is not { } gain)
            return null;
        var (first, second) = (Summary(before), Summary(after));
        var many = Math.Max(2, HarmfulShare * _examples.Count);
        return gain.High < 0 && Measure != "chrF" || after.Grades is null && gain.Mean < -HarmfulLoss
                ? $"its score by {Measure} is lower"
            : second.Broken - first.Broken >= many ? "more of its answers are cut off, loop or copy the row"
            : after.Grades is null && first.Faultless - second.Faultless >= many ? "more of its answers have faults"
            : null;
    }

    private string Conclusion()
    {
        if (Gain is not { } gain)
            return $"With {Amounts.Count(_examples.Count, "held-out example")}, nothing can be said of the answers.";
        var other = EvaluationRecipe.Called(before.Model);
        var verdict = gain.Low > 0 ? "scores higher than" : gain.High < 0 ? "scores lower than" : "cannot be told from";
        return $"By {Measure}, {after.Model} {verdict} {other}. {Caution()}".TrimEnd();
    }

    private string Caution()
    {
        // These signs are too weak to reject a continued run.
        if (recipe.Continues is not null && FindHarm() is { } harm)
            return $"It may have done harm, because {harm}: compare some answers.";
        if (!IsText || after.Grades is not null || Gain is null)
            return "";
        return 2 * Summary(after).Faultless < _examples.Count
            ? "Most answers still seem to have faults, so do not use them unread."
            : "No figure here shows that answers are right: read some.";
    }

    private List<double> ScoresOf(HeldOutAnswers answers) => answers.Grades
        ?? [.. answers.Completions.Zip(_examples, (answer, example) => IsText
            ? Chrf.Of(answer.JudgedText(), example.Answer)
            : AnswerShapes.AreEqual(answer.JudgedText(), example.Answer) ? 1 : 0)];

    private TaskScores Summary(HeldOutAnswers answers)
    {
        var scores = ScoresOf(answers);
        var faults = answers.Completions.Zip(_examples, (answer, example) => data.Card.Judge
            .FaultsOf(example.Prompt[^1].Content, answer.JudgedText(), answer.Finish == FinishReason.Length)).ToList();
        var broken = answers.Completions.Where((answer, i) => Degeneration.Loops(answer.JudgedText())
            || faults[i].Exists(fault => fault.Kind is FaultKind.Copied or FaultKind.CutOff));
        var faultless = faults.Count(own => !own.Exists(fault => fault.IsLikely && fault.Kind != FaultKind.Phrasing));
        var score = Measure == "accuracy" ? Estimate.OfShare(scores.Average(), scores.Count) : Estimate.OfFew(scores);
        return new(answers.Model, score, recipe.ChecksFaithfulness ? faultless : null, broken.Count());
    }
}
