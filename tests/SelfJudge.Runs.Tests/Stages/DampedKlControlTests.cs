using SelfJudge.Abstractions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Stages;

/// <summary>
/// The policy is a normal distribution of scores. Shifted by m, it has the distance m² / 2. It moves towards its rest
/// at bias / β with momentum, and the control knows nothing of the bias.
/// </summary>
public sealed class DampedKlControlTests
{
    private const double Target = 5;

    private static readonly StageRecipe Stage = new() { Steps = 120, Prompts = 8, Samples = 4 };

    private double _shift, _speed;

    private double Distance => _shift * _shift / 2;

    [Theory]
    [InlineData(0.5)]
    [InlineData(1)]
    [InlineData(1.5)]
    public void It_comes_to_rest_at_the_target_and_overshoots_less(double bias)
    {
        var undamped = new DampedKlControlTests().Train(new KlControl(Stage, Target), bias);
        var damped = Train(Damped(), bias);
        Assert.Equal(Target, damped[^1], 0.1);
        Assert.InRange(damped.Max(), 0, Math.Min(undamped.Max() - 0.1, 1.3 * Target));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_next_run_stays_at_rest_only_with_the_earlier_state(bool isCarriedOver)
    {
        var earlier = Damped();
        Train(earlier, bias: 0.5);
        var next = Damped();
        if (isCarriedOver)
            next.Continue(earlier.State!);
        Assert.Equal(isCarriedOver, Train(next, bias: 0.5).TrueForAll(kl => Math.Abs(kl - Target) < 0.1));
    }

    [Theory]
    [InlineData(5, 0.25)]
    [InlineData(10, 0.625)]
    [InlineData(20, 1)]
    public void The_next_run_sets_out_faster_for_a_farther_target(double target, double pace)
    {
        var next = Damped(target);
        next.Continue(new KlState(Target, Integral: 0, Distance: Target, Spread: 1));
        Assert.Equal(pace, ScaleAt(next, Target).Pace!.Value, 1e-9);
    }

    private static KlControl Damped(double target = Target) => new(Stage, target, isDamped: true);

    private static ScoreScale ScaleAt(KlControl control, double distance)
    {
        var sample = new ScoredCompletion([], TestRuns.Triplet(0, 0).Chosen, Grade: 0, Score: 0);
        return control.ScaleOf([TestRuns.Batch("run", 1, 0) with
        {
            Scored = [sample, sample with { Score = 1 }],
            Figures = new Dictionary<string, double> { [KlControl.Kl] = distance },
        }]);
    }

    private List<double> Train(KlControl control, double bias)
    {
        List<double> distances = [];
        for (var step = 1; step <= Stage.Steps; step++)
        {
            var scale = ScaleAt(control, Distance);
            control.Add(new MetricsRow(step, "", step, new Dictionary<string, double> { [KlControl.Kl] = Distance }));
            // As with Adam, a step's length is bounded.
            _speed = double.Lerp(_speed, Math.Tanh(bias / scale.Beta - _shift), 0.5);
            _shift += 0.4 * (scale.Pace ?? 1) * _speed;
            distances.Add(Distance);
        }
        return distances;
    }
}
