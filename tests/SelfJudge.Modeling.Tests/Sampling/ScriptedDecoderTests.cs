using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Sampling;

/// <summary>A GPU's decoding, run on a processor, against the processor's own.</summary>
public sealed class ScriptedDecoderTests : IDisposable
{
    private static readonly SamplingOptions[] Options =
    [
        new(1, 0.9, 0, 40), new(0, 1, 0, 9), new(0.7, 1, 5, 70), new(1.5, 0.6, 12, 1), new(1, 1, 0, 500), new(1e-4, 0.3, 1000, 2),
        new(3, 1e-9, 0, 17),
    ];

    private readonly DecoderWeights _weights = TestModels.Weights(TestModels.Config());

    public static TheoryData<string> Families => TestModels.Families;

    public void Dispose() => _weights.Dispose();

    /// <summary>Prompts join while others are under way, samples end within a call, and the rest move into their slots.</summary>
    [Theory]
    [MemberData(nameof(Families))]
    public async Task It_draws_the_tokens_of_the_processor(string family)
    {
        using var weights = TestModels.Weights(TestModels.Config(family));
        using var adapter = TestModels.Adapter(weights.Config);
        SamplePrompt[] prompts = [.. Enumerable.Range(0, 14).Select(i => Prompt(1 + 9 * i, i, Options[i % Options.Length]))];
        var expected = await Run(TestModels.Model(weights, adapter), prompts);
        var actual = await Run(TestModels.Model(weights, adapter, TorchKernels.Instance), prompts, maxActive: 10);
        AssertSame(expected, actual);
        Assert.Equal([FinishReason.Stop, FinishReason.Length], actual.Select(sample => sample.Finish).Distinct().Order());
    }

    [SlowFact]
    public async Task Its_cache_grows_under_an_answer_that_goes_on_to_the_last_position()
    {
        using var weights = TestModels.Weights(TestModels.Config() with { MaxPositionEmbeddings = 1101, EosTokenIds = [] });
        SamplePrompt[] prompts = [Prompt(7, 1, new(0, MaxNewTokens: int.MaxValue)) with { Seeds = [1] }];
        var actual = await Run(TestModels.Model(weights, kernels: TorchKernels.Instance), prompts);
        AssertSame(await Run(TestModels.Model(weights), prompts), actual);
        Assert.Equal(1094, actual[0].Ids.Length);
    }

    [Theory]
    [InlineData(3)] // the samples of a prompt are made in turns
    [InlineData(20)]
    public async Task It_keeps_within_its_memory_and_that_changes_no_token(int blocks)
    {
        SamplePrompt[] prompts = [.. Enumerable.Range(0, 8).Select(i => Prompt(2 + 7 * i, i, Options[0]))];
        var bytes = blocks * KvCache.BytesOf(_weights.Config, 1, CachedLayer.BlockTokens);
        AssertSame(await Run(TestModels.Model(_weights), prompts), await Run(Scripted(), prompts, bytes: bytes));
    }

    [Fact]
    public async Task A_watcher_is_told_the_same_and_stops_a_sample_within_a_call()
    {
        async Task<List<ScoredToken>> Told(DecoderModel model)
        {
            var watcher = new StoppingWatcher { Alternatives = 3, ScoresPrompt = true };
            var samples = await Run(model, [Prompt(6, 1, Options[1]) with { Seeds = [1], Watcher = watcher }, Prompt(9, 2, Options[0])]);
            Assert.Equal((StoppingWatcher.Length, FinishReason.Stop), (samples[0].Ids.Length, samples[0].Finish));
            return [.. watcher.Tokens.SelectMany(token => token.Alternatives.Prepend(token))];
        }
        var (expected, actual) = (await Told(TestModels.Model(_weights)), await Told(Scripted()));
        Assert.Equal((5 + StoppingWatcher.Length) * 4, actual.Count);
        Assert.Equal(expected.Select(token => token.Id), actual.Select(token => token.Id));
        TestModels.AssertClose([.. expected.Select(token => token.LogProb)], [.. actual.Select(token => token.LogProb)], 1e-4f);
    }

    [Fact]
    public async Task It_samples_from_the_adapter_as_it_is_after_an_update()
    {
        using var narrow = _weights.Clone(TorchSharp.torch.ScalarType.BFloat16);
        using LoraAdapter adapter = TestModels.Adapter(narrow.Config), updated = TestModels.Adapter(narrow.Config, seed: 4);
        using var lane = new Lane(TestModels.Model(narrow, adapter, TorchKernels.Instance), 64, Ample());
        SamplePrompt[] prompts = [Prompt(5, 1, Options[0])];
        var before = await Run(lane, prompts);
        Ops.Floats(updated.Buffer.Flat).CopyTo(Ops.Floats(adapter.Buffer.Flat));
        var after = await Run(lane, prompts);
        AssertSame(await Run(TestModels.Model(narrow, updated, TorchKernels.Instance), prompts), after);
        Assert.NotEqual(before[0].LogProbs, after[0].LogProbs);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Logits_that_are_no_numbers_fail_the_request(double temperature)
    {
        Ops.Floats(_weights.Norm)[3] = float.NaN;
        var failure = await Assert.ThrowsAsync<ArithmeticException>(() => Run(Scripted(), [Prompt(4, 1, new(temperature))]));
        Assert.Contains("no finite maximum", failure.Message);
    }

    [Fact]
    public void One_call_makes_a_whole_slice_and_a_processor_does_not_use_it()
    {
        using var weights = TestModels.Weights(TestModels.Config() with { EosTokenIds = [] });
        foreach (var (kernels, steps) in new (IKernels, int)[] { (TorchKernels.Instance, 8), (CpuKernels.Instance, 1) })
        {
            using var engine = new GenerationEngine(TestModels.Model(weights, kernels: kernels), 64);
            engine.Admit([new GenerationJob(Prompt(4, 1, Options[0]), default)], 0);
            Assert.Equal((steps, 3 * (1L + steps)), (engine.Step(null, 8), engine.SampledTokens));
        }
    }

    [Fact]
    public void Sequences_under_way_wait_for_one_batch_of_prompts_at_a_time()
    {
        using var weights = TestModels.Weights(TestModels.Config() with { EosTokenIds = [] });
        using var lane = new Lane(TestModels.Model(weights, kernels: TorchKernels.Instance), 64, Ample());
        int ActiveAfter(int prompts)
        {
            for (var i = 0; i < prompts; i++)
                lane.Add(new GenerationJob(Prompt(32, i, Options[0]), default));
            lane.Run(4, 512, (e, _) => e);
            return lane.Active / 3;
        }
        Assert.Equal([3, 5, 7, 8], [ActiveAfter(3), ActiveAfter(5), ActiveAfter(0), ActiveAfter(0)]);
    }

    /// <summary>The adapters differ in targets, ranks and scales, and some rows have none.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rows_of_one_batch_sample_from_adapters_of_their_own(bool hasGraphs)
    {
        var config = _weights.Config;
        var partial = new LoraConfig(2, 9, ["v_proj", "model.layers.1.mlp.down_proj"], RankStabilized: true)
        {
            RankPattern = new Dictionary<string, int> { ["down_proj"] = 5 },
        };
        using LoraAdapter first = TestModels.Adapter(config), second = TestModels.Adapter(config, 4), third = new(config, partial, Ops.Cpu);
        TestModels.Randoms((int)third.Buffer.Layout.Size, 1, 0.2f).CopyTo(Ops.Floats(third.Buffer.Flat));
        LoraAdapter?[] adapters = [first, null, third, second];
        SamplePrompt[] prompts = [.. Enumerable.Range(0, 14).Select(i => Prompt(1 + 5 * i, i, Options[i % Options.Length]))];
        using var lane = new Lane(Scripted(), 64, Ample(), hasGraphs ? () => new RepeatingRecorder() : null);
        var policies = Array.ConvertAll(adapters, adapter => new JobPolicy(TestModels.Model(_weights, adapter, TorchKernels.Instance)));
        var actual = await Run(lane, prompts, maxActive: 16, policyOf: i => policies[i % 4] with { Version = i % 4 });
        foreach (var (i, samples) in actual.Chunk(3).Index())
        {
            AssertSame(await Run(TestModels.Model(_weights, adapters[i % 4]), [prompts[i]]), samples);
            Assert.All(samples, sample => Assert.Equal(i % 4, sample.PolicyVersion));
        }
    }

    [Fact]
    public async Task Freeing_one_adapter_fails_its_jobs_only()
    {
        using var weights = TestModels.Weights(TestModels.Config() with { EosTokenIds = [] });
        var adapter = TestModels.Adapter(weights.Config);
        var (freed, other) = (TestModels.Model(weights, adapter, TorchKernels.Instance), Scripted(weights));
        using var lane = new Lane(other, 64, Ample());
        GenerationJob[] jobs = [.. Enumerable.Range(0, 4).Select(i => new GenerationJob(Prompt(5, i, Options[0]), default))];
        foreach (var (i, job) in jobs.Index())
            lane.Add(job, new(i % 2 == 0 ? freed : other));
        lane.Run(8, 6, (e, _) => e);
        Assert.Equal((6, true), (lane.Active, lane.Holds(freed)));
        lane.Drop(freed);
        adapter.Dispose();
        Assert.Equal((3, false, true), (lane.Active, lane.Holds(freed), lane.Holds(other)));
        await Run(lane, []);
        Assert.All([jobs[0], jobs[2]], job => Assert.IsType<ObjectDisposedException>(job.Result.Exception?.InnerException));
        AssertSame(await Run(TestModels.Model(weights), [jobs[1].Request, jobs[3].Request]),
            [.. await jobs[1].Result, .. await jobs[3].Result]);
    }

    [SlowTheory]
    [MemberData(nameof(Families))]
    public async Task Replayed_steps_draw_the_same_tokens(string family)
    {
        using var weights = TestModels.Weights(TestModels.Config(family) with { MaxPositionEmbeddings = 300 });
        using var adapter = TestModels.Adapter(weights.Config);
        SamplePrompt[] prompts = [.. Enumerable.Range(0, 14).Select(i => Prompt(1 + 22 * i, i, Options[i % Options.Length]))];
        var recorders = new List<RepeatingRecorder>();
        using (var lane = new Lane(TestModels.Model(weights, adapter, TorchKernels.Instance), 64, Ample(), () =>
        {
            recorders.Add(new());
            return recorders[^1];
        }))
            AssertSame(await Run(TestModels.Model(weights, adapter), prompts), await Run(lane, prompts, maxActive: 20));
        Assert.Contains(recorders, recorder => recorder.Replays > recorder.Recordings);
        Assert.All(recorders, recorder => Assert.True(recorder.IsDisposed));
    }

    [Fact]
    public void A_step_is_recorded_once_for_each_size_and_again_when_the_cache_moves()
    {
        using var weights = TestModels.Weights(TestModels.Config() with { MaxPositionEmbeddings = 300, EosTokenIds = [] });
        RepeatingRecorder first = new(), second = new();
        var recorders = new Queue<RepeatingRecorder>([first, second]);
        using var engine = new GenerationEngine(Scripted(weights), 64) { Graphs = recorders.Dequeue };
        engine.Admit([new GenerationJob(Prompt(4, 1, new(1, MaxNewTokens: 250)), default)], 0);
        for (var call = 0; call < 20; call++)
            Assert.Equal(8, engine.Step(null, 100));
        Assert.Equal((2, 158, false), (first.Recordings, first.Replays, first.IsDisposed)); // up to 128 tokens, and up to 256
        engine.Admit([new GenerationJob(Prompt(4, 2, Options[0]), default)], 0);
        engine.Step(null, 3);
        Assert.Equal((true, 1, 2), (first.IsDisposed, second.Recordings, second.Replays));
    }

    private static CacheBudget Ample() => new(() => long.MaxValue, 1);

    private static SamplePrompt Prompt(int length, int seed, SamplingOptions options) =>
        new(TestModels.Tokens(length, (ulong)seed), [(ulong)seed, (ulong)seed + 100, (ulong)seed + 200], options);

    private static void AssertSame(SampledSequence[] expected, SampledSequence[] actual)
    {
        Assert.Equal(expected.Select(s => (string.Join(' ', s.Ids), s.Finish)), actual.Select(s => (string.Join(' ', s.Ids), s.Finish)));
        TestModels.AssertClose([.. expected.SelectMany(s => s.LogProbs)], [.. actual.SelectMany(s => s.LogProbs)], 1e-4f);
    }

    private static async Task<SampledSequence[]> Run(DecoderModel model, SamplePrompt[] prompts, int maxActive = 512,
        long bytes = long.MaxValue)
    {
        using var lane = new Lane(model, 64, new CacheBudget(() => bytes, 1));
        return await Run(lane, prompts, maxActive, bytes);
    }

    private static async Task<SampledSequence[]> Run(Lane lane, SamplePrompt[] prompts, int maxActive = 512, long bytes = long.MaxValue,
        Func<int, JobPolicy>? policyOf = null)
    {
        var jobs = prompts.Select(prompt => new GenerationJob(prompt, default)).ToList();
        foreach (var (i, job) in jobs.Index())
            lane.Add(job, policyOf?.Invoke(i));
        while (!lane.IsEmpty)
        {
            lane.Run(8, maxActive, (e, _) => e);
            Assert.InRange(lane.CacheBytes, 0, bytes);
        }
        return [.. (await Task.WhenAll(jobs.Select(job => job.Result))).SelectMany(samples => samples)];
    }

    private DecoderModel Scripted(DecoderWeights? weights = null) => TestModels.Model(weights ?? _weights, kernels: TorchKernels.Instance);

    private sealed class StoppingWatcher : SampleWatcher
    {
        public const int Length = 4;

        private int _drawn;

        public List<ScoredToken> Tokens { get; } = [];

        public override void Read(IReadOnlyList<ScoredToken> prompt) => Tokens.AddRange(prompt);

        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish)
        {
            Tokens.Add(token);
            return ++_drawn == Length;
        }
    }
}
