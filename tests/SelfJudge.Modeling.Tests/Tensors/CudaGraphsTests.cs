using System.Diagnostics;
using System.Runtime.InteropServices;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Tensors;

/// <summary>The mangled names and calling conventions, against a C++ compiler. What CUDA does with the calls only a GPU can show.</summary>
public sealed unsafe class CudaGraphsTests
{
    private const string Compiler = "/usr/bin/g++";

    [Fact]
    public void Work_is_done_once_and_then_captured_on_a_stream_of_its_own()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists(Compiler), "needs g++");
        using var folder = new TemporaryFolder();
        var source = Path.Combine(AppContext.BaseDirectory, "Tensors", "cuda-graphs.cpp");
        using var compiler = Process.Start(Compiler, ["-std=c++17", "-shared", "-fPIC", source, "-o", folder.In("graphs.so")]);
        compiler.WaitForExit();
        Assert.Equal(0, compiler.ExitCode);
        var library = NativeLibrary.Load(folder.In("graphs.so"));
        void Work() => ((delegate* unmanaged<void>)NativeLibrary.GetExport(library, "work"))();

        var (graphs, runs) = (new CudaGraphs(new(library)), 0);
        var replay = graphs.Record(Work);
        replay();
        Assert.Throws<IOException>(() => graphs.Record(() => _ = ++runs == 2 ? throw new IOException() : 0));
        graphs.Dispose();
        Assert.Throws<ObjectDisposedException>(replay);
        Assert.Equal(
            "synchronize;stream 7;work;begin g1 in 3/5 mode 1;work;end g1;synchronize;stream 0;replay g1;"
            + "synchronize;stream 7;begin g2 in 3/5 mode 1;end g2;synchronize;stream 0;free g1;free g2;",
            Marshal.PtrToStringUTF8(((delegate* unmanaged<nint>)NativeLibrary.GetExport(library, "calls"))()));
    }

    [Theory]
    [InlineData("cuda:1", "choose the GPU with CUDA_VISIBLE_DEVICES")]
    [InlineData("cuda:0", "is missing): unset SELFJUDGE_CUDA_GRAPHS")]
    public void What_cannot_have_graphs_is_refused(string device, string advice) =>
        Assert.EndsWith(advice, Assert.Throws<DeviceException>(() => CudaGraphs.On(device)).Message, StringComparison.Ordinal);
}
