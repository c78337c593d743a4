using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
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

    /// <summary>Whether the run's grain removes the file when the run stops.</summary>
    [JsonPropertyName(RunHolder.TemporaryKey), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTemporary { get; init; }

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

    /// <summary>Whether a run's folder names this cluster. It may still do so after the run has stopped.</summary>
    public static bool Names(RunFolder folder, ClusterAddress cluster) =>
        Find(folder) is { ProcessId: Elsewhere } address && $"{address.Cluster}" == $"{cluster}";

    /// <summary>Whether a run's folder still names a cluster that has stopped the run.</summary>
    public static bool IsStale(RunFolder folder, ClusterAddress cluster, RunStatus status) =>
        status.State is RunState.Cancelled or RunState.Failed && Names(folder, cluster);

    /// <summary>Names the cluster in a run that no console has started, for as long as it is under way. Otherwise a
    /// console would take the run for stopped, and could execute it a second time.</summary>
    public static async Task WriteTemporary(RunFolder folder, ClusterAddress cluster, IRunGrain run)
    {
        // This process may not see the folder. An address that a console has left also names its certificates.
        if (!RunMarker.IsRun(folder) || Names(folder, cluster))
            return;
        new RunAddress(folder.Id, Elsewhere, cluster, "") { IsTemporary = true }.Write(folder);
        // The run may have failed before the file was there.
        if (IsStale(folder, cluster, await ClusterAddress.Insist(run.GetStatus)))
            RunHolder.RemoveTemporary(folder);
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
