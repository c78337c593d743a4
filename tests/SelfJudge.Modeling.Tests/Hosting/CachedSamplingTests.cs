using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.World;

namespace SelfJudge.Modeling.Tests.Hosting;

/// <summary>Prompts that are read in pieces or from the prefix cache. The oracle is a host without a cache that reads them whole.</summary>
public sealed class CachedSamplingTests
{
    private const int NewTokens = 20;

    private static readonly ModelHostOptions Plain = new() { Workers = 1, PrefixCacheBytes = 0 };

    [Theory]
    [InlineData(16, null, 100_000, true)]
    [InlineData(64, null, 100_000, true)]
    [InlineData(32, null, 150, false)]
    [InlineData(8, null, 100_000, false)]
    [InlineData(24, null, 100_000, false)]
    [InlineData(16, 21, 100_000, false)]
    public async Task Every_turn_of_interleaved_chats_keeps_its_bits(int headDim, int? window, int room, bool keepsAnswers)
    {
        var config = Config(headDim) with { SlidingWindow = window };
        using var plain = await Host(config, Plain);
        using var host = await Host(config,
            new() { Workers = 2, MaxForwardTokens = 17, PrefixCacheBytes = KvCache.BytesOf(config, 1, room) });
        await Task.WhenAll(Enumerable.Range(1, 4).Select(async chat =>
        {
            var prompt = TestModels.Tokens(33 + chat, (ulong)chat);
            for (int turn = 0, known = 0; turn < 4; turn++)
            {
                var watcher = new Watcher();
                var (drawn, expected) = (await Sample(host, prompt, watcher), await Sample(plain, prompt, null));
                Assert.Equal(expected.SelectMany(s => s.Ids), drawn.SelectMany(s => s.Ids));
                Assert.Equal(expected.SelectMany(s => s.LogProbs), drawn.SelectMany(s => s.LogProbs));
                if (turn > 0 && room > 150)
                    Assert.Equal(Math.Min(known, prompt.Length - 2), watcher.CachedTokens);
                GradePrompt[] graded = [.. drawn.Select(s => new GradePrompt([.. prompt, .. s.Ids, 7, 8], 3, 5))];
                if (turn == 3)
                    Assert.Equal(await plain.GradeAsync("m", graded, null, default), await host.GradeAsync("m", graded, null, default));
                known = prompt.Length + (keepsAnswers ? NewTokens - 1 : 0);
                prompt = [.. prompt, .. drawn[1].Ids, .. TestModels.Tokens(turn * 9, 99)];
            }
        }));
    }

    [Fact]
    public async Task A_prompt_that_is_scored_in_pieces_has_the_scores_of_a_whole_one()
    {
        using ModelHost plain = await Host(Config(16), Plain), host = await Host(Config(16), new() { Workers = 1, MaxForwardTokens = 11 });
        Watcher whole = new() { ScoresPrompt = true }, pieces = new() { ScoresPrompt = true };
        await Sample(plain, TestModels.Tokens(56, 1), whole);
        await Sample(host, TestModels.Tokens(56, 1), null);
        await Sample(host, TestModels.Tokens(56, 1), pieces);
        Assert.Equal(55, pieces.Scored.Count);
        Assert.Equal(whole.Scored.Select(t => (t.Id, t.LogProb)), pieces.Scored.Select(t => (t.Id, t.LogProb)));
    }

    [Fact]
    public async Task A_trained_model_takes_nothing_from_its_earlier_weights_or_from_another_model()
    {
        var drawn = new List<float[]>();
        foreach (var options in new[] { Plain, new() { Workers = 1 } })
        {
            using var host = await Host(Config(16), options);
            await using var training = await host.OpenTrainingAsync(new TrainingSpec("policy", "m", "m", null, 1, new()), default);
            await Sample(host, TestModels.Tokens(40, 1), null, "policy");
            await training.StepAsync(new PreferenceObjective([new PreferencePair([1, 2], [3], [4])], new PreferenceLoss()), 1e-1);
            await Sample(host, TestModels.Tokens(40, 1), null);
            drawn.Add((await Sample(host, TestModels.Tokens(40, 1), null, "policy"))[0].LogProbs);
        }
        Assert.Equal(drawn[0], drawn[1]);
    }

    [Fact]
    public async Task Prompts_of_one_batch_read_their_common_beginning_once_and_keep_their_bits()
    {
        using var weights = TestModels.Weights(Config(16));
        using var cache = new PrefixCache(Config(16), 1 << 20);
        using GenerationEngine plain = new(TestModels.Model(weights), 1024),
            cached = new(TestModels.Model(weights), 1024) { Prefixes = () => cache };
        GenerationJob[] expected = Jobs(), drawn = Jobs();
        plain.Admit(expected, 0);
        cached.Admit(drawn, 0);
        Assert.Equal([0, 24, 24], drawn.Select(job => job.Request.Watcher!.CachedTokens));
        foreach (var (whole, shared) in expected.Zip(drawn))
            Assert.Equal((await whole.Result)[0].LogProbs, (await shared.Result)[0].LogProbs);

        static GenerationJob[] Jobs() => [.. Enumerable.Range(5, 3).Select(own => new GenerationJob(
            new([.. TestModels.Tokens(24, 1), .. Enumerable.Repeat(own, 10)], [1], new() { MaxNewTokens = 1 }) { Watcher = new Watcher() },
            default))];
    }

    [Fact]
    public void A_reply_goes_on_between_the_pieces_of_a_long_prompt_which_is_dropped_when_its_client_leaves()
    {
        using var weights = TestModels.Weights(Config(16));
        using var lane = new Lane(TestModels.Model(weights), 1024, new CacheBudget(() => 1 << 30, 1));
        using var leaving = new CancellationTokenSource();
        Watcher reply = new(), waiting = new();
        long Run() => lane.Run(8, 100, (e, _) => e, piece: 10);
        lane.Add(new GenerationJob(new([1, 2], [1], new() { MaxNewTokens = 200 }) { Watcher = reply }, default));
        var job = new GenerationJob(new(TestModels.Tokens(200, 1), [1], new()) { Watcher = waiting }, leaving.Token);
        lane.Add(job);
        Assert.Equal([2, 1, 1], new[] { Run(), Run(), Run() });
        leaving.Cancel();
        Assert.Equal(8, Run());
        Assert.Equal((true, 1, 0), (job.Result.IsCanceled, lane.Active, waiting.Count));
    }

    private static DecoderConfig Config(int headDim) =>
        TestModels.Config(vocab: BuiltInWorld.Meadow.Words.Count, headDim: headDim) with { MaxPositionEmbeddings = 256, EosTokenIds = [] };

    private static Task<SampledSequence[]> Sample(ModelHost host, int[] prompt, Watcher? watcher, string model = "m") =>
        host.SampleAsync(model, new SamplePrompt(prompt, [1, 2], new() { MaxNewTokens = NewTokens }) { Watcher = watcher }, null, default);

    private static async Task<ModelHost> Host(DecoderConfig config, ModelHostOptions options)
    {
        var host = new ModelHost(options);
        await host.LoadAsync("m", new ModelSource(null, new InitialModel(config, 3, WorldTokenizer.Create()), null, "world"), default);
        return host;
    }

    private sealed class Watcher : SampleWatcher
    {
        public IReadOnlyList<ScoredToken> Scored { get; private set; } = [];

        public int Count { get; private set; }

        public override void Read(IReadOnlyList<ScoredToken> prompt) => Scored = prompt;

        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish)
        {
            Count++;
            return false;
        }
    }
}
