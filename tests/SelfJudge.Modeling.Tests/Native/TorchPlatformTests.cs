using System.Runtime.InteropServices;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Tests.Native;

public sealed class TorchPlatformTests
{
    private readonly List<string> _tried = [];

    [Theory]
    [InlineData("linux", Architecture.X64, "")]
    [InlineData("osx", Architecture.Arm64, "")]
    [InlineData("win", Architecture.X64, "")]
    [InlineData("win", Architecture.Arm64, "LibTorchSharp.dll torch_cpu.dll")]
    [InlineData("linux", Architecture.Arm64, "libLibTorchSharp.so libtorch_cpu.so")]
    public void A_machine_with_libraries_may_try_them(string system, Architecture processor, string files) =>
        Assert.Null(Machine(system, processor, files).Problem);

    [Theory]
    [InlineData("linux", Architecture.Arm64, "for linux-arm64: use --cluster")]
    [InlineData("osx", Architecture.X64, "for osx-x64: use --cluster")]
    [InlineData("win", Architecture.Arm64, "libtorch-cpu-win-arm64")]
    [InlineData("win", Architecture.X64, "Visual C++ runtime, and msvcp140.dll is missing")]
    public void Any_other_is_told_what_to_do(string system, Architecture processor, string advice) =>
        Assert.Contains(advice, Machine(system, processor, "LibTorchSharp.dll", failing: "msvcp140.dll").Problem);

    [Fact]
    public void A_Mac_loads_the_shipped_OpenMP_first_and_never_beside_Homebrews()
    {
        var mac = Machine("osx", Architecture.Arm64);
        (mac with { Exists = file => file == "/opt/homebrew/opt/libomp/lib/libomp.dylib" }).LoadOpenMp();
        Assert.Empty(_tried);
        mac.LoadOpenMp();
        Assert.Equal(["libomp.dylib", "libLibTorchSharp.dylib"], _tried);
    }

    [Theory]
    [InlineData("libomp.dylib")]
    [InlineData("libLibTorchSharp.dylib")]
    public void A_Mac_on_which_that_fails_is_sent_to_Homebrew(string failing) =>
        Assert.EndsWith("run 'brew install libomp'",
            Assert.Throws<DllNotFoundException>(Machine("osx", Architecture.Arm64, "", failing).LoadOpenMp).Message);

    [Fact]
    public void This_platforms_LibTorch_lets_us_turn_the_optimizer_off() => Assert.True(Script.IsOptimizerOff);

    private TorchPlatform Machine(string system, Architecture processor, string files = "", string failing = "") =>
        new(system, processor, file => files.Split(' ').Contains(Path.GetFileName(file)), library =>
        {
            _tried.Add(Path.GetFileName(library));
            return _tried[^1] != failing;
        });
}
