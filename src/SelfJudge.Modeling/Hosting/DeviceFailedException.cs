using System.Runtime.InteropServices;

namespace SelfJudge.Modeling.Hosting;

/// <summary>A GPU has reported an error, after which CUDA computes nothing more in that process.</summary>
public sealed class DeviceFailedException(string message) : InvalidOperationException(message)
{
    /// <summary>The failure without LibTorch's stack traces; null if it is of another kind.</summary>
    internal static DeviceFailedException? Of(Exception failure, string host) =>
        failure is ExternalException && Array.Find(failure.Message.Split('\n'), IsError) is { } line
            ? new($"the GPU of model host {host} has failed ({line[line.IndexOf("CUDA error", StringComparison.Ordinal)..].Trim()}): "
                + "restart the program, and check the card with 'selfjudge doctor'")
            : null;

    // Running out of memory passes.
    private static bool IsError(string line) => line.Contains("CUDA error", StringComparison.Ordinal)
        && !line.Contains("out of memory", StringComparison.Ordinal) && !line.Contains("ALLOC_FAILED", StringComparison.Ordinal);
}
