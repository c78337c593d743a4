using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Kernels;

/// <summary>A kernel that works for seconds without showing progress counts as a hang, which ends its silo.</summary>
[Collection(nameof(Alone))] // progress is counted for the whole process
public sealed class KernelProgressTests
{
    private const int Tokens = 1024, ManySigns = 8;

    [Theory]
    [InlineData(8)]
    [InlineData(64)]
    public void Attention_over_a_long_sequence_shows_progress(int dim)
    {
        using var scope = Ops.Scope();
        var (cpu, heads) = (CpuKernels.Instance, new HeadLayout(1, 1, dim));
        var qkv = Ops.Zeros(Ops.Cpu, Tokens, heads.RowWidth);

        var (result, kept) = AssertProgress(() => cpu.Attend(qkv, heads, [0, Tokens]));
        AssertProgress(() => cpu.AttendBackward(result, qkv, result, kept, heads, [0, Tokens]));
    }

    [Fact]
    public void The_delta_rule_shows_progress_for_each_head()
    {
        using var scope = Ops.Scope();
        var heads = new DeltaHeads(ManySigns, 16, ManySigns, 32);
        var rows = Ops.Zeros(Ops.Cpu, Tokens, heads.RowWidth);
        var chains = Chain.All([0, Tokens], null);

        var result = AssertProgress(() => SerialDeltaRule.Instance.Forward(rows, heads, chains, null));
        AssertProgress(() => SerialDeltaRule.Instance.Backward(result, rows, heads, chains));
    }

    private static T AssertProgress<T>(Func<T> kernel)
    {
        var before = Progress.Count;
        var result = kernel();
        Assert.InRange(Progress.Count - before, ManySigns, long.MaxValue);
        return result;
    }
}
