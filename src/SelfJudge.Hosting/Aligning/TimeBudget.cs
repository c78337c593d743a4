using SelfJudge.Answering;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>
/// Sizes a recipe so that its run takes a given time. The recipe's own sizes are upper bounds, except for stages that sample, which get
/// whatever time the others leave.
/// </summary>
/// <param name="heldOutPairs">How many pairs the data holds out.</param>
/// <param name="heldOutPrompts">How many prompts the data holds out.</param>
/// <param name="settings">What the user has set stays as it is.</param>
internal sealed class TimeBudget(RunSpeeds speeds, int heldOutPairs, int heldOutPrompts, RecipeOverrides settings)
{
    /// <summary>The share of the time for a probe's control, which limits the labels of both.</summary>
    public const double ProbeControl = 0.25;

    // Shares of the whole time. The judge gets most, because all else depends on it.
    private const double Supervised = 0.45, Offline = 0.12, Gate = 0.03, Measuring = 0.015, Evaluating = 0.08;

    // Below these, a check or a win rate says nothing.
    private const int FewestGatePairs = 100, FewestPairs = 30, FewestPrompts = 20, FewestSteps = 2;

    // A run may take this share of its time. An advised time leaves room for the next measurement to come out slower.
    private const double Longest = 1.25, Advised = 1.05;

    /// <summary>The training pairs of the data.</summary>
    public int Pairs { get; init; }

    /// <param name="spent">The part of the time that planning has taken.</param>
    /// <exception cref="UserError">Even the smallest run takes longer.</exception>
    public Recipe Fit(Recipe recipe, TimeSpan time, TimeSpan spent = default)
    {
        var seconds = Math.Max(0, (time - spent).TotalSeconds);
        var sized = Sized(recipe, seconds);
        if (Seconds(sized) <= Longest * seconds)
            return sized;
        // Some parts grow with the time, so the duration of the smallest run may itself be refused.
        var smallest = Sized(recipe, 0);
        var enough = Seconds(smallest);
        while (Seconds(Sized(recipe, enough)) > Advised * enough)
            enough *= Advised;
        throw new UserError(string.Join('\n', [
            $"--time: the smallest run takes about {Duration.Text(Seconds(smallest))} here, after planning:", .. Parts(smallest),
            $"give --time {Math.Ceiling(enough / 60 + spent.TotalMinutes)}m, or take {(recipe.HasGraders() ? "a faster grader, " : "")}"
            + "shorter texts, a smaller model or a GPU"]));
    }

    /// <summary>A line for each part of a run, with its size and time.</summary>
    public IEnumerable<string> Parts(Recipe recipe)
    {
        var more = recipe is { Continues: null, Judge.Probe.From: null } ? "" : "more ";
        if (recipe.ProbeReader is not null)
            yield return $"  probe: {PairsOfProbe(recipe):N0} {more}pairs, {Duration.Text(PreparingSeconds(recipe))}";
        foreach (var stage in recipe.Stages.Where(stage => stage.Kl != 0))
        {
            var items = (long)stage.Steps * Math.Max(stage.Prompts, Math.Max(stage.PolicyExamples, stage.JudgePairs));
            yield return $"  {stage.Name}: {stage.Steps:N0} steps on {items:N0} {(stage.Spec.IsRollout ? "prompts" : "pairs")}, "
                + Duration.Text(stage.Steps * speeds.Steps[stage.Name]);
        }
        yield return $"  checks of the judge and evaluation: {Duration.Text(MeasuringSeconds(recipe))}";
    }

    /// <summary>The time that a run of the recipe is expected to take.</summary>
    public double Seconds(Recipe recipe) =>
        recipe.Stages.Sum(s => s.Steps * speeds.Steps[s.Name]) + MeasuringSeconds(recipe) + PreparingSeconds(recipe);

    /// <summary>The part of it that goes into fitting probes.</summary>
    public double PreparingSeconds(Recipe recipe) => speeds.Relevance + PairsOfProbe(recipe) * speeds.ProbedPair;

    public int PairsOfProbe(Recipe recipe) => recipe.ProbeReader is null ? 0 : (int)recipe.Stages
        .Where(s => s.Name == recipe.Control && s.Spec.Data == StepData.Pairs).Select(s => (long)s.Steps * s.Prompts)
        .Append(Pairs).Append(recipe.Judge.Probe.Pairs).Min();

    /// <summary>The part of it that goes into checks of the judge and into the evaluation.</summary>
    public double MeasuringSeconds(Recipe recipe)
    {
        var selecting = recipe.Stages.Where(s => s.Select == ModelSelection.HeldOut).Sum(s => 1 + s.Steps / s.MeasureEvery);
        var measured = (recipe.Stages.Count(recipe.IsMeasured) + selecting) * Math.Min(recipe.JudgedPairs ?? int.MaxValue, heldOutPairs);
        var gated = recipe.Stages.Count(s => s.Spec.IsRollout) * Math.Min(recipe.Judge.GatePairs, heldOutPairs);
        // A preference stage scores its last step's pairs again, with its model and with the reference.
        var scored = recipe.Stages.Where(s => s.Spec.LearnsPreferences).Sum(s => 3 * s.Prompts);
        var prompts = recipe.Evaluation is null ? 0 : Math.Min(recipe.EvaluatedPrompts ?? int.MaxValue, heldOutPrompts);
        return (measured + gated + scored) * speeds.JudgedPair + prompts * PromptSeconds(recipe);
    }

    private Recipe Sized(Recipe recipe, double seconds)
    {
        recipe = WithMeasurements(recipe, seconds);
        recipe = recipe.WithEach(s => IsOpen(recipe, s) ? s with { Steps = Steps(recipe, s, seconds) } : s);
        if (recipe.ProbeReader is not null)
            recipe = WithProbe(recipe, seconds);
        var sampling = recipe.Stages.Where(s => s.Spec.IsRollout && IsOpen(recipe, s)).ToList();
        var left = Math.Max(0, seconds - Seconds(recipe)) / Math.Max(1, sampling.Count);
        StageRecipe Longer(StageRecipe stage) => stage with { Steps = stage.Steps + Count(left, speeds.Steps[stage.Name]) };
        return recipe.WithEach(stage => sampling.Contains(stage) ? Longer(stage) : stage);
    }

    private Recipe WithMeasurements(Recipe recipe, double seconds)
    {
        var judge = recipe.Judge;
        if (!settings.Has("judge.gate_pairs"))
            judge = judge with { GatePairs = Size(Gate, speeds.JudgedPair, FewestGatePairs, judge.GatePairs) };
        if (!settings.Has("judge.held_out_pairs"))
            judge = judge with { HeldOutPairs = Size(Measuring, speeds.JudgedPair, FewestPairs, recipe.JudgedPairs) };
        var evaluation = recipe.Evaluation;
        if (evaluation is not null && !settings.Has("evaluation.prompts"))
            evaluation = evaluation with { Prompts = Size(Evaluating, PromptSeconds(recipe), FewestPrompts, recipe.EvaluatedPrompts) };
        return recipe with { Judge = judge, Evaluation = evaluation };

        int Size(double share, double each, int fewest, int? most) =>
            Math.Min(most ?? int.MaxValue, Math.Max(fewest, Count(share * seconds, each)));
    }

    // The control may stop only once it has seen all pairs of the probe.
    private Recipe WithProbe(Recipe recipe, double seconds)
    {
        var probe = recipe.Judge.Probe;
        if (!settings.Has("judge.probe.pairs") && recipe.Control is null)
            probe = probe with { Pairs = Math.Min(probe.Pairs, Count(Supervised * seconds, speeds.ProbedPair)) };
        StageRecipe Stopped(StageRecipe stage) =>
            stage.Name != recipe.Control || stage.Select != ModelSelection.HeldOut
                || settings.Touches(recipe, stage.Name, "measure_every") ? stage
                : stage with { MeasureEvery = Math.Clamp((Pairs + stage.Prompts - 1) / Math.Max(1, stage.Prompts), 1, stage.Steps) };
        return recipe with { Judge = recipe.Judge with { Probe = probe }, Stages = [.. recipe.Stages.Select(Stopped)] };
    }

    // Every evaluated model answers, and so does the one that the run starts from. All but the baseline are then judged against it.
    private double PromptSeconds(Recipe recipe) =>
        speeds.UntrainedAnswer + recipe.Stages.Count(s => s.IsEvaluated) * (speeds.Answer + speeds.JudgedPair);

    private int Steps(Recipe recipe, StageRecipe stage, double seconds)
    {
        if (stage.Spec.IsRollout)
            return FewestSteps;
        var alike = recipe.Stages.Count(s => s.Spec.Data == stage.Spec.Data);
        var share = (stage.Spec.Data == StepData.Examples ? Supervised : recipe.ProbeReader is null ? Offline : ProbeControl) / alike;
        return Math.Min(stage.Steps, Math.Max(FewestSteps, Count(share * seconds, speeds.Steps[stage.Name])));
    }

    private bool IsOpen(Recipe recipe, StageRecipe stage) => stage.Kl != 0 && !settings.SetsLength(recipe, stage);

    private static int Count(double seconds, double each) => (int)Math.Min(Math.Round(seconds / each), int.MaxValue / 2);
}
