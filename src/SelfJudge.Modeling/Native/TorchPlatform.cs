using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Native;

/// <summary>Where LibTorch's files are on a platform, and what they need of it.</summary>
/// <param name="System">As in runtime identifiers: linux, win or osx.</param>
/// <param name="Exists">Whether a file exists.</param>
/// <param name="TryLoad">Loads a library, and says whether that worked.</param>
internal sealed record TorchPlatform(
    string System, Architecture Processor, Predicate<string> Exists, Predicate<string> TryLoad)
{
    private const string TorchSharp = "LibTorchSharp";
    private const string Linux = "linux", Windows = "win", Mac = "osx";
    private const string HomebrewOpenMp = "/opt/homebrew/opt/libomp/lib/libomp.dylib";

    private static readonly string[] VisualCpp = ["vcruntime140.dll", "vcruntime140_1.dll", "msvcp140.dll"];

    public static TorchPlatform Current { get; } = new(
        OperatingSystem.IsWindows() ? Windows : OperatingSystem.IsMacOS() ? Mac : Linux,
        RuntimeInformation.ProcessArchitecture,
        File.Exists,
        library => NativeLibrary.TryLoad(library, typeof(TorchPlatform).Assembly, null, out _));

    /// <summary>The program's own folder if it is built for one platform, else this platform's below it.</summary>
    public string Folder => Exists(Path.Combine(AppContext.BaseDirectory, FileName(TorchSharp)))
        ? AppContext.BaseDirectory
        : Path.Combine(AppContext.BaseDirectory, "runtimes", Identifier, "native");

    /// <summary>Why LibTorch cannot be loaded, as far as is known without trying; null if nothing is.</summary>
    public string? Problem => Identifier switch
    {
        "win-x64" when Array.Find(VisualCpp, library => !TryLoad(library)) is { } missing =>
            $"LibTorch needs the Visual C++ runtime, and {missing} is missing: run "
            + "'winget install Microsoft.VCRedist.2015+.x64'",
        "linux-x64" or "win-x64" or "osx-arm64" => null,
        _ when Has(TorchSharp) && Has("torch_cpu") => null,
        "win-arm64" => "this build has no LibTorch for Windows on Arm: add the package libtorch-cpu-win-arm64",
        _ => $"TorchSharp has no native library for {Identifier}: use --cluster with a silo on Linux x64, Windows or "
            + "macOS arm64",
    };

    private string Identifier => $"{System}-{Processor}".ToLowerInvariant();

    public string FileName(string library) => System switch
    {
        Windows => $"{library}.dll",
        Mac => $"lib{library}.dylib",
        _ => $"lib{library}.so",
    };

    public bool Has(string library) => Exists(PathOf(library));

    /// <summary>
    /// LibTorch for macOS names OpenMP by Homebrew's path. The copy that it ships has that path as its install name, so
    /// once it is loaded the system looks no further. Homebrew's is used where it exists: two copies abort a process.
    /// </summary>
    /// <exception cref="DllNotFoundException">The shipped copy did not do.</exception>
    public void LoadOpenMp()
    {
        if (System != Mac || Exists(HomebrewOpenMp))
            return;
        if (!TryLoad(PathOf("omp")) || !TryLoad(PathOf(TorchSharp)))
            throw new DllNotFoundException("LibTorch cannot be loaded with its own OpenMP library: check that this is "
                + "macOS 15 or later, and run 'brew install libomp'");
    }

    private string PathOf(string library) => Path.Combine(Folder, FileName(library));
}
