using Microsoft.Extensions.Time.Testing;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Hosting.Tests.Monitoring;

public sealed class ClusterViewTests
{
    private static readonly SiloSecond Sampling = new(1, 0.9, 0, 0, 1, 100), Judging = new(1, 0.1, 0.8, 0, 1, 300);
    private static readonly SiloSecond Training = new(1, 0, 0, 1, 1, 0), Idle = new(1, 0, 0, 0, 0, 0);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_count_is_forgotten_after_a_minute_and_a_rate_covers_only_the_time_since_the_start()
    {
        var counts = new LastMinute(2, _time);
        counts.Add(1, 30);
        _time.Advance(TimeSpan.FromSeconds(10));
        counts.Add(1, 20);
        Assert.Equal((0, 5), (counts.Rate(0), counts.Rate(1)));
        Assert.Equal([30, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20], counts.Series(1)[^11..]);
        _time.Advance(TimeSpan.FromSeconds(50));
        Assert.Equal(20, counts.Sum(1));
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(0, counts.Sum(1));
    }

    [Fact]
    public void The_latency_of_several_silos_is_that_of_all_their_calls()
    {
        CallMeter quick = new("kind", _time), slow = new("kind", _time);
        for (var i = 0; i < 94; i++)
            quick.Record(TimeSpan.Zero, hasFailed: false);
        for (var i = 0; i < 6; i++)
            slow.Record(TimeSpan.FromSeconds(1), hasFailed: i == 0);
        var all = Assert.Single(CallReport.Merge([quick.Report(), slow.Report()]));
        Assert.Equal((100, 1), (all.Calls.Sum(), all.Failures));
        Assert.Equal(0.001, quick.Report().P95Seconds);
        Assert.InRange(all.P95Seconds!.Value, 1, Math.Sqrt(2));
        Assert.Null(new CallMeter("kind", _time).Report().P95Seconds);
    }

    [Fact]
    public void Work_that_goes_on_over_seconds_is_one_stretch() => Assert.Equal(
        [(WorkKind.Judging, -4, 1.5), (WorkKind.Sampling, -2.5, 0.5), (WorkKind.Training, -1, 1)],
        DeviceStretch.Of([new(1, 0, 1, 0, 0, 0), new(1, 0.5, 0.5, 0, 0, 0), Idle, Training]).Select(s => (s.Work, s.From, s.Length)));

    [Fact]
    public void The_bottleneck_is_what_took_most_of_the_minute_and_still_goes_on()
    {
        var waiting = new PromptCell("job/0", "job", 0, "host", 4, PromptPhase.Judging, "", 0);
        var view = View([.. Enumerable.Repeat(Training, 40), .. Enumerable.Repeat(Judging, 10)], waiting,
            waiting with { Key = "job/1", Index = 1, Phase = PromptPhase.Sampling });
        Assert.Equal("Judging is the bottleneck: 1 of 2 prompts waits for a verdict.", view.Conclusion);
        Assert.Equal([2, 0], view.Prompts.Select(prompt => prompt.Round));
        Assert.Equal((0.8, 300), (view.DeviceTime.Training, view.Silos[0].TokensPerSecond));
        Assert.Equal("Sampling is the bottleneck: it takes 90 % of the devices' time.", View([Sampling]).Conclusion);
        Assert.Equal("The cluster is idle: no device has work.", View([Sampling, .. Enumerable.Repeat(Idle, 5)]).Conclusion);
    }

    [Theory]
    [InlineData(Abstractions.RunState.Running, "Sampling")]
    [InlineData(Abstractions.RunState.Cancelled, "Training")]
    public void The_bottleneck_does_not_follow_the_phases_of_a_running_step(Abstractions.RunState state, string work)
    {
        var silos = View([.. Enumerable.Repeat(Sampling, 20), .. Enumerable.Repeat(Training, 8)]).Silos;
        var report = new ActivityReport(silos[0].Report!, [], [], [new JobRates("run", 0, 0, 0, 0, Steps: 0.03)], []);
        var run = new JobSummary("run", JobKind.Run, "run", state, "", 2, 24, null, null);

        Assert.Equal(work, $"{ClusterView.Of(_time.GetUtcNow(), silos, [report], [run]).Bottleneck}");
    }

    [Fact]
    public void A_job_is_not_given_the_bottleneck_of_another_and_mostly_idle_devices_have_none()
    {
        var view = View([Training], new PromptCell("job/0", "job", 0, "host", 4, PromptPhase.Sampling, "", 0)) with
        {
            Jobs = [Job("job", null), Job("trained", null), Job("taught", "waiting for labels at the page /runs/taught/label")],
        };

        Assert.Equal((Bottleneck.Training, Bottleneck.Sampling), (view.Bottleneck, view.About("job").Work));
        Assert.Equal((Bottleneck.None, "This job stands still: it is waiting for labels."), view.About("taught"));
        Assert.Equal(Bottleneck.None, View([Idle, Idle, Idle, Judging]).Bottleneck);

        static JobSummary Job(string id, string? said) => new(id, JobKind.Run, id, Abstractions.RunState.Running, "", 0, 1, null, said);
    }

    private ClusterView View(SiloSecond[] seconds, params PromptCell[] prompts)
    {
        var silo = new SiloReport(_time.GetUtcNow(), 2, 0, null, new DeviceReport("cpu", 0, false, 0, 0, 0, []), seconds, [], []);
        return ClusterView.Of(_time.GetUtcNow(), [new SiloView("host", "", true, SiloState.Healthy, silo)],
            [new ActivityReport(silo, prompts, new() { ["job/0"] = 2, ["job/1"] = 3 }, [], [])], []);
    }
}
