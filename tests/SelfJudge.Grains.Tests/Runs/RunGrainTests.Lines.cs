using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Runs;

public sealed partial class RunGrainTests
{
    [SlowTheory, InlineData(6, 40), InlineData(7, 639)]
    public async Task A_line_that_sinks_slowly_is_held_to_its_best_run_from_revision_7_on(int revision, int prompts)
    {
        await using var cluster = await GrainCluster.Start([new FakeModelHost()],
            configure: silo => silo.AddGrader("long", new LengthGrader()));
        var first = TestRuns.SelfJudge(steps: 1);
        await Complete(cluster, "day-0", first with { Stages = [first.Stages[0] with { Judge = "grader:long" }] });
        var day = 0;

        Assert.Equal(prompts, (await Day(spoiled: 2)).Yardstick!.Prompts);
        Assert.False((await Day(spoiled: 0)).IsRejected);
        Assert.False((await Day(spoiled: 3)).IsRejected);
        await Day(spoiled: 6, isMeasured: false);
        for (var i = 0; i < 2; i++)
        {
            var sunk = await Day(spoiled: 9);
            Assert.Equal(YardstickVerdict.NoClearChange, sunk.Yardstick!.Verdict);
            Assert.Equal(revision == 7, sunk.IsRejected);
            Assert.Equal(revision == 7, $"{sunk.Handover?.Conclusion}".Contains("day-2, the line's best run"));
        }
        if (revision == 7)
            await RunOutcome.Accept(new(_folder.In($"day-{day}")));
        Assert.False((await Day(spoiled: 10)).IsRejected);

        // A yardstick's seeds count its rows. Three more short answers are no clear change.
        async Task<RunResult> Day(ulong spoiled, bool isMeasured = true)
        {
            cluster.Host.Length = seed => seed < spoiled ? 1 : 2;
            var next = new Continuation(new(_folder.In($"day-{day++}"))).Next(needsWinner: true);
            var status = await Complete(cluster, $"day-{day}", next with
            {
                Revision = revision,
                Data = first.Data,
                Continues = next.Continues! with { Yardstick = isMeasured },
            });
            Assert.True(status.State == RunState.Completed, status.Message);
            return RunResult.Load(_folder.In($"day-{day}/result.json"));
        }
    }

    private sealed class LengthGrader : IGrader
    {
        public Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<double?>>([.. candidates.Ids!.Completions.Select(ids => ids.Length)]);
    }
}
