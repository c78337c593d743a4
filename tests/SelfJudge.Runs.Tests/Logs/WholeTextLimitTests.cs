using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Tests.Logs;

public sealed class WholeTextLimitTests
{
    [Theory, InlineData(40, 5, 6), InlineData(40, 8, int.MaxValue), InlineData(40, 0, int.MaxValue)]
    [InlineData(16, 5, null)]
    public void Whole_texts_end_just_above_the_longest_good_one(int rows, int managed, int? limit) => Assert.Equal(
        limit, WholeTextLimit.Of([.. Enumerable.Range(0, rows).Select(n => (1 + n % 8, n % 8 < managed))]));
}
