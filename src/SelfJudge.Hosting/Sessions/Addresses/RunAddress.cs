using System.Diagnostics;
using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.CommandLine;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Sessions;

/// <summary>How to reach the silo that executes a run: <c>silo.json</c> in the run's folder, while its process lives.</summary>
/// <param name="RunId">The key by which the silo knows the run.</param>
/// <param name="ProcessId">The process that holds the silo; <see cref="Elsewhere"/> where a cluster executes the run.</param>
/// <param name="Cluster">Null while its process is still on the way to a silo.</param>
/// <param name="Tls">In the file, what <see cref="Cluster"/> has of it.</param>
internal sealed record RunAddress(string RunId, int ProcessId, ClusterAddress? Cluster, string Dashboard, TlsFiles? Tls = null)
{
    public const int Elsewhere = 0;

    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict) { WriteIndented = true };

    /// <summary>Records that this process holds a folder, before it has a silo.</summary>
    public static RunAddress Starting(RunFolder folder) => new(folder.Id, Environment.ProcessId, null, "");

    public void Write(RunFolder folder) =>
        AtomicFolder.WriteFile(folder.Address, JsonSerializer.Serialize(this with { Tls = Cluster?.Tls }, Json));

    /// <summary>The address in a run's folder; null where none that can be read is written, or where the process that it names is
    /// gone.</summary>
    public static RunAddress? Find(RunFolder folder)
    {
        if (!File.Exists(folder.Address))
            return null;
        try
        {
            var address = JsonSerializer.Deserialize<RunAddress>(BusyFiles.ReadAllText(folder.Address), Json);
            return address is { ProcessId: Elsewhere, Cluster: not null } or { ProcessId: not Elsewhere }
                && (address.ProcessId == Elsewhere || IsAlive(address.ProcessId))
                ? address with { Cluster = address.Cluster is { } cluster ? cluster with { Tls = address.Tls } : null, Tls = null } : null;
        }
        // It may go at any moment, with the process.
        catch (Exception e) when (e is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Whether a run's folder names this cluster. It still does after a cancellation or a failure.</summary>
    public static bool Names(RunFolder folder, ClusterAddress cluster) =>
        Find(folder) is { ProcessId: Elsewhere } address && $"{address.Cluster}" == $"{cluster}";

    /// <summary>Removes a cluster's address from a run that it has stopped, so that the run can be deleted.</summary>
    public static void Release(RunFolder folder, ClusterAddress cluster, RunStatus status)
    {
        if (status.State is RunState.Cancelled or RunState.Failed && Names(folder, cluster))
            BusyFiles.Delete(folder.Address);
    }

    private static bool IsAlive(int process)
    {
        try
        {
            using var found = Process.GetProcessById(process);
            return !found.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
