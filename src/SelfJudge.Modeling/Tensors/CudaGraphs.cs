using System.Runtime.InteropServices;
using SelfJudge.Modeling.Native;

namespace SelfJudge.Modeling.Tensors;

/// <summary>
/// CUDA graphs that share one pool of memory. TorchSharp has no binding for them, so this calls LibTorch's C++ functions by their mangled
/// names. An exception in one of those ends the process, which is why graphs are used only on request.
/// </summary>
internal sealed unsafe class CudaGraphs(CudaGraphs.Library library) : IGraphRecorder
{
    public const string Variable = "SELFJUDGE_CUDA_GRAPHS";

    // Far more than an at::cuda::CUDAGraph takes; the library does not export its size.
    private const int GraphBytes = 16 << 10;

    // cudaStreamCaptureModeThreadLocal: other threads may go on using CUDA, as the finalizer does.
    private const int OnlyThisThread = 1;

    private readonly Words _pool = library.NewPool();
    private readonly List<nint> _graphs = [];

    /// <exception cref="DeviceException">The device is not the first, or LibTorch lacks one of the functions.</exception>
    public static Func<IGraphRecorder> On(string device)
    {
        // LibTorch captures on the thread's current device, which TorchSharp cannot set.
        if (device != "cuda:0")
            throw new DeviceException($"{Variable} works on cuda:0 only: choose the GPU with CUDA_VISIBLE_DEVICES");
        TorchRuntime.EnsureLoaded();
        NativeLibrary.TryLoad("libtorch_cuda", typeof(TorchSharp.torch).Assembly, null, out var handle);
        var library = new Library(handle);
        return () => new CudaGraphs(library);
    }

    public Action Record(Action work)
    {
        var (usual, graph) = (library.CurrentStream(0), (nint)NativeMemory.AllocZeroed(GraphBytes));
        library.Construct(graph, 0);
        _graphs.Add(graph);
        library.Synchronize();
        library.SetStream(library.CaptureStream);
        try
        {
            work(); // cuBLAS sets itself up for a stream at its first use, which cannot be captured
            library.BeginCapture(graph, _pool, OnlyThisThread);
            try
            {
                work();
            }
            finally
            {
                library.EndCapture(graph);
            }
        }
        finally
        {
            library.Synchronize();
            library.SetStream(usual);
        }
        return () =>
        {
            ObjectDisposedException.ThrowIf(_graphs.Count == 0, this);
            library.Replay(graph);
        };
    }

    public void Dispose()
    {
        foreach (var graph in _graphs)
        {
            library.Destruct(graph);
            NativeMemory.Free((void*)graph);
        }
        _graphs.Clear();
    }

    /// <summary>A c10::cuda::CUDAStream or the id of a pool: 16 bytes that are passed by value.</summary>
    internal readonly record struct Words(ulong First, ulong Second);

    /// <summary>The functions, all looked up before the first is called.</summary>
    internal sealed class Library(nint handle)
    {
        public readonly delegate* unmanaged<nint, byte, void> Construct =
            (delegate* unmanaged<nint, byte, void>)Export(handle, "_ZN2at4cuda9CUDAGraphC1Eb");

        public readonly delegate* unmanaged<nint, void> Destruct =
            (delegate* unmanaged<nint, void>)Export(handle, "_ZN2at4cuda9CUDAGraphD1Ev");

        public readonly delegate* unmanaged<nint, Words, int, void> BeginCapture = (delegate* unmanaged<nint, Words, int, void>)
            Export(handle, "_ZN2at4cuda9CUDAGraph13capture_beginESt4pairIyyE21cudaStreamCaptureMode");

        public readonly delegate* unmanaged<nint, void> EndCapture =
            (delegate* unmanaged<nint, void>)Export(handle, "_ZN2at4cuda9CUDAGraph11capture_endEv");

        public readonly delegate* unmanaged<nint, void> Replay =
            (delegate* unmanaged<nint, void>)Export(handle, "_ZN2at4cuda9CUDAGraph6replayEv");

        public readonly delegate* unmanaged<Words> NewPool = (delegate* unmanaged<Words>)Export(handle, "_ZN2at4cuda17graph_pool_handleEv");

        public readonly delegate* unmanaged<sbyte, Words> CurrentStream =
            (delegate* unmanaged<sbyte, Words>)Export(handle, "_ZN3c104cuda20getCurrentCUDAStreamEa");

        public readonly delegate* unmanaged<Words, void> SetStream =
            (delegate* unmanaged<Words, void>)Export(handle, "_ZN3c104cuda20setCurrentCUDAStreamENS0_10CUDAStreamE");

        public readonly delegate* unmanaged<void> Synchronize =
            (delegate* unmanaged<void>)Export(handle, "_ZN3c104cuda18device_synchronizeEv");

        /// <summary>The default stream cannot be captured. One other serves for all graphs, because each takes a workspace.</summary>
        public readonly Words CaptureStream =
            ((delegate* unmanaged<byte, sbyte, Words>)Export(handle, "_ZN3c104cuda17getStreamFromPoolEba"))(0, 0);

        private static nint Export(nint handle, string name) =>
            handle != 0 && NativeLibrary.TryGetExport(handle, name, out var address) ? address
            : throw new DeviceException($"this LibTorch has no CUDA graphs that can be called ({name} is missing): unset {Variable}");
    }
}
