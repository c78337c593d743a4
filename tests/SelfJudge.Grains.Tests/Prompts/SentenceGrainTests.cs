using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Grains.Tests.Prompts;

public sealed class SentenceGrainTests : IAsyncLifetime
{
    private GrainCluster _cluster = null!;

    private int Played => _cluster.Host.Sampled.Items.Count;

    public async ValueTask InitializeAsync()
    {
        _cluster = await GrainCluster.Start();
        _cluster.Host.Load("policy");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_full_grain_forgets_the_group_that_was_asked_for_longest_ago()
    {
        for (var content = 0; content < SentenceGrain.MostKept; content++)
            await Play(content);
        await Play(0);
        Assert.Equal(SentenceGrain.MostKept, Played);

        await Play(SentenceGrain.MostKept);
        await Play(0);
        await Play(2);
        Assert.Equal(SentenceGrain.MostKept + 1, Played);

        await Play(1);
        Assert.Equal(SentenceGrain.MostKept + 2, Played);
    }

    [Fact]
    public async Task A_failed_tournament_is_played_again_and_only_then_remembered()
    {
        await Assert.ThrowsAsync<UnknownModelException>(() => Play(0, samples: 4));
        _cluster.Host.Load("judge");

        var outcome = await Play(0, samples: 4);
        var remembered = await Play(0, samples: 4);

        Assert.Equal(2, Played);
        Assert.NotEmpty(_cluster.Host.Judged.Items);
        Assert.Equal(outcome.Champion.Text, remembered.Champion.Text);
    }

    [Fact]
    public async Task A_caller_that_has_waited_for_a_play_that_fails_gets_its_own()
    {
        var gate = new Gate();
        _cluster.Host.OnSample = async call =>
        {
            await gate.Pass();
            if (call.Number == 1)
                throw new InvalidOperationException("the device is lost");
        };
        var first = Play(0);
        await gate.Reached;
        var second = Play(0);
        await _cluster.Calls.Begun.Until(calls => calls.Count(call => call.Method == "Play") == 2);

        gate.Open();

        await Assert.ThrowsAsync<InvalidOperationException>(() => first);
        await second;
        Assert.Equal(2, Played);
    }

    // A single sample needs no judge.
    private Task<GroupOutcome> Play(int content, int samples = 1) => _cluster.Grains.GetGrain<ISentenceGrain>(0)
        .Play((UInt128)content, "group", TestRequests.Prompt(samples) with { JudgeModel = "judge" }, default);
}
