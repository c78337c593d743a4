using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Native;
using SelfJudge.Modeling.Tensors;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Hosting;

/// <summary>What a host computes on and with.</summary>
/// <param name="Description"><c>cpu</c>, or <c>cuda:N</c>; and, where it rounds activations, that it does.</param>
/// <param name="Torch">The device of tensors.</param>
/// <param name="FrozenType">The type of weights that are not trained.</param>
/// <param name="Workers">Among which a batch is divided; a GPU has one.</param>
internal sealed record HostDevice(string Description, Device Torch, ScalarType FrozenType, IKernels Kernels, int Workers)
{
    /// <summary>Whether it computes with our own kernels for a processor, whatever it rounds.</summary>
    public bool IsCpu => !Kernels.AreForGpu;

    /// <summary>The memory of a GPU; null for a CPU, and where the driver does not say.</summary>
    public long? Bytes { get; init; }

    /// <summary>Whether it samples and judges in eight bits.</summary>
    public bool HasEightBits { get; init; }

    /// <summary>Makes a recorder of decoding steps; null if they are not recorded.</summary>
    public Func<IGraphRecorder>? Graphs { get; init; }

    /// <summary>Whether frozen weights are held in bfloat16. A card that is not known is taken to have it.</summary>
    public static bool IsHalved(WeightDtype dtype, bool isCpu, CudaCard? card) =>
        dtype == WeightDtype.Auto ? !isCpu && card?.HasBFloat16 != false : dtype != WeightDtype.Float32;

    /// <summary>The device that options name, with LibTorch loaded.</summary>
    /// <exception cref="DeviceException">There is no such device, or it cannot compute with the type of weights.</exception>
    public static HostDevice Open(ModelHostOptions options)
    {
        var device = TorchDevices.Resolve(options.Device);
        if (WeightDtypes.Problem(options.Dtype, device) is { } problem)
            throw new DeviceException($"dtype {options.Dtype}: {problem}");
        TorchRuntime.EnsureLoaded();
        var isCpu = device == TorchDevices.Cpu;
        var rounds = options.Dtype == WeightDtype.Rounded;
        var card = CudaCard.Of(device);
        return new HostDevice(
            WeightDtypes.NoteOn(options.Dtype) is { } note ? $"{device}, {note}" : device,
            Ops.DeviceNamed(device),
            IsHalved(options.Dtype, isCpu, card) ? ScalarType.BFloat16 : ScalarType.Float32,
            options.Kernels ?? (rounds ? CpuKernels.Rounding : isCpu ? CpuKernels.Instance : TorchKernels.Instance),
            isCpu ? options.Workers : 1)
        {
            Bytes = card?.Bytes,
            HasEightBits = options.Dtype == WeightDtype.Int8,
            Graphs = options.Graphs ?? (options.UsesCudaGraphs && !isCpu ? CudaGraphs.On(device) : null),
        };
    }
}
