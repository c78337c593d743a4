using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Runs.Evaluation;

/// <summary>
/// Sums up a task's yardstick. Only the people's answers and the user's grader can show a gain, because the
/// faithfulness judge has trained the model.
/// </summary>
internal sealed class TaskSummary(Recipe recipe, ExampleData data, PairedScores scores)
{
    private readonly string _own = recipe.Stages[^1].Name;
    private readonly string _rival = PairedScores.RivalOf(recipe);

    private string Scored => Amounts.Count(scores.Count, "held-out example");

    public TaskResult Result()
    {
        TaskScores[] models = scores.Count == 0 ? []
            : [Summary(_rival, scores.Before, row => row.Before!), Summary(_own, scores.After, row => row.After!)];
        var conclusion = $"{(recipe.CanBeRejected ? "" : Verdict())} {Taught()}{Caution(models)}".Trim();
        return new(data.Learned.Count, scores.Rows.Count, scores.Measure, models, conclusion, Filled: 0)
        {
            Warning = scores.AreEnough || recipe.Continues is { Yardstick: false } ? null
                : $"with {Scored}, the model was not really compared, so read its answers before you use it",
        };
    }

    private string Taught() => data.Added is null ? ""
        : (Corrections.Describe(data.Rows) is { } found ? $"Its sheet had {found}. " : "")
        + (recipe.ChecksFaithfulness ? "The judge has learned the new examples too, so its counts have changed. " : "");

    private string Verdict()
    {
        if (!scores.AreEnough)
            return "Nothing can be said of the answers.";
        var gain = scores.Change;
        var verdict = gain.Low > 0 ? "scores higher than" : gain.High < 0 ? "scores lower than" : "cannot be told from";
        return $"By {scores.Measure}, {_own} {verdict} {EvaluationRecipe.Called(_rival)}.";
    }

    private string Caution(TaskScores[] models)
    {
        // These signs are too weak to reject a continued run.
        if (recipe.Continues is not null && Harm.OfSelfPlay(scores, models) is { } harm)
            return $"It may have done harm, because {harm}: compare some answers.";
        if (scores.Count < scores.Rows.Count)
            return $"Your grader scored both answers in only {scores.Count} of {scores.Rows.Count} rows.";
        if (scores.Measure != Measure.Likeness || !scores.AreEnough)
            return "";
        if (data.Card.Judge.Rewrites)
            return "These are first answers, before any is rewritten. No figure here shows that they are right.";
        return 2 * models[1].Faultless < scores.Count
            ? "Most answers still seem to have faults, so do not use them unread."
            : "No figure here shows that answers are right: read some.";
    }

    private TaskScores Summary(string model, List<double> own, Func<YardstickRow, Completion> answer)
    {
        var faults = scores.Rows.ConvertAll(row => data.Card.Judge
            .FaultsOf(row.Prompt[^1].Content, answer(row).JudgedText(), answer(row).Finish == FinishReason.Length));
        var broken = scores.Rows.Where((row, i) => Degeneration.Loops(answer(row).JudgedText())
            || faults[i].Exists(fault => fault.Kind is FaultKind.Copied or FaultKind.CutOff));
        var faultless = faults.Count(all => !all.Exists(fault => fault.IsSerious));
        var score = scores.Measure == Measure.Accuracy ? Estimate.OfShare(own.Average(), own.Count)
            : Estimate.OfFew(own);
        return new(model, score, recipe.ChecksFaithfulness ? faultless : null, broken.Count());
    }
}
