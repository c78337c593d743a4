using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Evaluation;

/// <summary>Chooses the model that a run with a control hands over, and says why. It never chooses one that it knows to be worse.</summary>
internal sealed class Handover(Recipe recipe, RunResult result, IReadOnlyList<MetricsRow> metrics)
{
    private const string NameAJudge = "To learn what helped, name an independent judge with --set evaluation.judge=NAME.";

    private readonly string _last = recipe.Stages[^1].Name;
    private readonly string _control = recipe.Control!;

    private bool IsIndependent => result.EvaluationJudge?.IsIndependent == true;

    private string Opinion => IsIndependent ? $"judged by {result.EvaluationJudge!.Description}" : "in the opinion of the run's own judge";

    public HandoverResult Decide()
    {
        var decided = FindFault() ?? ByWinRate();
        // The run's own judge is no ground for giving up all that was trained.
        var bar = decided.Model == _control ? 0.5 : PolicyOf(_last)?.WinRateCi95[1];
        var better = result.Policies.Where(p => IsIndependent && p.Name != _last && IsModel(p.Name) && p.WinRateCi95[0] > bar)
            .MaxBy(p => p.WinRate);
        return better is null ? decided
            : new HandoverResult(better.Name, $"Training made the model worse, so the result is {Called(better.Name)}: it wins "
                + $"{Rate(better)} against {_control}, {Opinion}.",
                "Check that this judge likes the data's chosen answers, or lower the stages' learning rates.");
    }

    private HandoverResult? FindFault()
    {
        if (result.JudgeChecks.FirstOrDefault(c => c.Stage == _last) is { Warning: { } warning })
            return ToControl($"{_last} was skipped, because its judge failed the check: {warning}",
                recipe.ProbeReader is not null ? "A probe learns a style more easily than facts. Give it more pairs, or more --time."
                    : "A judge needs at least some hundred training pairs to leave chance. Give it more time or more pairs.");
        var watch = new StageWatch(recipe, recipe.Stages[^1], metrics.Where(m => m.Stage == _last));
        if (watch.Drift is { } drift)
            return ToControl($"the samples of {_last} drifted at step {drift.Step} ({drift})",
                recipe.KlOf(recipe.Stages[^1]) is not null ? "Give it a lower --kl."
                    : $"Lower the learning_rate of {_last}, raise its labels.margin, or teach the judge more negatives.");
        if (watch.StoppingAlarm is { } alarm)
            return ToControl($"the judge began to mislead {_last} at step {alarm.Step}",
                "Teach the judge for longer, or on pairs of the model's own samples.");
        return recipe.Stages[^1].Kl == 0 || metrics.Any(m => m.Stage == _last && m.Values.ContainsKey("loss")) ? null
            : ToControl($"{_last} found no pair to learn from", $"Lower the labels.margin of {_last}, or teach the judge for longer.");
    }

    private HandoverResult ByWinRate()
    {
        if (PolicyOf(_last) is not { } last)
            return new HandoverResult(_last, $"The result is {Called(_last)}, which was not compared with {_control}.", null);
        var wins = $"wins {Rate(last)} against {_control}";
        // The judge prefers whichever model has more of its taste, and only the last stage was told how far to go.
        if (!IsIndependent && recipe.KlOf(recipe.Stages[^1]) is not null)
            return new HandoverResult(_last, $"The result is {Called(_last)}. It {wins} {Opinion}, which is no evidence either way.",
                NameAJudge);
        if (last.WinRate < 0.5)
            return ToControl($"{_last} did not help: it {wins}, {Opinion}",
                "Teach the judge for longer, or on pairs of the model's own samples.");
        if (!IsIndependent)
            return new HandoverResult(_last, $"The result is {Called(_last)}, which {wins} in the opinion of the judge that it was "
                + "trained against, and that is no evidence of a gain.", NameAJudge);
        var doubt = Headline.TooFew(last) is { } few ? $"{few} to compare it with" : "it cannot be told from";
        return new HandoverResult(_last, last.WinRateCi95[0] > 0.5 ? $"{_last} helped, and its model is the result: it {wins}, {Opinion}."
            : $"The result is {Called(_last)}, but {doubt} its control: it {wins}, {Opinion}.", null);
    }

    private HandoverResult ToControl(string why, string remedy) => new(_control, $"The result is {Called(_control)}; {why}.", remedy);

    private PolicyResult? PolicyOf(string name) => result.Policies.FirstOrDefault(p => p.Name == name);

    private bool IsModel(string name) => name == EvaluationRecipe.Start || recipe.Stages.Any(s => s.Name == name);

    private static string Called(string model) => model == EvaluationRecipe.Start ? EvaluationRecipe.Called(model) : $"the {model} model";

    private static string Rate(PolicyResult policy) =>
        $"{policy.WinRate * 100:0.0} % ({policy.WinRateCi95[0] * 100:0.0}–{policy.WinRateCi95[1] * 100:0.0})";
}
