using Microsoft.Extensions.Time.Testing;

namespace SelfJudge.Hosting.Tests.Monitoring;

public sealed class ActivationTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Idle_grains_follow_the_busy_ones_in_the_order_of_their_slowest_call()
    {
        // The slow call is no longer among the latest ones.
        Activation[] grains = [After("slow", [9, .. Enumerable.Repeat(1, 20)]), After("busy", []), After("quick", [2])];
        grains[1].Begin("Sample");
        _time.Advance(TimeSpan.FromSeconds(1));

        var listed = GrainList.Of(grains.Select(grain => grain.View()), grains.Length, []).Grains;

        Assert.Equal([("busy", null), ("slow", 9), ("quick", 2)], listed.Select(grain => (grain.Key, grain.Slowest?.Seconds)));
    }

    private Activation After(string key, int[] secondsOfCalls)
    {
        var activation = new Activation("Replica", GrainId.Create("replica", key), new CallMeter("Replica", _time), _time);
        foreach (var seconds in secondsOfCalls)
        {
            var call = activation.Begin("Sample");
            _time.Advance(TimeSpan.FromSeconds(seconds));
            activation.End(call, CallOutcome.Answered);
        }
        return activation;
    }
}
