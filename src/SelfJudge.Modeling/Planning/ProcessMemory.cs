using SelfJudge.Modeling.Native;

namespace SelfJudge.Modeling.Planning;

/// <summary>Resident memory of this process, as Linux counts it.</summary>
public static class ProcessMemory
{
    private const string ClearReferences = "/proc/self/clear_refs";

    /// <summary>Bytes resident now; null where the system does not say.</summary>
    public static long? Resident => SystemMemory.OfProcess("VmRSS:");

    /// <summary>The most bytes resident at once since the start, or since <see cref="ResetPeak"/>; null where the system does not
    /// say.</summary>
    public static long? Peak => SystemMemory.OfProcess("VmHWM:");

    /// <summary>Resets the peak to the current resident size. Returns whether the system allows that.</summary>
    public static bool ResetPeak()
    {
        try
        {
            File.WriteAllText(ClearReferences, "5");
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
