using MathNet.Numerics.Statistics;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// Brings a stage to rest at a given distance from its reference. The distilled loss rests where the policy is reference × exp(score / β),
/// with scores in units of their spread. This steers β by the measured distance. It reads only logged figures, so a resumed stage does
/// the same.
/// </summary>
/// <param name="isDamped">Whether it slows down near the target.</param>
internal sealed class KlControl(StageRecipe stage, double target, bool isDamped = false)
{
    public const string Kl = "policy/kl", Score = "rewards/score", Spread = "rewards/spread", Beta = "objective/beta";

    /// <summary>The band around the target in which a stage is to end.</summary>
    public const double Least = 0.6, Most = 1.4;

    // Gains on the relative error of the distance, and the bound of their sum, all for the logarithm of 1 / β.
    private const double Proportional = 1.2, Integral = 0.15, MostCorrection = 3;

    // A change of β shows several steps later. At the full learning rate the model has passed its target by then.
    private const double RestingPace = 0.25, RestingProportional = 2, DampedIntegral = 0.06;

    // Between these relative errors the pace falls from 1 to the resting pace.
    private const double Far = 0.7, Near = 0.3;

    // After so many steps it is β that keeps a stage from its target, and no longer the learning rate.
    private const int StepsOfApproach = 12;

    // The distance is a mean over steps with about so many samples.
    private const int SamplesOfMean = 96;

    // Learning rates are chosen for this distance. At the same rate, the optimizer's noise alone would exceed a much smaller one.
    private const double TunedKl = 5;

    private readonly int _window = Math.Max(2, SamplesOfMean / (stage.Prompts * stage.Samples));
    private readonly List<double> _distances = [], _spreads = [];
    private double _integral;
    private double? _smoothed;
    private bool _hasSetOut, _hasArrived;

    /// <summary>The loss. Its own β is only a unit, because each pair's label carries its target.</summary>
    public static PreferenceLoss Loss { get; } = new(PreferenceLossKind.Distilled);

    public bool Trains => target > 0;

    public double RateFactor => Math.Min(1, Math.Sqrt(target / TunedKl));

    /// <summary>The distance over the last steps; null before the first.</summary>
    public double? Reached => _distances.Count == 0 ? null : _distances.TakeLast(Math.Max(_window, _distances.Count / 6)).Average();

    public bool IsWithinBand => !Trains || Reached / target is >= Least and <= Most;

    /// <summary>Where the stage ended, and why if that is outside the band.</summary>
    public string Outcome => !Trains ? $"{stage.Name} trained nothing, as its kl is 0"
        : $"{stage.Name} ended at a KL of {Reached ?? 0:0.0} nats per answer, for a target of {target}"
            + (IsWithinBand ? "" : $": {Reason}");

    private string Reason => _distances.Count < stage.Steps ? "its model is that of an earlier step"
        : Reached < 0 ? "a value below 0 is noise, or comes from a high temperature, so it calls for no higher rate"
        : Reached > target || _distances.Chunk(_window).Any(some => some.Average() > target)
            ? "its steps were too large to settle, so lower its learning_rate"
        : _spreads.TakeLast(_window).Contains(0) ? "its samples now get equal scores, so the judge has nothing more to teach"
        : "it moved too slowly, so give it more steps or a higher learning_rate";

    /// <summary>What a run that continues this one starts with; null if nothing was trained.</summary>
    public KlState? State => Trains && Reached is { } reached
        ? new(target, _integral, reached, MeanOfPositive(_spreads.TakeLast(_window))) : null;

    /// <summary>Goes on from where an earlier run's control ended.</summary>
    public void Continue(KlState earlier)
    {
        _integral = earlier.Integral;
        _smoothed = earlier.Distance;
        _spreads.Add(earlier.Spread);
        _hasArrived = Math.Abs(ErrorOf(earlier.Distance)) < Near;
    }

    public static KlControl After(StageRecipe stage, double target, IEnumerable<MetricsRow> steps)
    {
        var control = new KlControl(stage, target);
        foreach (var step in steps)
            control.Add(step);
        return control;
    }

    public void Add(MetricsRow step)
    {
        if (!step.Values.TryGetValue(Kl, out var distance))
            return;
        _distances.Add(distance);
        _spreads.Add(step.Values.GetValueOrDefault(Spread));
        _smoothed = Smoothed(distance);
        _hasArrived |= Math.Abs(ErrorOf(_smoothed.Value)) < Near;
        // On the way there, the learning rate limits the distance. An integral of that error would only overshoot later.
        _hasSetOut |= 2 * step.StageStep > stage.Steps
            || (isDamped ? _hasArrived || step.StageStep > StepsOfApproach : Reached > Least * target);
        var gain = isDamped ? DampedIntegral : Integral;
        if (_hasSetOut && Trains)
            _integral = Math.Clamp(_integral + gain * ErrorOf(distance), -MostCorrection, MostCorrection / 2);
    }

    /// <summary>The scale of the step that has these samples.</summary>
    public ScoreScale ScaleOf(IReadOnlyList<TripletBatch> batches)
    {
        var spread = MeanOfPositive(batches.Select(batch => batch.Scored!.Select(sample => sample.Score).StandardDeviation()));
        var latest = batches.Average(batch => batch.Figures[Kl]);
        var distance = isDamped ? Smoothed(latest) : _distances.Append(latest).TakeLast(_window).Average();
        var gain = isDamped && _hasArrived ? RestingProportional : Proportional;
        // For normally distributed scores, the distance at rest is 1 / 2β².
        var beta = Trains ? Math.Exp(-_integral - gain * ErrorOf(distance)) / Math.Sqrt(2 * target) : double.PositiveInfinity;
        return new ScoreScale(beta, MeanOfPositive(_spreads.Append(spread).TakeLast(_window)), spread)
        {
            Pace = !isDamped ? null : _hasArrived ? RestingPace
                : double.Lerp(RestingPace, 1, Math.Clamp((Math.Abs(ErrorOf(distance)) - Near) / (Far - Near), 0, 1)),
        };
    }

    // An exponential mean with the noise of a mean over the window. It answers sooner.
    private double Smoothed(double latest) => double.Lerp(_smoothed ?? latest, latest, 2.0 / (_window + 1));

    private static double MeanOfPositive(IEnumerable<double> spreads) => spreads.Where(s => s > 1e-12).DefaultIfEmpty().Average();

    private double ErrorOf(double distance) => Math.Clamp(1 - distance / target, -2, 1);
}

/// <summary>Turns the gap between two scores into the label by which the distilled loss aims at gap / β.</summary>
/// <param name="Unit">The spread of scores within a prompt, over the last steps.</param>
/// <param name="Spread">That of this step alone.</param>
internal sealed record ScoreScale(double Beta, double Unit, double Spread)
{
    // In spreads. The first keeps one broken answer from deciding a step.
    private const double WidestGap = 4, UsualGap = 1.5;

    /// <summary>The largest share of the peak learning rate that the step may use; null if there is no bound.</summary>
    public double? Pace { get; init; }

    /// <param name="gap">Null if only the winner is known.</param>
    public double LabelOf(double? gap) =>
        1 / (1 + Math.Exp(-KlControl.Loss.Beta / Beta * Math.Clamp(gap / Math.Max(Unit, 1e-12) ?? UsualGap, 0, WidestGap)));
}
