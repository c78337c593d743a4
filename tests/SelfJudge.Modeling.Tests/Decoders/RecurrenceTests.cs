using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Tests.Decoders;

/// <summary>Blocks with a state or with side streams, under the ways in which the engine shares and divides its work.</summary>
public sealed class RecurrenceTests
{
    private static readonly IKernels[] Both = [CpuKernels.Instance, TorchKernels.Instance];

    public static TheoryData<string> Families => ["lfm2", "qwen3.5", "gemma4"];

    [Theory]
    [MemberData(nameof(Families))]
    public void Sequences_that_are_packed_or_share_beginnings_give_what_each_gives_alone(string family)
    {
        using var weights = TransformersTests.Read(TransformersTests.PathOf(family));
        int[] prompt = Tokens(21, 1), answer = Tokens(50, 2);
        (int[], int[])[] sequences =
            [(prompt, answer), (prompt, [.. answer[..2], .. Tokens(19, 3)]), (prompt[..1], Tokens(3, 4)), (Tokens(1, 5), Tokens(1, 6))];
        foreach (var model in Both.Select(kernels => TestModels.Model(weights, kernels: kernels)))
        {
            var alone = Pass(model, [.. sequences.Select(sequence => new ResponseBatch([sequence]))]);
            foreach (var shares in new[] { false, true })
            {
                var together = Pass(model, [new ResponseBatch(sequences, shares)]);
                TestModels.AssertClose(alone.LogProbs, together.LogProbs, 1e-5f);
                TestModels.AssertClose(alone.Gradient, together.Gradient, 1e-3f);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task Samples_fork_from_a_prompt_that_is_read_in_pieces_and_leave_nothing_in_their_slots(string family)
    {
        using var weights = TransformersTests.Read(TransformersTests.PathOf(family));
        foreach (var model in Both.Select(kernels => TestModels.Model(weights, kernels: kernels)))
        {
            using var engine = new GenerationEngine(model, maxPrefillTokens: 16);
            foreach (var length in new[] { 45, 1 })
            {
                var options = new SamplingOptions(1, MaxNewTokens: 9);
                GenerationJob[] jobs =
                    [new(new(Tokens(length, 1), [1, 2, 3], options), default), new(new(Tokens(2, 2), [4], options), default)];
                for (engine.Admit(jobs, 0); engine.Active > 0;)
                    engine.Step();
                foreach (var job in jobs)
                    Assert.All(await job.Result, sample => TestModels.AssertClose(
                        TransformersTests.LogProbs(model, [.. job.Request.Prompt, .. sample.Ids]).AsSpan(job.Request.Prompt.Length - 1),
                        sample.LogProbs, 1e-5f));
            }
        }
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task A_host_that_has_read_a_beginning_before_samples_what_a_new_one_does(string family)
    {
        var prompt = Tokens(70, 1);
        async Task<float[]> Last(int workers, params int[][] prompts)
        {
            using var host = new ModelHost(new ModelHostOptions { Workers = workers });
            await host.LoadAsync("m", new ModelSource(TransformersTests.PathOf(family), null, null, "plain"), default);
            SampledSequence[] sampled = [];
            foreach (var ids in prompts)
                sampled = await host.SampleAsync("m", new(ids, [1, 2], new SamplingOptions(1, MaxNewTokens: 5)), null, default);
            Assert.Equal(family == "gemma4", host.HeldTokens > 0);
            return [.. sampled.SelectMany(sample => sample.LogProbs)];
        }
        Assert.Equal(await Last(1, prompt), await Last(2, prompt[..50], prompt));
    }

    [Fact]
    public void A_samples_state_is_planned_beside_the_keys_and_values_of_the_one_layer_that_has_any()
    {
        using var weights = TransformersTests.Read(TransformersTests.PathOf("qwen3.5"));
        // Two layers: three earlier tokens of 192 channels, and four heads of 8 by 40, which are kept as 8 by 64.
        const long State = 4 * 2 * (3 * 192 + 4 * 8 * 64), Block = 4 * 32 * 2 * 32;
        Assert.Equal(Block, KvCache.BytesOf(weights.Config, 1, 32));
        Assert.InRange(ModelMemory.Samples(weights.Config, 32, 1, 32), 2 * Block + State, 3 * Block + State);
    }

    private static int[] Tokens(int count, ulong seed) => TestModels.Tokens(count, seed, 256);

    private static (float[] LogProbs, float[] Gradient) Pass(DecoderModel model, ResponseBatch[] batches)
    {
        using var scope = Ops.Scope();
        using var gradient = model.Weights.NewLike();
        var all = new List<float>();
        foreach (var batch in batches)
        {
            var tape = new Tape(batch.Batch);
            var (logProbs, dHidden) = TokenLogProbs.Backward(model, model.Hidden(batch.Batch, tape), batch.Rows, batch.Targets,
                [.. batch.Rows.Select(_ => 1f)], gradient);
            model.Backward(tape, dHidden, gradient, null);
            all.AddRange(logProbs);
        }
        return ([.. all], Ops.ToArray(gradient.Buffer.Flat));
    }
}
