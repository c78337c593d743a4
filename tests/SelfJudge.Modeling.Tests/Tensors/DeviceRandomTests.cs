using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests.Tensors;

public sealed class DeviceRandomTests
{
    [Theory]
    [InlineData(1ul, 7)]
    [InlineData(0xFEDCBA98_F6543210, 1000)]
    [InlineData(0x7EDCBA98_76543210ul, (4 << 20) + 3)] // more than one block
    public void A_device_draws_the_numbers_of_the_host(ulong seed, int count)
    {
        using var scope = Ops.Scope();
        var drawn = Ops.Zeros(Ops.Cpu, count);
        DeviceRandom.FillNormal(drawn, seed, 0.02f);
        TestModels.AssertClose(TestModels.Randoms(count, seed, 0.02f), Ops.Floats(drawn), 1e-8f);
    }
}
