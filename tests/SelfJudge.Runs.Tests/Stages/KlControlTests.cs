using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Tests.Stages;

public sealed class KlControlTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1e6)]
    public void The_loss_rests_where_the_log_ratio_is_the_gap_in_spreads_over_beta(double unit)
    {
        var loss = KlControl.Loss with { LabelSmoothing = 1 - new ScoreScale(Beta: 0.5, unit, unit).LabelOf(1.5 * unit) };
        double SlopeAt(double logRatio) => loss.Of(new PairLogProbs(logRatio - 9, -9, -9, -9, 1, 1)).ByChosen;
        Assert.Equal(0, SlopeAt(3), 1e-9);
        Assert.True(SlopeAt(2) < 0 && SlopeAt(4) > 0);
    }

    [Theory]
    [InlineData(10, 4, 1, "4.0 nats per answer, for a target of 5")]
    [InlineData(10, 8, 1, "lower its learning_rate")]
    [InlineData(10, 2, 1, "more steps or a higher learning_rate")]
    [InlineData(10, 2, 0, "nothing more to teach")]
    [InlineData(4, 2, 1, "that of an earlier step")]
    public void A_missed_distance_has_its_reason(int steps, double kl, double spread, string ending) => Assert.EndsWith(ending,
        KlControl.After(new StageRecipe { Steps = 10, Prompts = 8 }, 5, Enumerable.Range(1, steps).Select(step =>
            new MetricsRow(step, "", step, new Dictionary<string, double> { [KlControl.Kl] = kl, [KlControl.Spread] = spread }))).Outcome);
}
