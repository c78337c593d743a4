using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Native;

/// <summary>A GPU's properties as NVIDIA's driver reports them. The query uses no GPU memory.</summary>
/// <param name="Driver">The newest version of CUDA that the driver supports.</param>
public sealed record CudaCard(string Name, long Bytes, Version Capability, Version Driver)
{
    private const int Success = 0, CapabilityMajor = 75, CapabilityMinor = 76, LongestName = 256;

    /// <summary>Whether it computes in bfloat16 at full speed, as cards do from Ampere on.</summary>
    public bool HasBFloat16 => Capability.Major >= 8;

    /// <param name="device"><c>cuda:N</c>, counted as LibTorch counts.</param>
    /// <returns>Null for a CPU, or if there is no driver or no such card.</returns>
    public static unsafe CudaCard? Of(string device)
    {
        if (device.Split(':') is not ["cuda", var number] || !int.TryParse(number, out var ordinal)
            || !NativeLibrary.TryLoad(OperatingSystem.IsWindows() ? "nvcuda.dll" : "libcuda.so.1", out var driver))
            return null;
        var initialize = (delegate* unmanaged<uint, int>)NativeLibrary.GetExport(driver, "cuInit");
        var find = (delegate* unmanaged<int*, int, int>)NativeLibrary.GetExport(driver, "cuDeviceGet");
        var nameOf = (delegate* unmanaged<sbyte*, int, int, int>)NativeLibrary.GetExport(driver, "cuDeviceGetName");
        var bytesOf = (delegate* unmanaged<nuint*, int, int>)NativeLibrary.GetExport(driver, "cuDeviceTotalMem_v2");
        var attribute = (delegate* unmanaged<int*, int, int, int>)NativeLibrary.GetExport(driver, "cuDeviceGetAttribute");
        var versionOf = (delegate* unmanaged<int*, int>)NativeLibrary.GetExport(driver, "cuDriverGetVersion");
        var name = stackalloc sbyte[LongestName];
        int card, major, minor, version;
        nuint bytes;
        if (initialize(0) != Success || find(&card, ordinal) != Success || nameOf(name, LongestName, card) != Success
            || bytesOf(&bytes, card) != Success || versionOf(&version) != Success
            || attribute(&major, CapabilityMajor, card) != Success || attribute(&minor, CapabilityMinor, card) != Success)
            return null;
        return new CudaCard(new string(name), (long)bytes, new Version(major, minor), new Version(version / 1000, version % 1000 / 10));
    }
}
