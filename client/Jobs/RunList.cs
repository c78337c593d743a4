using System.Text.Json.Nodes;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Jobs;

/// <summary>A run as <c>runs</c> and <c>show</c> print it.</summary>
internal sealed record RunRow(string Run, string Recipe, string State, string Stage, int Step, int Steps, string Folder,
    IReadOnlyDictionary<string, double>? Metrics, JsonNode? Result = null);

/// <summary>Where runs stand, by their folders or by their cluster.</summary>
internal static class RunList
{
    /// <summary>The runs that the pages show too: those under <c>runs/</c>, and those that this user's consoles have started.</summary>
    /// <param name="except">The ids of runs to leave out.</param>
    public static async Task<IEnumerable<(string Id, RunRow Row)>> OfThisMachine(IEnumerable<string> except)
    {
        var folders = RunNames.All().Select(path => new RunFolder(Path.GetFullPath(path)))
            .Concat(KnownRuns.Below(RunNames.Root).Concat(KnownRuns.Noted()).OrderBy(f => f.Path, StringComparer.Ordinal));
        return await Task.WhenAll(folders.ExceptBy(except, folder => folder.Id)
            .Select(async folder => (folder.Id, await Row(folder.Path))));
    }

    public static string Word(RunState state) => $"{state}".ToLowerInvariant();

    public static async Task<IEnumerable<RunRow>> OfCluster(ClusterAddress cluster)
    {
        await using var session = await Session.Connect(cluster);
        return (await session.Grains.GetGrain<IClusterGrain>(0).Runs()).Select(RowOf);
    }

    public static RunRow RowOf(RunStatus r) => new(r.RunId, r.Name, StateOf(r), r.Stage, r.Step, r.StageSteps, r.Folder, r.Metrics);

    public static async Task<RunRow> ReadRow(RunFolder folder)
    {
        var summary = RunSummary.Read(folder);
        var state = summary.State == RunSummary.InCluster ? await AskCluster(folder) : summary.State;
        return new RunRow(folder.Name, summary.Recipe.Name, state, summary.Stage, summary.Step,
            summary.Recipe.Stages.FirstOrDefault(s => s.Name == summary.Stage)?.Steps ?? 0, Path.GetFullPath(folder.Path), summary.Figures);
    }

    // One run that cannot be read does not hide the others.
    private static async Task<RunRow> Row(string path)
    {
        try
        {
            return await ReadRow(new RunFolder(path));
        }
        catch (Exception e) when (e is RecipeException or InvalidDataException)
        {
            return new RunRow(Path.GetFileName(path), "", "damaged", "", 0, 0, Path.GetFullPath(path), null);
        }
    }

    public static async Task<string> AskCluster(RunFolder folder)
    {
        try
        {
            await using var connection = await RunConnection.Open(folder, null);
            return StateOf(await connection.GetStatus());
        }
        catch (Exception e) when (e is UserError or OrleansException or TimeoutException)
        {
            return $"{RunSummary.InCluster} that does not answer";
        }
    }

    private static string StateOf(RunStatus status) => status.Waiting ?? Word(status.State);
}
