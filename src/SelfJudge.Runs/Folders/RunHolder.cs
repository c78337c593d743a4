using System.Diagnostics;
using System.Text.Json;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Runs.Folders;

/// <summary>The process or cluster that executes a run, according to the run's folder.</summary>
/// <param name="Pages">The pages of the executing process; null if a cluster executes the run, or the process has none yet.</param>
public sealed record RunHolder(bool IsCluster, Uri? Pages)
{
    internal const string TemporaryKey = "temporary";

    /// <summary>Null if nobody executes the run.</summary>
    public static RunHolder? Of(RunFolder folder)
    {
        if (!File.Exists(folder.Address) || File.Exists(folder.Result))
            return null;
        try
        {
            var address = JsonElement.Parse(BusyFiles.ReadAllText(folder.Address));
            var id = address.GetProperty("process_id").GetInt32();
            using var process = id == 0 ? null : Process.GetProcessById(id);
            return new RunHolder(process is null, Uri.TryCreate($"{address.GetProperty("dashboard")}", UriKind.Absolute, out var pages)
                && pages is { IsLoopback: true, Scheme: "http" } ? pages : null);
        }
        catch (Exception e) when (e is IOException or JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or ArgumentException)
        {
            return null; // The file or its process is gone.
        }
    }

    /// <summary>Removes an address that was meant to last only until the run stops.</summary>
    internal static void RemoveTemporary(RunFolder folder)
    {
        try
        {
            if (File.Exists(folder.Address)
                && JsonElement.Parse(BusyFiles.ReadAllText(folder.Address)).TryGetProperty(TemporaryKey, out _))
                BusyFiles.Delete(folder.Address);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException
            or InvalidOperationException)
        {
            // Consoles then ask the cluster, as they do about a detached run.
        }
    }
}
