using SelfJudge.Abstractions;
using SelfJudge.Grains.Tests.Cluster;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Grains.Tests.Prompts;

public sealed partial class PromptGrainTests
{
    [Fact]
    public async Task A_further_pair_is_a_triplet_with_the_lineage_of_its_own_verdict()
    {
        await using var cluster = await Start();
        cluster.Host.Length = seed => Enumerable.Range(0, 8).Single(i => Seeds.Derive(1, i) == seed) + 1;
        var outcome = await Prompt(cluster)
            .Play(TestRequests.Prompt(samples: 8, training: TestRequests.Training(pattern: TripletPattern.AllFirstLosers)), default);
        var batch = Assert.Single(await cluster.Streamed.Until(b => b.Count == 1));
        Assert.Equal((7, 3), (outcome.Bracket.Champion, outcome.Bracket.Further.Count));
        // Its own match of the first round, and three further ones.
        Assert.Equal(4, batch.Triplets.Count);
        Assert.All(batch.Triplets, t => Assert.Equal((Seeds.Derive(1, 7), 0.7), (t.Chosen.Seed, Math.Round(t.ChosenScore, 12))));
        Assert.Equal(outcome.Bracket.Matches.Where(m => m.Round == 0).Select(m => Seeds.Derive(1, m.Loser)).Order(),
            batch.Triplets.Select(t => t.Rejected.Seed).Order());
        Assert.Equal([7, 8, 9], batch.Triplets.Select(t => t.Match).Where(m => m >= 7).Order());
        Assert.Equal(10, batch.Verdicts.Count);
    }

    [Theory]
    [InlineData(PriorUnit.Sequence, 1.0, true)] // half a nat for a token, at most 1.5, against log 7 = 1.95
    [InlineData(PriorUnit.Sequence, 4.0, false)]
    [InlineData(PriorUnit.Token, 1000.0, true)] // each of its tokens is as likely as any
    public async Task The_likelihood_as_sampled_counts_in_the_bracket_and_in_the_lineage(PriorUnit per, double weight, bool longerWins)
    {
        await using var cluster = await Start();
        cluster.Host.Length = seed => Enumerable.Range(0, 4).Single(i => Seeds.Derive(1, i) == seed) + 1;
        var request = TestRequests.Prompt(training: TestRequests.Training()) with { Prior = new PriorRequest(weight, per, null) };
        var outcome = await Prompt(cluster).Play(request, default);
        Assert.Equal(longerWins ? 3 : 0, outcome.Bracket.Champion);
        // Completion i has i + 2 tokens, the last of which ends it.
        Assert.Equal(Enumerable.Range(0, 4).Select(i => -0.5 * weight * (per == PriorUnit.Token ? 1 : i + 2)), outcome.Priors);
        var batch = Assert.Single(await cluster.Streamed.Until(b => b.Count == 1));
        Assert.All(batch.Triplets, t =>
        {
            Assert.Equal(longerWins ? (0.7, 0.1) : (0.1, 0.7), (Math.Round(t.ChosenScore, 12), Math.Round(t.RejectedScore, 12)));
            Assert.Equal(per == PriorUnit.Token ? 0 : -0.5 * weight * (t.Chosen.Ids.Length - t.Rejected.Ids.Length), t.Prior);
        });
        Assert.Empty(cluster.Host.Scored.Items);
    }

    // Completion i has i + 2 tokens, half a nat each. A reward model gives a tenth for a token; a judge prefers any to a blank one by
    // 7 to 1.
    [Theory]
    [InlineData(FeedbackKind.RewardModel)]
    [InlineData(FeedbackKind.JudgeLikelihood)]
    public async Task The_likelihood_counts_beside_a_reward(FeedbackKind feedback)
    {
        await using var cluster = await Start();
        cluster.Host.Length = seed => Enumerable.Range(0, 4).Single(i => Seeds.Derive(1, i) == seed) + 1;
        var request = TestRequests.Prompt(training: TestRequests.Training()) with { Feedback = feedback };
        await Prompt(cluster).Play(request with { Prior = new PriorRequest(2, PriorUnit.Sequence, null) }, default);
        var batch = Assert.Single(await cluster.Streamed.Until(b => b.Count == 1));
        Assert.All(batch.Rewarded, r =>
            Assert.Equal((feedback == FeedbackKind.RewardModel ? 0.1 * r.Completion.Ids.Length : Math.Log(7)) - r.Completion.Ids.Length,
                r.Reward, 9));
        Assert.Equal([2, 3, 4, 5], batch.Rewarded.Select(r => r.Completion.Ids.Length));
    }

    [Fact]
    public async Task The_likelihood_counts_beside_the_judge_in_rejection_sampling()
    {
        await using var cluster = await Start();
        cluster.Host.Length = seed => Enumerable.Range(0, 4).Single(i => Seeds.Derive(1, i) == seed) + 1;
        var request = TestRequests.Prompt(training: TestRequests.Training()) with { Feedback = FeedbackKind.RejectionSampling };
        await Prompt(cluster).Play(request with { AcceptanceBeta = 1e-7, Prior = new PriorRequest(10, PriorUnit.Sequence, null) }, default);
        var triplet = Assert.Single(Assert.Single(await cluster.Streamed.Until(b => b.Count == 1)).Triplets);
        Assert.Equal(2, triplet.Chosen.Ids.Length); // the shortest, though the judge prefers longer ones
    }

    [Fact]
    public async Task The_likelihood_under_another_model_is_asked_for_by_the_ids_as_sampled()
    {
        await using var cluster = await Start();
        cluster.Host.Load("reference");
        cluster.Host.Length = seed => Enumerable.Range(0, 4).Single(i => Seeds.Derive(1, i) == seed) + 1;
        cluster.Host.LogProb = s => -2 * s.Response.Length;
        var outcome = await Prompt(cluster)
            .Play(TestRequests.Prompt() with { Prior = new PriorRequest(1, PriorUnit.Sequence, "reference") }, default);
        Assert.Equal([-4.0, -6, -8, -10], outcome.Priors);
        Assert.Equal(0, outcome.Bracket.Champion);
        var (model, responses) = Assert.Single(cluster.Host.Scored.Items);
        Assert.Equal("reference", model);
        Assert.Equal(outcome.Completions.Select(c => string.Join(' ', c.Ids)), responses.Select(r => string.Join(' ', r.Response)));
        Assert.All(responses, r => Assert.Equal(cluster.Host.Sampled.Items[0].Prompt, r.Prompt));
    }

    [SlowTheory]
    [InlineData(ComparisonStrategy.AllPairs, 0, "0 0.33 0.67 1", 6)]
    [InlineData(ComparisonStrategy.Circular, 0, "0 0.5 0.5 1", 4)]
    [InlineData(ComparisonStrategy.Bracket, 0, "0 0 0.5 1", 3)]
    [InlineData(ComparisonStrategy.AllPairs, 4, "1 0.67 0.33 0", 6)] // so much likelihood counts that the shorter wins
    [InlineData(ComparisonStrategy.Bracket, 4, "1 0.5 0 0", 3)]
    public async Task A_completions_share_of_wins_is_its_reward(ComparisonStrategy strategy, double weight, string rewards, int matches)
    {
        await using var cluster = await Start();
        cluster.Host.Length = seed => Enumerable.Range(0, 4).Single(i => Seeds.Derive(1, i) == seed) + 1;
        await Prompt(cluster).Play(TestRequests.Prompt(training: TestRequests.Training()) with
        {
            Feedback = FeedbackKind.WinShare,
            Comparisons = strategy,
            Prior = weight == 0 ? null : new PriorRequest(weight, PriorUnit.Sequence, null),
        }, default);
        var batch = Assert.Single(await cluster.Streamed.Until(b => b.Count == 1));
        Assert.Equal([1, 2, 3, 4], batch.Rewarded.Select(r => r.Completion.Ids.Length - 1));
        var shares = batch.Rewarded.Select(r => r.Reward);
        // Who of a bracket's others is in the final, the draw decides.
        Assert.Equal(rewards, string.Join(' ', (strategy != ComparisonStrategy.Bracket ? shares : weight == 0 ? shares.Order()
            : shares.OrderDescending()).Select(r => Math.Round(r, 2))));
        Assert.Equal(weight == 0 ? 1 : 0, batch.Rewarded[3].Reward);
        Assert.Equal((matches, 0, 0), (batch.Verdicts.Count, batch.Identical, batch.Triplets.Count));
    }

    [Fact]
    public async Task Where_agreement_is_required_a_match_whose_orders_disagree_is_half_a_win()
    {
        await using var cluster = await Start();
        cluster.Host.Says = FakeModelHost.AlwaysA;
        var request = TestRequests.Prompt(training: TestRequests.Training() with { RequireAgreement = true });
        await Prompt(cluster).Play(request with { Feedback = FeedbackKind.WinShare }, default);
        var batch = Assert.Single(await cluster.Streamed.Until(b => b.Count == 1));
        Assert.All(batch.Rewarded, r => Assert.Equal(0.5, r.Reward));
        Assert.Equal(6, batch.Inconsistent + batch.Identical);
        Assert.True(batch.Inconsistent > 0);
    }
}
