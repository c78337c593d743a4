using System.Diagnostics;
using System.Runtime.InteropServices;

namespace SelfJudge.Client.Cluster;

internal static class ThisProgram
{
    /// <summary>Starts this program again, with pipes for its input and output.</summary>
    public static Process Start(IEnumerable<string> arguments)
    {
        if (OperatingSystem.IsWindows())
            KeepStandardHandles();
        var program = Environment.ProcessPath!;
        string[] assembly = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [typeof(ThisProgram).Assembly.Location] : [];
        return Process.Start(new ProcessStartInfo(program, [.. assembly, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
        })!;
    }

    // A child on Windows would inherit our own pipes too, so a script that reads them would wait for the cluster's end.
    private static void KeepStandardHandles()
    {
        const int Input = -10, Output = -11, Error = -12, Inherit = 1;
        foreach (var stream in new[] { Input, Output, Error })
            _ = SetHandleInformation(GetStdHandle(stream), Inherit, 0);
    }

    [DllImport("kernel32")]
    private static extern nint GetStdHandle(int stream);

    [DllImport("kernel32")]
    private static extern int SetHandleInformation(nint handle, int mask, int flags);
}
