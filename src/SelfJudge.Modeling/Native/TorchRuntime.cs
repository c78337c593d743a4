using System.Runtime.InteropServices;
using SelfJudge.Modeling.Files;
using TorchSharp;

namespace SelfJudge.Modeling.Native;

/// <summary>
/// Loads LibTorch before its first use. TorchSharp's native library asks for GCC 13's libstdc++ though GCC 11's will
/// do, so Debian 12, Ubuntu 22.04 and RHEL 9 refuse to load it. There, and only there, a copy that asks for less is
/// loaded in its place. Neither the package cache nor the system is touched.
/// </summary>
public static class TorchRuntime
{
    private const string TorchSharpLibrary = "libLibTorchSharp.so";
    private const string UnusedVersion = "GLIBCXX_3.4.32";

    // In the order in which they need each other. The name of the OpenMP library carries a hash.
    private static readonly string[] Dependencies = ["libgomp-*.so*", "libc10.so", "libtorch_cpu.so", "libtorch.so"];
    private static readonly Lock Loading = new();
    private static volatile bool _isLoaded;

    /// <summary>Whether LibTorch came with its CUDA libraries (<c>-p:TorchBackend=cuda</c>). Loads nothing.</summary>
    public static bool IsCudaBuild { get; } = TorchPlatform.Current.Has("torch_cuda");

    /// <summary>Why LibTorch cannot be loaded on this machine, determined without loading it; null if no problem is known.</summary>
    public static string? Problem => TorchPlatform.Current.Problem;

    /// <summary>
    /// Loads LibTorch once; later calls do nothing. Every CPU worker has one intra-op thread: several workers over
    /// the same weights beat one worker with several threads on models small enough for a CPU.
    /// </summary>
    /// <exception cref="DllNotFoundException">LibTorch is not in the output folder, or cannot be loaded on this system.</exception>
    public static void EnsureLoaded()
    {
        if (_isLoaded)
            return;
        // What fails, for want of room for the copy for example, is tried again the next time.
        lock (Loading)
            if (!_isLoaded)
            {
                Load();
                _isLoaded = true;
            }
    }

    /// <summary>Limits LibTorch to one intra-op thread, because workers divide the work themselves. The setting applies to the calling
    /// thread.</summary>
    public static void UseOneThread()
    {
        EnsureLoaded();
#pragma warning disable RS0030 // The one place where threads are set.
        torch.set_num_threads(1);
#pragma warning restore RS0030
    }

    private static void Load()
    {
        if (Problem is { } problem)
            throw new DllNotFoundException(problem);
        NativeHeap.KeepFreed();
        TorchPlatform.Current.LoadOpenMp();
        if (OperatingSystem.IsLinux())
            LoadOnLinux(TorchPlatform.Current.Folder, PatchFolder());
#pragma warning disable RS0030 // For whoever computes outside of a model host; before any tensor is made.
        torch.set_num_threads(1);
#pragma warning restore RS0030
    }

    /// <summary>Loads the libraries found in <paramref name="nativeFolder"/>, keeping a patched copy in <paramref name="patchFolder"/> if
    /// one is needed.</summary>
    internal static void LoadOnLinux(string nativeFolder, string patchFolder)
    {
        var original = Path.Combine(nativeFolder, TorchSharpLibrary);
        if (!File.Exists(original))
            return; // A CUDA or framework-specific layout: TorchSharp finds its own libraries.
        foreach (var pattern in Dependencies)
            foreach (var file in Directory.GetFiles(nativeFolder, pattern))
                LoadLibrary(file);
        if (NativeLibrary.TryLoad(original, out _))
            return;
        LoadLibrary(PatchedCopy(original, patchFolder));
    }

    /// <summary>
    /// Writes the patched copy of <paramref name="original"/> and returns its path. A copy that is already there is
    /// used only if it is byte for byte what would be written. Safe when several processes start at once: each writes
    /// a file of its own and renames it into place.
    /// </summary>
    internal static string PatchedCopy(string original, string folder)
    {
        var bytes = File.ReadAllBytes(original);
        if (ElfVersionNeeds.MakeWeak(bytes, UnusedVersion) == 0)
            throw new DllNotFoundException(
                $"{original} cannot be loaded, and a missing {UnusedVersion} is not the cause: run ldd on it to see what is missing");
        // Only condition_variable::wait has this version. The older one differs only when its thread is cancelled.
        ElfVersionNeeds.Lower(bytes, "GLIBCXX_3.4.30", "GLIBCXX_3.4.11");
        Directory.CreateDirectory(folder);
        var target = Path.Combine(folder, TorchSharpLibrary);
        if (File.Exists(target) && File.ReadAllBytes(target).AsSpan().SequenceEqual(bytes))
            return target;
        var written = Path.Combine(folder, $"{TorchSharpLibrary}.{Environment.ProcessId}.{Guid.NewGuid():N}");
        try
        {
            File.WriteAllBytes(written, bytes);
            File.Move(written, target, overwrite: true);
        }
        finally
        {
            File.Delete(written);
        }
        return target;
    }

    private static void LoadLibrary(string file)
    {
        try
        {
            NativeLibrary.Load(file);
        }
        catch (DllNotFoundException e)
        {
            // The runtime's general advice comes first, and the linker's reason last.
            var reason = e.Message.TrimEnd().Split('\n')[^1];
            throw new DllNotFoundException("LibTorch cannot be loaded. It needs at least glibc 2.34 and GCC 11's "
                + $"libstdc++, as in RHEL 9, Ubuntu 22.04 and Debian 12. The system says: {reason}");
        }
    }

    private static string PatchFolder() => OwnData.Folder($"torchsharp-{typeof(torch).Assembly.GetName().Version}");
}
