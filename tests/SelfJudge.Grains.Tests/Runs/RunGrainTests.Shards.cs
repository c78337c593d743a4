using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    [SlowFact]
    public async Task A_steps_shards_are_sampled_and_judged_by_all_hosts_and_the_run_ends_the_same()
    {
        FakeModelHost[] hosts = [new("first"), new("second"), new("third")];
        await using var cluster = await GrainCluster.Start(hosts);
        await Complete(cluster, "whole", TestRuns.SelfJudge());
        var sampled = hosts.Sum(h => h.Sampled.Items.Count);
        Assert.Equal(RunState.Completed, (await Complete(cluster, "run", Sharded)).State);
        Assert.Equal(Trained(hosts, "whole"), Trained(hosts, "run"));
        Assert.Equal(2 * sampled, hosts.Sum(h => h.Sampled.Items.Count));
        // Two shards of a prompt or two each, so that two hosts have one in every step.
        Assert.Equal(2, hosts.Count(h => h.Sampled.Items.Any(s => s.Model.StartsWith("run/", StringComparison.Ordinal))));
        var result = RunResult.FromJson((await Run(cluster, "run").GetResult())!);
        Assert.Equal(0, result.Triplets.StaleRefused);
        var named = Assert.Single(result.Hosts);
        Assert.Equal((TestRuns.Stage, hosts.Single(h => h.SavedAs($"run/{TestRuns.Stage}") is not null).Name),
            (named.Stage, Assert.Single(named.Trained)));
        Assert.Equal(hosts.Where(h => h.Sampled.Items.Any(s => s.Model.StartsWith("run/", StringComparison.Ordinal))).Select(h => h.Name),
            named.Sampled.Order(StringComparer.Ordinal));
        Assert.All(hosts, h => Assert.Empty(h.Status.Models));
    }

    [SlowFact]
    public async Task The_hosts_answer_for_the_evaluation_too_and_the_answers_are_the_same()
    {
        FakeModelHost[] hosts = [new("first"), new("second")];
        await using var cluster = await GrainCluster.Start(hosts);
        var recipe = Sharded with
        {
            Evaluation = new EvaluationRecipe
            {
                Baseline = TestRuns.Stage,
                Prompts = 7,
                Rejection = [TestRuns.Stage],
                RejectionSamples = [4],
            },
        };
        await Complete(cluster, "whole", recipe with { Rollout = new RolloutRecipe() });
        var status = await Complete(cluster, "run", recipe);
        Assert.Equal((RunState.Completed, null), (status.State, status.Message));
        Assert.All(hosts, h => Assert.Contains(h.Sampled.Items, s => s.Model.EndsWith($"/{TestRuns.Stage}", StringComparison.Ordinal)
            && s.Model.StartsWith("run/", StringComparison.Ordinal)));
        var answers = File.ReadAllText(new RunFolder(_folder.In("run")).Answers);
        Assert.Equal(File.ReadAllText(new RunFolder(_folder.In("whole")).Answers), answers);
        Assert.All(hosts, h => Assert.Empty(h.Status.Models));
    }

    [SlowFact]
    public async Task The_others_do_the_work_of_a_host_that_cannot_take_part()
    {
        FakeModelHost[] hosts = [new("first"), new("second")];
        await using var cluster = await GrainCluster.Start(hosts);
        await Complete(cluster, "whole", TestRuns.SelfJudge());
        cluster.Calls.IsLost = (method, _) => method == "CatchUp";
        var status = await Complete(cluster, "run", Sharded);
        Assert.Equal((RunState.Completed, true), (status.State, status.Message?.Contains("it did not answer")));
        Assert.Equal(Trained(hosts, "whole"), Trained(hosts, "run"));
    }

    [SlowTheory]
    [InlineData(StageMethod.SelfJudge)]
    [InlineData(StageMethod.OffPolicy)] // the others have had no use for the policy before
    public async Task A_steps_gradient_is_computed_by_all_hosts_and_the_run_ends_the_same(StageMethod method)
    {
        var recipe = InGradientShards(method);
        FakeModelHost alone = new("alone");
        await using (var cluster = await GrainCluster.Start([alone]))
            Assert.Equal(RunState.Completed, (await Complete(cluster, "run", recipe)).State);
        FakeModelHost[] hosts = [new("first"), new("second")];
        // Each has a shard of the first step before either goes on.
        Gate[] begun = [new(), new()];
        foreach (var (i, host) in hosts.Index())
            host.OnGradient = async _ =>
            {
                begun[i].Open();
                await Task.WhenAll(begun.Select(b => b.Pass()));
            };
        await using (var cluster = await GrainCluster.Start(hosts))
        {
            var status = await Complete(cluster, "run", recipe, "two");
            Assert.Equal((RunState.Completed, null), (status.State, status.Message));
            Assert.Equal(["first", "second"], RunResult.FromJson((await Run(cluster, "run").GetResult())!).Hosts[0].Trained.Order());
        }
        Assert.Equal(Trained([alone], "run"), Trained(hosts, "run"));
        Assert.Equal(alone.Shards.Items.Count, hosts.Sum(h => h.Shards.Items.Count));
        Assert.All(hosts, h => Assert.NotEmpty(h.Shards.Items));
    }

    [SlowFact]
    public async Task The_shards_of_a_host_that_fails_in_the_middle_of_a_step_are_computed_by_the_others()
    {
        FakeModelHost alone = new("alone");
        await using (var cluster = await GrainCluster.Start([alone]))
            await Complete(cluster, "run", InGradientShards(StageMethod.SelfJudge));
        FakeModelHost[] hosts = [new("first"), new("second")];
        var failed = new Gate();
        // The one that trains waits until the other has failed: it has to compute that shard again.
        foreach (var host in hosts)
            host.OnGradient = async _ =>
            {
                if (host.OpenTrainings > 0)
                {
                    await failed.Pass();
                    return;
                }
                failed.Open();
                throw new IOException("the device is gone");
            };
        await using (var cluster = await GrainCluster.Start(hosts))
        {
            var status = await Complete(cluster, "run", InGradientShards(StageMethod.SelfJudge), "two");
            Assert.Equal((RunState.Completed, true), (status.State, status.Message?.Contains("the device is gone")));
        }
        Assert.Equal(Trained([alone], "run"), Trained(hosts, "run"));
    }

    [Fact]
    public async Task The_shard_of_a_host_that_hangs_is_computed_by_another_in_the_end()
    {
        FakeModelHost[] hosts = [new("first"), new("second")];
        var hangs = new Gate();
        foreach (var host in hosts)
            host.OnGradient = _ => host.OpenTrainings > 0 ? hangs.Reached : hangs.Pass();
        await using var cluster = await GrainCluster.Start(hosts,
            trainer: new TrainerGrainOptions { GradientTimeout = TimeSpan.FromMilliseconds(50) });
        var status = await Complete(cluster, "run", InGradientShards(StageMethod.SelfJudge));
        Assert.Equal((RunState.Completed, true), (status.State, status.Message?.Contains("was without model host")));
        const int Steps = 4, Shards = 4;
        Assert.Equal(Steps * Shards, hosts.Single(h => h.SavedAs($"run/{TestRuns.Stage}") is not null).Shards.Items.Count);
        hangs.Open();
    }

    private static Recipe Sharded => TestRuns.SelfJudge() with { Rollout = new RolloutRecipe { Shards = 2 } };

    private static Recipe InGradientShards(StageMethod method)
    {
        var recipe = TestRuns.SelfJudge();
        var optimizer = new OptimizerRecipe { Shards = 4 };
        return recipe with { Stages = [recipe.Stages[0] with { Method = method, Adapter = new AdapterRecipe(), Optimizer = optimizer }] };
    }

    // Of the one that trained it.
    private static ulong Trained(IEnumerable<FakeModelHost> hosts, string run) =>
        hosts.Select(h => h.SavedAs($"{run}/{TestRuns.Stage}")).OfType<ulong>().Single();
}
