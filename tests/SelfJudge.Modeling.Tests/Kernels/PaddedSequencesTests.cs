using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests.Kernels;

public sealed class PaddedSequencesTests
{
    private static readonly int[] Offsets = TestModels.Batch(10, 10, 400, 9, 120, 10, 350, 100).Offsets;

    [Fact]
    public void Short_sequences_are_not_padded_to_a_long_one()
    {
        var padded = new PaddedSequences(Offsets, null, null);
        Assert.Equal([2 * 400, 2 * 120, 4 * 10], padded.Indices().SkipLast(1).Select(places => places.Length));
    }

    [Fact]
    public void Attention_in_several_rectangles_and_its_gradient_are_those_of_a_CPU()
    {
        using var scope = Ops.Scope();
        var heads = TestModels.Config().Heads;
        var qkv = Ops.FromArray(TestModels.Randoms(Offsets[^1] * heads.RowWidth, 1), Ops.Cpu, Offsets[^1], heads.RowWidth);
        var dOut = Ops.FromArray(TestModels.Randoms(Offsets[^1] * heads.QueryWidth, 2), Ops.Cpu, Offsets[^1], heads.QueryWidth);
        float[] Both(IKernels kernels)
        {
            var (result, kept) = kernels.Attend(qkv, heads, Offsets);
            return [.. Ops.ToArray(result), .. Ops.ToArray(kernels.AttendBackward(dOut, qkv, result, kept, heads, Offsets))];
        }
        TestModels.AssertClose(Both(CpuKernels.Instance), Both(TorchKernels.Instance), 1e-4f);
    }
}
