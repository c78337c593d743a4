using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Sampling;

namespace SelfJudge.Modeling.Tests.Sampling;

/// <summary>Drafts and shared beginnings against plain decoding of one sample at a time.</summary>
public sealed class SharedWorkTests
{
    private const int Vocabulary = 200;

    [Theory]
    [InlineData(0, 16, null)]
    [InlineData(0.02, 16, null)]
    [InlineData(1, 16, null)]
    [InlineData(0.02, 16, 45, "mistral")]
    [InlineData(0.02, 6, null)]
    [InlineData(0.02, 16, null, "qwen2")]
    [InlineData(0.02, 16, null, "qwen3")]
    [InlineData(0.02, 16, null, "gemma2")]
    [InlineData(0.02, 16, null, "olmo2")]
    public void Right_and_wrong_drafts_change_no_bit(double temperature, int headDim, int? window,
        string family = "llama")
    {
        var config = TestModels.Config(family, tied: false);
        using var weights =
            DecoderWeights.Random(config with { VocabSize = Vocabulary, HeadDim = headDim, SlidingWindow = window }, 5);
        var saved = 0;
        for (var seed = 0UL; seed < 12; seed++)
        {
            var prompt = Prompt(seed, temperature);
            var plain = Run(weights, prompt);
            var drafts = new NgramDrafts();
            drafts.Learn([], [.. plain.Samples[0].Ids.Select((id, i) => i % 7 == 6 ? 1 : id)]);

            var drafted = Run(weights, prompt, drafts);

            AssertSame(plain.Samples[0], drafted.Samples[0]);
            saved += plain.Passes - drafted.Passes;
        }
        // Narrow heads are summed in another order within a prompt, so they get no drafts.
        Assert.Equal(headDim == 16, saved > 0);
    }

    [Fact]
    public void A_full_batch_checks_no_drafts()
    {
        using var weights = Weights(stops: false);
        var prompt = Prompt(1, 5) with { Seeds = [1, 2, 3, 4, 5, 6, 7, 8] };
        var drafts = new NgramDrafts();

        Assert.Equal(Run(weights, prompt).Rows, Run(weights, prompt, drafts).Rows);
        Assert.Equal(Run(weights, prompt).Passes, Run(weights, prompt, drafts).Passes);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("mine", false)]
    public void An_answer_speeds_up_later_ones_unless_it_has_a_salt(string? salt, bool isLearned)
    {
        using var weights = Weights(stops: false);
        var drafts = new NgramDrafts();
        var first = Run(weights, Prompt(1, 1) with { Salt = PrefixCache.SaltOf(salt) }, drafts);

        Assert.Equal(isLearned, Run(weights, Prompt(1, 1), drafts).Passes < first.Passes);
    }

    [Fact]
    public void A_draft_takes_its_values_from_its_own_row()
    {
        const int Serves = 1, Thai = 2, Greek = 3, Food = 4;
        var drafts = new NgramDrafts();
        foreach (var cuisine in new[] { Thai, Thai, Greek })
            drafts.Learn([cuisine], [Serves, cuisine, Food]);

        Assert.Equal([Greek, Food], drafts.Draft([Greek], [Serves], 7));
        Assert.Equal([8, 9], drafts.Draft([7, 8, 9], [7], 7));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.003)]
    [InlineData(0.02)]
    public void Each_distinct_beginning_is_computed_once(double temperature)
    {
        using var weights = Weights(stops: true);
        for (var seed = 0UL; seed < 6; seed++)
        {
            var prompt = Prompt(seed, temperature) with { Seeds = [1, 2, 3, 4, 5, 6] };

            var together = Run(weights, prompt);

            foreach (var sample in together.Samples)
                AssertSame(Run(weights, prompt with { Seeds = [sample.Seed] }).Samples[0], sample);
            var beginnings = from sample in together.Samples
                             from length in Enumerable.Range(1, sample.Ids.Length - 1)
                             select string.Join(' ', sample.Ids[..length]);
            Assert.Equal(beginnings.Distinct().Count(), together.Rows);
        }
    }

    private static DecoderWeights Weights(bool stops) => DecoderWeights.Random(
        TestModels.Config(tied: false, Vocabulary, headDim: 16) with { EosTokenIds = stops ? [0, 1, 2] : [] }, 5);

    private static SamplePrompt Prompt(ulong seed, double temperature) =>
        new(TestModels.Tokens(20 + (int)seed, seed), [seed], new(temperature, TopP: 1, MaxNewTokens: 50));

    private static void AssertSame(SampledSequence expected, SampledSequence actual)
    {
        Assert.Equal(expected.Ids, actual.Ids);
        Assert.Equal(expected.LogProbs, actual.LogProbs);
        Assert.Equal(expected.Finish, actual.Finish);
    }

    private static (SampledSequence[] Samples, int Passes, long Rows) Run(DecoderWeights weights, SamplePrompt prompt,
        NgramDrafts? drafts = null)
    {
        var model = TestModels.Model(weights);
        using var engine = new GenerationEngine(model, 8192);
        var job = new GenerationJob(prompt, default) { Policy = new(model) { Drafts = drafts } };
        engine.Seat([(job, Range.All)]);
        engine.Read(null, null);
        var passes = 0;
        for (; engine.Active > 0; passes++)
            engine.Step();
        return (job.Result.GetAwaiter().GetResult(), passes, ((PagedDecoder)engine.Decoder).Rows);
    }
}
