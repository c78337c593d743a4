using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Tests.Logs;

public sealed class TimeLeftTests
{
    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(1, 127, null)]
    [InlineData(1, 3, 30.0)]
    [InlineData(31, 3201, null)]
    [InlineData(32, 3200, 1000.0)]
    public void The_first_items_of_many_give_no_estimate(int done, int left, double? seconds) =>
        Assert.Equal(seconds, TimeLeft.Seconds(TimeSpan.FromSeconds(10), done, left));
}
