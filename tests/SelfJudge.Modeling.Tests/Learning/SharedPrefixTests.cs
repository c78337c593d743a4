using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Losses;

namespace SelfJudge.Modeling.Tests.Learning;

public sealed class SharedPrefixTests
{
    private static readonly int[] Opening = TestModels.Tokens(19, 1);

    // Responses that differ at once, late, by their length alone, and not at all.
    private static readonly PreferencePair[] Pairs =
        [new([.. Opening, 3, 4], [5, 6, 7], [8, 9]), new([.. Opening, 2], [5, 6, 7, 1], [5, 6, 9]), new(Opening, [4, 4], [4, 4, 2]),
            new([7, 7], [1, 2], [1, 2])];

    [Fact]
    public void A_common_beginning_is_packed_once()
    {
        var (batch, rows) = PackedBatch.WithRows([new[] { 1, 2, 4 }, new[] { 9 }, new[] { 1, 2, 3, 5 }], sharesPrefixes: true);
        Assert.Equal([1, 2, 3, 5, 4, 9], batch.Tokens);
        Assert.Equal([[0, 1, 4], [5], [0, 1, 2, 3]], rows);
    }

    [Theory]
    [InlineData("llama", 6, false, false)]
    [InlineData("llama", 8, false, true)]
    [InlineData("mistral", 16, false, false)]
    [InlineData("qwen3", 6, true, false)]
    public void Loss_and_gradient_are_those_of_whole_sequences(string family, int headDim, bool byTorch, bool checkpointing)
    {
        var config = TestModels.Config(family) with { HeadDim = headDim };
        using DecoderWeights weights = TestModels.Weights(config), reference = TestModels.Weights(config, 6);
        var supervised = new SupervisedObjective([.. Pairs.Take(3).Select(p => ExampleBuilder.Sampled(p.Prompt, p.Chosen))], new());
        var preference = new PreferenceObjective(Pairs, new PreferenceLoss());
        foreach (var (whole, shared) in new[]
            { (Step(preference, false), Step(preference, true)), (Step(supervised, false), Step(supervised with { InTwos = true }, true)) })
        {
            Assert.Equal(whole.Loss, shared.Loss, 1e-5);
            Assert.Contains(whole.Gradient, g => g > 1e-3);
            TestModels.AssertClose(whole.Gradient, shared.Gradient, 2e-6f);
        }

        (double Loss, float[] Gradient) Step(Objective objective, bool shares)
        {
            using var workers = new WorkerPool(1);
            using var trainer = new PolicyTrainer(TestModels.Model(weights, null, byTorch ? TorchKernels.Instance : null),
                TestModels.Model(reference), workers, new(ClipNorm: 0, GradientCheckpointing: checkpointing) { SharePrefixes = shares });
            var loss = trainer.Step(objective, 0).Loss;
            using var scope = Ops.Scope();
            return (loss, Ops.ToArray(trainer.Mean.Flat));
        }
    }
}
