using System.Runtime.CompilerServices;

namespace SelfJudge.Tests.Shared;

/// <summary>Keeps tests, and the programs that they start, away from the Hugging Face hub and from their user's own folders.</summary>
internal static class TestEnvironment
{
    [ModuleInitializer]
    internal static void Use()
    {
        Environment.SetEnvironmentVariable("HF_HUB_OFFLINE", "1");
        Environment.SetEnvironmentVariable("HF_HUB_CACHE", Path.Combine(AppContext.BaseDirectory, "no-hub-cache"));
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", Path.Combine(AppContext.BaseDirectory, "state"));
        Environment.SetEnvironmentVariable("SELFJUDGE_CLUSTER", null);
        // On macOS /var is a link, and a program that starts below it prints paths with the link resolved.
        if (OperatingSystem.IsMacOS() && Path.GetTempPath().StartsWith("/var/", StringComparison.Ordinal))
            Environment.SetEnvironmentVariable("TMPDIR", $"/private{Path.GetTempPath()}");
        // The programs live for seconds, and would spend a quarter of that on recompiling every method that is called 30 times.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x1000");
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
    }
}
