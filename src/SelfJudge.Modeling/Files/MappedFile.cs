using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Files;

/// <summary>A file that is read through a memory map. Its spans are valid until it is disposed.</summary>
internal sealed unsafe partial class MappedFile : IDisposable
{
    // A model that is copied out of its file would otherwise count twice in the process's memory.
    private const long MostResident = 64 << 20;

    // MADV_DONTNEED of madvise(2). The pages come back if they are read again.
    private const int NotNeeded = 4;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private byte* _start;
    private long _read;

    public MappedFile(string path)
    {
        var stream = File.OpenRead(path);
        Length = stream.Length;
        _file = MemoryMappedFile.CreateFromFile(stream, null, 0, MemoryMappedFileAccess.Read, HandleInheritability.None, leaveOpen: false);
        _view = _file.CreateViewAccessor(0, 0, MemoryMappedFileAccess.Read);
        _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _start);
    }

    public long Length { get; }

    public ReadOnlySpan<byte> Bytes(long first, int count)
    {
        ObjectDisposedException.ThrowIf(_start == null, this);
        ArgumentOutOfRangeException.ThrowIfNegative(first);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(first, Length - count);
        if (Interlocked.Add(ref _read, count) % MostResident < count && OperatingSystem.IsLinux())
            _ = Advise((nint)_start, (nuint)Length, NotNeeded);
        return new(_start + _view.PointerOffset + first, count);
    }

    public void Dispose()
    {
        if (_start != null)
            _view.SafeMemoryMappedViewHandle.ReleasePointer();
        _start = null;
        _view.Dispose();
        _file.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nint start, nuint bytes, int advice);
}
