using System.Runtime.InteropServices;
using SelfJudge.Modeling.Native;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Native;

[Collection(nameof(Alone))] // other tests give back freed memory when they unload a model
public sealed unsafe class NativeHeapTests
{
    private const int Blocks = 32, BlockBytes = 16 << 20;

    private const long Most = (long)Blocks * BlockBytes / 2;

    [Fact]
    public void What_is_freed_stays_with_the_process_until_it_is_given_back()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the heap of glibc is Linux's");
        NativeHeap.KeepFreed();
        NativeHeap.GiveBack();
        var blocks = new nint[Blocks];
        for (var i = 0; i < Blocks; i++)
        {
            blocks[i] = (nint)NativeMemory.AlignedAlloc(BlockBytes, 64); // as LibTorch does
            NativeMemory.Fill((void*)blocks[i], BlockBytes, 1);
        }
        foreach (var block in blocks)
            NativeMemory.AlignedFree((void*)block);
        Assert.True(blocks.Sum(ResidentBytes) > Most);
        NativeHeap.GiveBack();
        Assert.True(blocks.Sum(ResidentBytes) < Most);
    }

    // Of the block's own pages: the size of the whole process also changes while the runtime gives back what earlier tests took.
    private static long ResidentBytes(nint block)
    {
        var page = Environment.SystemPageSize;
        var pages = new byte[BlockBytes / page - 1];
        var isMapped = InCore((block + page - 1) / page * page, (nuint)(pages.Length * page), pages) == 0;
        return isMapped ? (long)page * pages.Count(state => (state & 1) == 1) : 0;
    }

    [DllImport("libc", EntryPoint = "mincore")]
    private static extern int InCore(nint start, nuint bytes, [Out] byte[] pages);
}
