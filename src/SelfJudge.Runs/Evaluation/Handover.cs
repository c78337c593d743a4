using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Reporting;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Evaluation;

/// <summary>Chooses the model that a run hands over, and says why. It never chooses one known to be worse.</summary>
/// <param name="scores">Null without a yardstick.</param>
/// <param name="line">Null unless the run continues another.</param>
/// <param name="samples">What the samples of that line looked like.</param>
internal sealed class Handover(Recipe recipe, RunResult result, IReadOnlyList<MetricsRow> metrics,
    PairedScores? scores = null, Lineage? line = null, DriftState? samples = null)
{
    private const string NameAJudge = "To learn what helped, name an independent judge with --set evaluation.judge=NAME.";

    // The control of the distance keeps a sound run within a factor of two, and nats vary by a few.
    private const double RunawayFactor = 3, RunawayNats = 10;

    private readonly string _last = recipe.Stages[^1].Name;
    private readonly string _control = recipe.Control!;
    private readonly double? _target = recipe.KlOf(recipe.Stages[^1]);

    private StageWatch Watch =>
        field ??= new(recipe, recipe.Stages[^1], metrics.Where(m => m.Stage == _last), line?.Kl, samples);

    private bool IsIndependent => result.EvaluationJudge?.IsIndependent == true;

    private string Opinion => IsIndependent ? $"judged by {result.EvaluationJudge!.Description}" : "in the opinion of the run's own judge";

    // It may take more than one run to get down to a new target.
    private bool StepsBackOnPurpose => _target is { } target && (line!.Kl is { } earlier
        ? target < earlier.Target || earlier.Distance > KlControl.Most * target
            && Watch.Distance!.Reached < earlier.Distance
        : recipe.Stages[^1].From != recipe.Continues!.Policy);

    /// <summary>Whether later runs must also match an earlier one. Lowering the distance gives that up.</summary>
    public bool IsBehindBest => recipe.Rules.GuardsLine && result.Yardstick is { IsByOwnJudge: false }
        && scores!.IsBehind && !StepsBackOnPurpose;

    /// <summary>Null if a run without a control keeps its last model.</summary>
    public HandoverResult? Decide() => recipe switch
    {
        { CanBeRejected: true } => FindHarmToLine() is { } harm ? Rejection(harm) : null,
        { Control: null } => null,
        { Task: not null } => AfterSelfPlay(result.Task!),
        _ => AmongPolicies(),
    };

    private string? FindHarmToLine()
    {
        if (Watch.Drift is not null)
            return "its samples have drifted";
        // A run that is its line's first to leave the reference begins at 0.
        var start = recipe.Stages[^1].From == recipe.Continues!.Policy && line!.Kl is null ? 0 : line!.Kl?.Distance;
        if (_target is { } target && Watch.Distance!.Reached is { } reached
            && reached > RunawayFactor * Math.Max(target, start ?? reached) + RunawayNats)
            return $"it has drifted to a distance of {reached:0} nats, for a target of {target}";
        if (result.Yardstick is not { } measured || StepsBackOnPurpose)
            return null;
        return Harm.OfContinuing(scores!, measured, recipe.Rules)
            ?? Harm.SinceBest(scores!, line.Earlier.Count(run => !run.IsRejected));
    }

    private HandoverResult Rejection(string harm) => new(recipe.Continues!.Policy,
        $"{result.RunId} is rejected: {harm}. It hands on the model of {line!.LastSound().Name}.", Watch switch
        {
            { Drift: not null, SelectedStep: 0 } => "Try a lower learning rate.",
            { Drift: not null } => $"'runs accept' takes its weights of step {Watch.SelectedStep} anyway.",
            _ when recipe.Batch is null => "'runs accept' takes its weights anyway.",
            _ => "Check this batch's answers. 'runs accept' takes its weights anyway.",
        });

    private HandoverResult AfterSelfPlay(TaskResult task)
    {
        var harm = Watch.Drift is { } drift ? $"its samples drifted ({drift})" : Harm.OfSelfPlay(scores!, task.Models);
        return harm is null ? new(_last, task.Conclusion, null)
            : new(_control, $"The result is {Called(_control)}, because self-play did harm: {harm}.",
                "Fill in more rows, or take a larger model.");
    }

    private HandoverResult AmongPolicies()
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
        if (Watch.Drift is { } drift)
            return ToControl($"the samples of {_last} drifted at step {drift.Step} ({drift})",
                _target is not null ? "Give it a lower --kl."
                    : $"Lower the learning_rate of {_last}, raise its labels.margin, or teach the judge more negatives.");
        if (Watch.StoppingAlarm is { } alarm)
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
        if (!IsIndependent && _target is not null)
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
