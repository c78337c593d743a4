using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    private static readonly RunGrainOptions Lasting = new() { GoesOnByItself = true };

    [SlowFact]
    public async Task No_verdict_is_paid_for_twice_whichever_host_sampled_or_in_the_evaluation()
    {
        await using var server = await ChatServer.PreferringLonger();
        FakeModelHost[] hosts = [new("first"), new("second")];
        await using var cluster = await GrainCluster.Start(hosts);
        JudgeEndpoint Endpoint(string name) => new() { Name = name, Model = name, Address = server.Address };
        var recipe = Sharded with
        {
            Judge = Sharded.Judge with { Endpoints = [Endpoint("trains"), Endpoint("rates")] },
            Stages = [Sharded.Stages[0] with { Judge = "trains" }],
            Evaluation = new EvaluationRecipe
            {
                Baseline = TestRuns.Stage,
                Judge = "rates",
                Prompts = 4,
                Rejection = [TestRuns.Stage],
                RejectionSamples = [4],
            },
        };
        Assert.Equal(["rates", "trains"], await PaidBy("run"));
        Assert.Equal(2, RunResult.Load(_folder.In("run/result.json")).Hosts[0].Sampled.Count);

        // As a run that has stopped without a checkpoint.
        RunMarker.Claim(new RunFolder(_folder.In("again")), RunMarker.Run);
        File.Copy(_folder.In("run/grades.jsonl"), _folder.In("again/grades.jsonl"));
        Assert.Empty(await PaidBy("again"));
        Assert.Equal(Trained(hosts, "run"), Trained(hosts, "again"));

        async Task<string[]> PaidBy(string run)
        {
            server.Requests.Clear();
            var status = await Complete(cluster, run, recipe);
            Assert.True(status.State == RunState.Completed, status.Message);
            var afterTrial = server.Requests.Where(asked => asked.A is not ("yes ." or "no ."));
            return [.. afterTrial.Select(asked => $"{asked.Body["model"]}").Distinct().Order()];
        }
    }

    [SlowFact]
    public async Task A_run_at_rest_is_forgotten_and_the_next_in_its_folder_has_later_epochs()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()], runs: Lasting);
        var removal = cluster.Grains.GetGrain<IRunRemovalGrain>("run");
        var gate = new Gate();
        cluster.Host.OnStep = _ => gate.Pass();
        var running = Complete(cluster, "run", TestRuns.SelfJudge());
        await gate.Reached;
        Assert.False(await removal.Forget());
        gate.Open();
        await running;
        var before = (await Trainer()).State!.Epoch;

        Assert.True(await removal.Forget());
        Assert.False((await Trainer()).RecordExists);
        Assert.Empty((await Run(cluster, "run").GetStatus()).Folder);
        Directory.Delete(_folder.In("run"), recursive: true);
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", TestRuns.SelfJudge())).State);
        Assert.True((await Trainer()).State!.Epoch > before);

        async Task<GrainState<TrainerState>> Trainer()
        {
            var stored = new GrainState<TrainerState>();
            await cluster.Storage.ReadStateAsync("trainer", GrainId.Create("trainer", "run"), stored);
            return stored;
        }
    }

    [SlowFact]
    public async Task A_silo_that_lives_is_not_said_to_have_ended()
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost(), null], runs: Lasting);
        var folder = new RunFolder(_folder.In("run"));
        var silos = cluster.Silos.Silos.Select(silo => silo.SiloAddress).ToList();
        var steps = 0;
        cluster.Host.OnStep = _ =>
            ++steps == 2 ? throw new SiloUnavailableException(string.Join(" asked ", silos)) : Task.CompletedTask;
        RunMarker.Claim(folder, RunMarker.Run);
        var left = new GrainState<RunGrainState>(new()
        {
            State = RunState.Running,
            Request = TestRuns.Request(TestRuns.SelfJudge(), folder.Path),
            Silo = $"{silos[0]}",
        });
        await cluster.Storage.WriteStateAsync("run", Run(cluster, "run").GetGrainId(), left);
        await End(cluster, "run");
        Assert.Collection(RunResult.Load(folder.Result).Interruptions,
            first => Assert.EndsWith("lost the run's grain", first.Cause),
            second => Assert.Equal("a silo that had a part in the run ended", second.Cause));
    }
}
