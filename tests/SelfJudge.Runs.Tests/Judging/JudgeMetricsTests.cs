using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Runs.Tests.Judging;

public sealed class JudgeMetricsTests
{
    [Fact]
    public void The_length_baseline_counts_characters_and_ties_as_half()
    {
        PreferenceExample[] pairs = [new([], "long", "s"), new([], "longer", "long"), new([], "ab", "cd"), new([], "😀😀", "abc")];
        var context = JudgeMetrics.Context(pairs);
        Assert.Equal((4, 2.5 / 4), (context[JudgeMetrics.Pairs], context[JudgeMetrics.LengthBaseline]));
    }
}
