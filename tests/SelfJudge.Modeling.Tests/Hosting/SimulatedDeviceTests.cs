using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;
using SelfJudge.World;

namespace SelfJudge.Modeling.Tests.Hosting;

[Collection(nameof(Alone))] // progress is counted for the whole process
public sealed class SimulatedDeviceTests
{
    private const double Speed = 400;

    [Fact]
    public async Task A_small_question_does_not_wait_for_another_callers_batch()
    {
        using var host = new ModelHost(new ModelHostOptions
        {
            Workers = 1,
            MaxActiveSequences = 64,
            SimulatedSpeed = Speed,
            BatchWindow = TimeSpan.Zero,
        }, new TimeOfWaits());
        await host.LoadAsync("model", new ModelSource(null,
            new InitialModel(WorldDecoder.Config() with { EosTokenIds = [] }, 3, WorldTokenizer.Create()), null, "world"), default);
        var question = new SamplePrompt([5, 6, 7], [1], new SamplingOptions { MaxNewTokens = 40 }) { Caller = "small" };
        var alone = (await host.SampleAsync("model", question, null, default))[0];
        // Asked on the device's thread, which then makes one slice before each look.
        List<Task<SampledSequence[]>> asked = [];
        var looks = await host.RunExclusive("other", () =>
        {
            asked.AddRange(Enumerable.Repeat(question with { Caller = "batch" }, 128).Append(question)
                .Select(prompt => host.SampleAsync("model", prompt, null, default)));
            return Enumerable.Range(0, 30).Select(_ => host.Copy("other", () => asked.Count(a => a.IsCompleted))).ToList();
        });
        Assert.Equal(1, (await Task.WhenAll(looks)).First(done => done > 0));
        Assert.All(await Task.WhenAll(asked), samples => Assert.Equal(alone.LogProbs, samples[0].LogProbs));
    }

    [Fact]
    public async Task It_samples_what_the_real_one_does_in_the_time_that_it_would_take()
    {
        using var real = new ModelHost(new ModelHostOptions());
        using var simulated = new ModelHost(new ModelHostOptions { SimulatedSpeed = Speed, BatchWindow = TimeSpan.Zero },
            new TimeOfWaits());
        Assert.Equal(await Sample(real), await Sample(simulated));
        await simulated.RunExclusive("model", () => 0); // a sample can end before its slice is counted
        var totals = simulated.Status.Totals;
        Assert.True(totals.SampledTokens > 0);
        Assert.Equal(totals.SampledTokens / Speed, totals.SamplingSeconds, 1e-3);
    }

    [Fact]
    public async Task It_trains_in_the_time_that_it_would_take_and_updates_at_once()
    {
        using var host = new ModelHost(new ModelHostOptions { SimulatedTrainingSpeed = Speed }, new TimeOfWaits { IsSlowToRead = true });
        await Load(host);
        await using var training = await host.OpenTrainingAsync(
            new TrainingSpec("policy", "model", "model", new LoraConfig(2, 4, ["q_proj"]), 1, new OptimizerOptions()), default);
        var step = new PreferenceObjective([new PreferencePair([5, 6], [7], [8, 9, 10])], new PreferenceLoss());
        await training.StepAsync(step, 0.01);
        Assert.Equal(8 / Speed, host.Status.Totals.TrainingSeconds, 1e-3);
        var gradient = await training.GradientAsync(step);
        await training.StepAsync(step with { Gathered = gradient }, 0.01);
        Assert.Equal(16 / Speed, host.Status.Totals.TrainingSeconds, 1e-3);
    }

    [Fact]
    public async Task A_long_wait_is_no_hang()
    {
        var (time, pulse, hangs) = (new TimeOfWaits(), new DevicePulse(), new List<bool>());
        using var host = new ModelHost(new ModelHostOptions { SimulatedTrainingSpeed = 1 }, time);
        time.EachSecond = () =>
        {
            pulse.Look(host.Status);
            hangs.Add(pulse.Hangs);
        };

        await host.Train("model", [1], () => 0); // after a quick step, a device may be silent only briefly
        await host.Train("model", [60], () => 0);

        Assert.Equal(Enumerable.Repeat(false, 61), hangs);
    }

    private static Task Load(ModelHost host) => host.LoadAsync("model",
        new ModelSource(null, new InitialModel(WorldDecoder.Config(), 3, WorldTokenizer.Create()), null, "world"), default);

    private static async Task<IEnumerable<int[]>> Sample(ModelHost host)
    {
        await Load(host);
        var prompt = new SamplePrompt([5, 6, 7], [1, 2], new SamplingOptions { MaxNewTokens = 20 });
        return (await host.SampleAsync("model", prompt, null, default)).Select(s => s.Ids);
    }

    // Passes by what is waited for alone, and at once.
    private sealed class TimeOfWaits : TimeProvider
    {
        private long _ticks;

        /// <summary>Delays the host's counting, so that a caller sees it if its result comes first.</summary>
        public bool IsSlowToRead { get; init; }

        public Action? EachSecond { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Volatile.Read(ref _ticks);

        public override DateTimeOffset GetUtcNow()
        {
            if (IsSlowToRead)
                Thread.Sleep(50);
            return DateTimeOffset.UnixEpoch.AddTicks(GetTimestamp());
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            for (var second = 1; second <= dueTime.TotalSeconds; second++)
                EachSecond?.Invoke();
            if (dueTime != Timeout.InfiniteTimeSpan)
                Interlocked.Add(ref _ticks, dueTime.Ticks);
            return System.CreateTimer(callback, state, dueTime == Timeout.InfiniteTimeSpan ? dueTime : TimeSpan.Zero, period);
        }
    }
}
