using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Runs.Tests.Stages;

public sealed class BranchedSamplingTests
{
    [Fact]
    public async Task Branches_continue_the_first_sample_from_anywhere_in_its_share_and_keep_the_limit()
    {
        var cuts = new SortedSet<int>();
        for (var seed = 1UL; seed <= 60; seed++)
        {
            var asked = new List<(int[] Prompt, string Cohort)>();
            var samples = await BranchedSampling.Sample(new SamplePrompt([7, 7], [seed, 100, 200], new(1, MaxNewTokens: 10)), 0.5,
                new Cohort("c", 1, 0), (prompt, cohort) =>
                {
                    asked.Add((prompt.Prompt, cohort!.Key));
                    return Task.FromResult<SampledSequence[]>([.. prompt.Seeds.Select(s => Repeat(s, prompt.Options.MaxNewTokens))]);
                });
            var cut = samples[1].Ids.Count(id => id == (int)seed);
            cuts.Add(cut);
            Assert.Equal([7, 7, .. samples[0].Ids[..cut]], asked[1].Prompt);
            Assert.Equal([.. samples[0].Ids[..cut], .. Enumerable.Repeat(200, 10 - cut)], samples[2].Ids);
            Assert.Equal(samples[2].Ids.Select(id => (float)-id), samples[2].LogProbs);
            Assert.Equal(["c", "c/branches"], asked.Select(a => a.Cohort));
        }
        Assert.Equal([0, 1, 2, 3, 4], cuts);
    }

    [Fact]
    public async Task After_a_greedy_sample_each_branch_changes_one_decision_at_its_own_place()
    {
        // The model prefers token 0 everywhere, and is unsure only at the third place.
        float[] logProbs = [0, 0, -1, 0, 0, 0];
        var asked = new SamplePrompt([7], [1, 2, 3, 4], new(1, MaxNewTokens: 6) { GreedyFirst = true });

        var samples = await BranchedSampling.Sample(asked, 1, null, (prompt, _) =>
            Task.FromResult<SampledSequence[]>([.. prompt.Seeds.Select((_, i) => Draw(prompt, i))]));

        var places =
            Array.ConvertAll(samples[1..], sample => Assert.Single(sample.Ids.Index(), id => id.Item == 1).Index);
        Assert.Equal([2, 5], places[..2]);
        Assert.Distinct(places);
        Assert.All(samples, sample => Assert.Equal(6, sample.Ids.Length));

        SampledSequence Draw(SamplePrompt prompt, int index)
        {
            var chooser = prompt.ChooserOf?.Invoke(index);
            var rest = logProbs[^prompt.Options.MaxNewTokens..];
            var ids = Array.ConvertAll(rest, _ => chooser?.Choose([9, 0], 0.5) ?? 0);
            return new(ids, rest, FinishReason.Length, prompt.Seeds[index], 0);
        }
    }

    [Fact]
    public async Task A_known_trunk_is_not_drawn_again()
    {
        List<ulong> drawn = [];
        var trunk = Repeat(1, 6);
        var asked = new SamplePrompt([7], [1, 2, 3], new(1, MaxNewTokens: 6));
        var samples = await BranchedSampling.Sample(asked, 1, null, (prompt, _) =>
        {
            drawn.AddRange(prompt.Seeds);
            return Task.FromResult<SampledSequence[]>([.. prompt.Seeds.Select(seed => Repeat(seed, 1))]);
        }, trunk);
        Assert.Equal([2UL, 3UL], drawn);
        Assert.Same(trunk, samples[0]);
    }

    private static SampledSequence Repeat(ulong seed, int tokens) =>
        new([.. Enumerable.Repeat((int)seed, tokens)], [.. Enumerable.Repeat(-(float)seed, tokens)], FinishReason.Length, seed, 0);
}
