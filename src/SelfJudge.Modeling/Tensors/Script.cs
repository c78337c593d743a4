#pragma warning disable RS0030 // This file is the door to TorchScript that the banned symbols point to.
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using SelfJudge.Modeling.Native;
using TorchSharp;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Tensors;

/// <summary>
/// Functions in TorchScript. One call runs many operations without a return to .NET, frees each temporary after its last use, and reaches
/// operations that TorchSharp does not bind.
/// </summary>
internal sealed unsafe class Script
{
    private static readonly ConcurrentDictionary<string, Lazy<Script>> Compiled = [];
    private static readonly delegate* unmanaged<byte, void> SetOptimizing;

    private readonly jit.CompilationUnit _unit;

    static Script()
    {
        TorchRuntime.EnsureLoaded();
        // The optimizer fuses operations after a few calls, which changes the last bits: a policy would differ from its equal reference.
        SetOptimizing = (delegate* unmanaged<byte, void>)Export(
            "_ZN5torch3jit24setGraphExecutorOptimizeEb", "?setGraphExecutorOptimize@jit@torch@@YAX_N@Z");
        // cuDNN's attention makes a plan for every new shape, and our batches rarely repeat one. Flash attention needs none.
        var context = Export("_ZN2at13globalContextEv", "?globalContext@at@@YAAEAVContext@1@XZ");
        var set = Export("_ZN2at7Context14setSDPUseCuDNNEb", "?setSDPUseCuDNN@Context@at@@QEAAX_N@Z");
        if (context != 0 && set != 0)
            ((delegate* unmanaged<nint, byte, void>)set)(((delegate* unmanaged<nint>)context)(), 0);
    }

    private Script(string source) => _unit = jit.compile(source);

    public static bool IsOptimizerOff => SetOptimizing is not null;

    /// <summary>The functions of a source. Each source is compiled once in a process.</summary>
    public static Script Of(string source) => Compiled.GetOrAdd(source, _ => new(() => new Script(source))).Value;

    /// <summary>The text of one of this assembly's <c>.torchscript</c> files.</summary>
    public static string Source(string name)
    {
        using var reader = new StreamReader(typeof(Script).Assembly.GetManifestResourceStream($"{name}.torchscript")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <param name="arguments">Each a tensor, an array of tensors, an int, a bool, a float or null.</param>
    /// <returns>The function's one tensor, in the current scope.</returns>
    public Tensor Call(string function, params object?[] arguments)
    {
        Ops.RequireScope();
        if (SetOptimizing is not null)
            SetOptimizing(0); // LibTorch keeps this for each thread
        // TorchSharp would make temporary scalars of floats, which the collector can free during the call.
        var passed = Array.ConvertAll(arguments, argument => argument is float number ? (Scalar)(double)number : argument);
        var result = (Tensor)_unit.invoke(function, passed);
        foreach (var scalar in passed.OfType<Scalar>())
            scalar.Dispose();
        return result;
    }

    // A C++ function, by the names that GCC and Microsoft's compiler give it.
    private static nint Export(string gcc, string microsoft)
    {
        var name = OperatingSystem.IsWindows() ? microsoft : gcc;
        var file = TorchPlatform.Current.FileName("torch_cpu");
        return NativeLibrary.TryLoad(file, typeof(torch).Assembly, null, out var library)
            && NativeLibrary.TryGetExport(library, name, out var address) ? address : 0;
    }
}
