using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Models;
using SelfJudge.Grains.Serving;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Keeps users from removing a model that a cluster serves, or would serve at its next start.</summary>
internal static class ServedRuns
{
    // The store has them too, but nobody can ask it while the cluster is down.
    private static string LocalSwitches => Path.Combine(LocalCluster.Folder, "served.json");

    public static void NoteLocal(ModelSwitch[] switches) =>
        AtomicFolder.WriteFile(LocalSwitches, JsonSerializer.Serialize(switches));

    /// <param name="isAffected">Whether a model's path is one that is about to go or change.</param>
    /// <exception cref="RunFolderException">Such a model is served.</exception>
    public static void CheckNotServed(RunFolder run, Func<string, bool> isAffected, IEnumerable<ServedName> served)
    {
        if (served.FirstOrDefault(model => isAffected(model.Model)) is { Name: var name })
            throw new RunFolderException($"run {run.Name} is served as {name}: with its cluster up, first use "
                + $"'cluster serve {name}=OTHER' or 'cluster serve --remove {name}'");
    }

    public static IEnumerable<ServedName> Local()
    {
        var kept = LocalCluster.Kept;
        var switches = File.Exists(LocalSwitches)
            ? JsonSerializer.Deserialize<ModelSwitch[]>(BusyFiles.ReadAllText(LocalSwitches))! : [];
        foreach (var made in switches.Where(made => made.Model is not null))
            yield return new(made.Name, made.Model!);
        foreach (var option in kept.Options)
            if (option.Split('=', 3) is ["--serve", var name, var model] && switches.All(made => made.Name != name))
                yield return new(name, Path.Combine(kept.Directory, model) is var path && Path.Exists(path) ? path
                    : Path.Combine(kept.Directory, RunNames.Root, model));
    }
}
