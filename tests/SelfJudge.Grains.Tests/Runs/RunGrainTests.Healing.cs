using System.Collections.Concurrent;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_goes_on_by_itself_where_a_silo_that_had_a_part_in_it_is_gone_and_others_may_take_its_place(bool goesOn)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = goesOn });
        var recipe = TestRuns.SelfJudge();
        await Complete(cluster, "whole", recipe);
        var isGone = false;
        cluster.Host.OnStep = version =>
        {
            (var was, isGone) = (isGone, isGone || version == 2);
            return isGone && !was ? throw new SiloUnavailableException("gone") : Task.CompletedTask;
        };
        var status = await Complete(cluster, "run", recipe);
        if (!goesOn)
        {
            Assert.Equal((RunState.Failed, "gone", 2), (status.State, status.Message, status.Step));
            return;
        }
        Assert.Equal(RunState.Completed, status.State);
        Assert.Equal(cluster.Host.WeightsOf("whole/Self-Judge"), cluster.Host.WeightsOf("run/Self-Judge"));
        var interruption = Assert.Single(RunResult.FromJson((await Run(cluster, "run").GetResult())!).Interruptions);
        Assert.Equal(("a silo that had a part in the run ended", "Self-Judge", 2),
            (interruption.Cause, interruption.Stage, interruption.Step));
        Assert.Empty(await cluster.Grains.GetGrain<IRunningRunsGrain>(0).List());
    }

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_goes_on_after_a_call_is_cancelled_that_its_user_did_not_cancel(bool isInEvaluation)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()],
            runs: new RunGrainOptions { GoesOnByItself = true });
        var calls = 0;
        Task CancelOnce(bool isDue) =>
            isDue && Interlocked.Increment(ref calls) == 1 ? throw new TaskCanceledException() : Task.CompletedTask;
        if (isInEvaluation)
            cluster.Host.OnSample = call =>
                CancelOnce(call.Cohort?.Key.Contains("//evaluation/", StringComparison.Ordinal) == true);
        else
            cluster.Host.OnStep = version => CancelOnce(version == 2);
        var recipe = TestRuns.SelfJudge() with { Evaluation = new EvaluationRecipe { Baseline = TestRuns.Stage } };

        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        Assert.Single(RunResult.FromJson((await Run(cluster, "run").GetResult())!).Interruptions);
    }

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_evaluation_goes_on_by_itself_where_a_model_host_is_gone_or_back_without_its_models(bool isBack)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true },
            watch: new TestSilos());
        var isGone = false;
        cluster.Host.OnSample = call =>
        {
            if (isGone || call.Cohort?.Key.Contains("//evaluation/", StringComparison.Ordinal) != true)
                return Task.CompletedTask;
            isGone = true;
            throw isBack ? new UnknownModelException("host", "run/Self-Judge") : new SiloUnavailableException("gone");
        };
        var recipe = TestRuns.SelfJudge() with { Evaluation = new EvaluationRecipe { Baseline = TestRuns.Stage } };
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        Assert.True(isGone);
        var interruption = Assert.Single(RunResult.FromJson((await Run(cluster, "run").GetResult())!).Interruptions);
        // A host that is back does not say that it was gone; the cluster does.
        Assert.Equal(($"{TestSilos.Silo} ended", "evaluation"), (interruption.Cause, interruption.Stage));
    }

    /// <summary>As while a cluster's silos are replaced one after another; what interrupts it without them is its own fault.</summary>
    [SlowTheory, Trait("Tier", "Release")]
    [InlineData(TestSilos.Silo, RunState.Completed)]
    [InlineData(null, RunState.Failed)]
    public async Task An_evaluation_that_is_interrupted_for_minutes_goes_on_as_long_as_silos_leave(string? leaving, RunState end)
    {
        var time = new LeapingTime();
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true },
            watch: new TestSilos { Leaving = leaving }, time: time);
        var executions = 0;
        cluster.Calls.IsLost = (method, _) =>
        {
            if (method != nameof(ITrainerGrain.IsOn))
                return false;
            executions++; // each asks it once
            time.Leap(TimeSpan.FromSeconds(30));
            return false;
        };
        cluster.Host.OnSample = call => executions <= 5 && call.Cohort?.Key.Contains("//evaluation/", StringComparison.Ordinal) == true
            ? throw new SiloUnavailableException("gone") : Task.CompletedTask;
        var recipe = TestRuns.SelfJudge() with { Evaluation = new EvaluationRecipe { Baseline = TestRuns.Stage } };
        Assert.Equal(end, (await Complete(cluster, "run", recipe)).State);
    }

    [SlowTheory]
    [InlineData(typeof(SiloUnavailableException))]
    [InlineData(typeof(InvalidDataException))] // a failure of that activation alone is not the run's
    public async Task A_run_whose_state_another_activation_has_written_goes_on_where_it_is_asked_for_next(Type failure)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true },
            watch: new TestSilos());
        var recipe = TestRuns.SelfJudge();
        await Complete(cluster, "whole", recipe);
        var isGone = false;
        cluster.Host.OnStep = async version =>
        {
            if (isGone || version != 2)
                return;
            isGone = true;
            var (storage, run, theirs) = (cluster.Storage, Run(cluster, "run").GetGrainId(), new GrainState<RunGrainState>());
            await storage.ReadStateAsync("run", run, theirs);
            theirs.State!.Owner = "another";
            await storage.WriteStateAsync("run", run, theirs);
            throw (Exception)Activator.CreateInstance(failure, "gone")!;
        };
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        Assert.True(isGone);
        Assert.Equal(cluster.Host.WeightsOf("whole/Self-Judge"), cluster.Host.WeightsOf("run/Self-Judge"));
    }

    [SlowFact]
    public async Task A_run_whose_trainer_may_write_no_more_opens_its_stage_again()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true });
        var recipe = TestRuns.SelfJudge();
        await Complete(cluster, "whole", recipe);
        var isTaken = false;
        cluster.Host.OnStep = version =>
        {
            // As by the trainer of a silo that was frozen, and has this run no longer.
            if (!isTaken && version == 2)
                new CheckpointStore(new RunFolder(_folder.In("run")).Checkpoints, 1).TakeOver();
            isTaken |= version == 2;
            return Task.CompletedTask;
        };
        var status = await Complete(cluster, "run", recipe);
        Assert.True(status.State == RunState.Completed, status.Message);
        Assert.True(isTaken);
        Assert.Equal(cluster.Host.WeightsOf("whole/Self-Judge"), cluster.Host.WeightsOf("run/Self-Judge"));
    }

    [Fact]
    public async Task A_run_that_is_cancelled_while_no_silo_answers_for_its_trainer_is_cancelled()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true });
        var gate = new Gate();
        cluster.Host.OnStep = version => version == 1 ? gate.Pass() : Task.CompletedTask;
        await Run(cluster, "run").Start(TestRuns.Request(TestRuns.SelfJudge(), _folder.In("run")));
        await gate.Reached;
        cluster.Calls.IsLost = (method, _) => method == nameof(ITrainerGrain.Release);
        await Run(cluster, "run").Cancel();
        gate.Open();
        Assert.Equal(RunState.Cancelled, (await End(cluster, "run")).State);
    }

    [Fact]
    public async Task A_run_whose_silo_could_not_take_it_over_is_taken_over_by_whoever_asks_next()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true });
        var (run, folder) = (Run(cluster, "run").GetGrainId(), new RunFolder(_folder.In("run")));
        await cluster.Storage.WriteStateAsync("run", run, new GrainState<RunGrainState>(new RunGrainState
        {
            State = RunState.Running,
            Request = TestRuns.Request(TestRuns.SelfJudge(), folder.Path),
        }));
        Assert.Equal($"waiting for a silo that sees {folder.Path}", (await Run(cluster, "run").GetStatus()).Message);
        RunMarker.Claim(folder, RunMarker.Run);
        cluster.Calls.IsLost = (method, _) => method == nameof(IRunningRunsGrain.Add);
        await Assert.ThrowsAnyAsync<TimeoutException>(() => Run(cluster, "run").GetStatus());
        cluster.Calls.IsLost = (_, _) => false;
        Assert.Equal(RunState.Completed, (await End(cluster, "run")).State);
    }

    [SlowTheory]
    [InlineData(RunState.Running, RunState.Failed)]
    [InlineData(RunState.Cancelling, RunState.Cancelled)]
    public async Task A_run_that_nobody_takes_over_from_a_dead_silo_has_stopped_and_can_be_resumed(RunState written, RunState shown)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()]);
        await cluster.Storage.WriteStateAsync("run", Run(cluster, "run").GetGrainId(), new GrainState<RunGrainState>(new RunGrainState
        {
            State = written,
            Request = TestRuns.Request(TestRuns.SelfJudge(), _folder.In("run")),
        }));
        var status = await Run(cluster, "run").GetStatus();
        Assert.Equal((shown, true), (status.State, status.CanResume));
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", TestRuns.SelfJudge())).State);
    }

    [Fact]
    public async Task A_run_that_is_being_cancelled_when_its_silo_dies_stays_so_whatever_dies_next()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true });
        var (run, folder) = (Run(cluster, "run").GetGrainId(), new RunFolder(_folder.In("run")));
        RunMarker.Claim(folder, RunMarker.Run);
        await cluster.Storage.WriteStateAsync("run", run, new GrainState<RunGrainState>(new RunGrainState
        {
            State = RunState.Cancelling,
            Request = TestRuns.Request(TestRuns.SelfJudge(), folder.Path),
        }));
        var atRelease = new TaskCompletionSource<RunState>();
        cluster.Calls.IsLost = (method, _) =>
        {
            if (method != nameof(ITrainerGrain.Release))
                return false;
            var written = new GrainState<RunGrainState>();
            cluster.Storage.ReadStateAsync("run", run, written).ContinueWith(_ => atRelease.TrySetResult(written.State!.State));
            return false;
        };
        Assert.Equal(RunState.Cancelled, (await End(cluster, "run")).State);
        Assert.Equal(RunState.Cancelling, await atRelease.Task);
    }

    [SlowFact]
    public async Task A_run_goes_on_where_the_cluster_falters_before_its_first_stage_is_open()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true });
        var isLost = false;
        cluster.Calls.IsLost = (method, _) => method == nameof(ITrainerGrain.IsOn) && !isLost && (isLost = true)
            ? throw new SiloUnavailableException("gone") : false;
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", TestRuns.SelfJudge())).State);
        Assert.True(isLost);
    }

    // Else the silo that has the run next would find it on its way to being cancelled.
    [Fact]
    public void An_execution_whose_silo_ends_is_not_one_that_a_person_wants_to_end()
    {
        var recipe = TestRuns.SelfJudge();
        var execution = new RunExecution("run", TestRuns.Request(recipe, _folder.In("run")), recipe, null!, null!, TimeProvider.System,
            _ => { }, null, null, null);
        execution.Abandon();
        Assert.Equal((true, false), (execution.IsAbandoned, execution.IsCancelRequested));
    }

    [SlowFact]
    public async Task A_step_does_not_wait_for_prompts_that_went_with_their_silo()
    {
        var silos = new TestSilos();
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: new RunGrainOptions { GoesOnByItself = true },
            watch: silos);
        var recipe = TestRuns.SelfJudge();
        await Complete(cluster, "whole", recipe);
        // A prompt that will never be heard of again, in the third step.
        var gone = new TaskCompletionSource();
        var asked = new ConcurrentBag<Cohort>();
        cluster.Host.OnSample = call =>
        {
            asked.Add(call.Cohort!);
            return call.Cohort!.Key.Contains("/3/", StringComparison.Ordinal) && call.Cohort.Ordinal == 1 && gone.TrySetResult()
                ? Task.Delay(Timeout.Infinite) : Task.CompletedTask;
        };
        await Run(cluster, "run").Start(TestRuns.Request(recipe, _folder.In("run")));
        await gone.Task;
        silos.Lose();
        Assert.Equal(RunState.Completed, (await End(cluster, "run")).State);
        Assert.Equal(cluster.Host.WeightsOf("whole/Self-Judge"), cluster.Host.WeightsOf("run/Self-Judge"));
        var interruption = Assert.Single(RunResult.FromJson((await Run(cluster, "run").GetResult())!).Interruptions);
        Assert.Equal($"{TestSilos.Silo} ended", interruption.Cause);
        // What hosts still have of the requests of before is not taken for one of those that came in their place.
        Assert.Distinct(asked);
    }

    // As consoles do, until whoever has the run answers.
    private static async Task<RunStatus> Ask(GrainCluster cluster, string id)
    {
        while (true)
            try
            {
                return await Run(cluster, id).GetStatus();
            }
            catch (SiloUnavailableException)
            {
                await Task.Delay(10);
            }
    }

    private sealed class TestSilos() : SiloWatch(null!, TimeProvider.System)
    {
        public const string Silo = "the silo at 10.0.0.5:11111 with model host gpu-1";

        private TaskCompletionSource _lost = new();

        public void Lose() =>
            Interlocked.Exchange(ref _lost, new TaskCompletionSource()).SetException(new SiloUnavailableException("gone"));

        public override Task Lost(CancellationToken cancellation) => _lost.Task;

        public override string? Named(string failure, SiloAddress? caller, bool mayLive) =>
            failure.Contains("gone", StringComparison.Ordinal) && caller is not null && mayLive ? Silo : null;

        public string? Leaving { get; init; } = Silo;

        public override string? LeftLately() => Leaving;
    }

    private sealed class LeapingTime : TimeProvider
    {
        private long _leapt;

        public void Leap(TimeSpan by) => Interlocked.Add(ref _leapt, (long)(by.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _leapt);
    }
}
