using System.ComponentModel;
using System.Diagnostics;

namespace SelfJudge.Client;

internal static class Browser
{
    private static readonly string[] SignsOfBrowser = ["DISPLAY", "WAYLAND_DISPLAY", "BROWSER", "WSL_DISTRO_NAME"];

    // On a server, xdg-open would print its errors among ours, or start a text browser in this terminal.
    private static bool IsAvailable => !OperatingSystem.IsLinux()
        || SignsOfBrowser.Any(variable => Environment.GetEnvironmentVariable(variable) is { Length: > 0 });

    public static void Open(Uri address)
    {
        if (!TryOpen(address))
            Console.Error.WriteLine($"--open: no browser could be started; open {address} yourself");
    }

    public static bool TryOpen(Uri address)
    {
        if (!IsAvailable)
            return false;
        try
        {
            Process.Start(new ProcessStartInfo($"{address}") { UseShellExecute = true })?.Dispose();
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
