using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Native;

/// <summary>
/// The heap of native code, from which LibTorch takes the memory of tensors. By itself glibc returns what is freed to the system at
/// once where it is large, and a step of training takes the same again: the system hands it out page by page, filled with zeros, which
/// takes up to a third of the step. Elsewhere than on glibc nothing is changed.
/// </summary>
internal static partial class NativeHeap
{
    // Of mallopt(3).
    private const int TrimThreshold = -1, TopPad = -2, MapThreshold = -3;
    private const int Never = -1;

    // MADV_HUGEPAGE of madvise(2).
    private const int HugePageAdvice = 14;

    /// <summary>The bytes of a huge page.</summary>
    public const long HugePage = 2 << 20;

    // What the heap of a thread may grow to.
    private const int HeapBytes = 64 << 20;

    /// <summary>From now on what is freed stays with the process, until <see cref="GiveBack"/>.</summary>
    public static void KeepFreed()
    {
        if (!OperatingSystem.IsLinux() || !NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "mallopt", out _))
            return;
        _ = SetOption(TrimThreshold, Never);
        _ = SetOption(TopPad, HeapBytes);
        _ = SetOption(MapThreshold, int.MaxValue);
    }

    /// <summary>
    /// Asks for huge pages behind memory that is about to be written. Most distributions give them only on request. They are handed out
    /// several times as fast as small ones, and in a virtual machine they are also read faster.
    /// </summary>
    public static void PreferHugePages(nint start, long bytes)
    {
        long first = (start + HugePage - 1) / HugePage * HugePage, end = (start + bytes) / HugePage * HugePage;
        if (end > first && OperatingSystem.IsLinux())
            _ = Advise((nint)first, (nuint)(end - first), HugePageAdvice);
    }

    /// <summary>Returns all that is free to the system.</summary>
    public static void GiveBack()
    {
        if (OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out _))
            _ = Trim(0);
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nint start, nuint bytes, int advice);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint pad);
}
