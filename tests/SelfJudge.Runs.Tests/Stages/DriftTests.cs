using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Stages;

public sealed class DriftTests
{
    private const string Length = "completions/mean_length";

    [Theory]
    [InlineData(DriftWatch.Echoes, 0.035, "share of echoes")]
    [InlineData(DriftWatch.Loops, 0.05, "share of loops")]
    [InlineData(Length, -7.5, "mean length")]
    [InlineData(DriftWatch.Variety, -0.15, "share of distinct samples")]
    public void A_sign_that_runs_away_ends_the_stage_and_goes_back_to_where_it_was_sound(string metric, double perStep, string name)
    {
        // It begins to move after step 6. The mean of two steps is past half of the limit at step 9, and past the limit at 10.
        var watch = Watch(3, Enumerable.Range(1, 10).Select(step => Row(step, metric, perStep * Math.Max(0, step - 6))));
        Assert.Equal((name, 10, 11, 6), (watch.Drift!.Sign.Name, watch.Drift.Step, watch.Steps, watch.SelectedStep));
        Assert.Contains("goes back to the model of step 6", watch.Warning!, StringComparison.Ordinal);
    }

    // Means over 100 answers of SmolLM2-135M: before training, after hard labels had ruined it, and after a bounded update.
    [Theory]
    [InlineData(DriftWatch.Relevance, 2.91, 1.92, true)]
    [InlineData(DriftWatch.Relevance, 2.91, 2.74, false)]
    [InlineData(DriftWatch.Alike, 0.04, 0.75, true)]
    [InlineData(DriftWatch.Alike, 0.04, 0.04, false)]
    public void Answers_that_stop_depending_on_their_prompts_drift(string metric, double first, double later, bool drifts)
    {
        var watch = Watch(4, Enumerable.Range(1, 10).Select(step => Row(step, Length, 0))
            .Select(row => row with { Values = row.Values.Append(new(metric, row.StageStep <= 6 ? first : later)).ToDictionary() }));
        Assert.Equal(drifts ? (metric, 6) : (null, null), (watch.Drift?.Sign.Metric, watch.SelectedStep));
    }

    [Fact]
    public void Samples_that_stay_as_they_were_keep_the_newest_checkpoint_and_select_none()
    {
        var watch = Watch(3, Enumerable.Range(1, 10).Select(step => Row(step, Length, step % 2 * 10)));
        Assert.Equal((null, 40, null, 9), (watch.Warning, watch.Steps, watch.SelectedStep, watch.KeptStep));
    }

    [Fact]
    public void The_second_revision_only_reports()
    {
        var watch = Watch(2, Enumerable.Range(1, 10).Select(step => Row(step, DriftWatch.Echoes, 0.1 * step)));
        Assert.Equal((null, 40, null), (watch.Warning, watch.Steps, watch.KeptStep));
    }

    internal static MetricsRow Row(int step, string metric, double change)
    {
        var values = new Dictionary<string, double>
        {
            [DriftWatch.Echoes] = 0.02,
            [DriftWatch.Loops] = 0.05,
            [Length] = 40,
            [DriftWatch.Variety] = 1,
            ["loss"] = 0.7,
        };
        values[metric] += change;
        return new MetricsRow(step, TestRuns.Stage, step, values);
    }

    private static StageWatch Watch(int revision, IEnumerable<MetricsRow> rows) => new(new Recipe { Revision = revision },
        TestRuns.SelfJudge(steps: 40, checkpointEvery: 3).Stages[0] with { Prompts = 16 }, rows);
}
