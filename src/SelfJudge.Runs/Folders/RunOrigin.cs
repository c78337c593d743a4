using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Runs.Folders;

/// <summary>The file <c>origin.json</c>, by which a run finds the models and files that have moved with it.</summary>
/// <param name="Folder">Where the run was when its recipe was written.</param>
/// <param name="Weights">The fingerprint of each model that the recipe names, by its path.</param>
/// <param name="NewestRevision">Of the program that began the run. Version 0.5.0 did not note it.</param>
internal sealed record RunOrigin(string Folder, Dictionary<string, string> Weights,
    int NewestRevision = Revisions.Sixth)
{
    /// <summary>Writes a new run's recipe, and where its paths were valid.</summary>
    public static void Write(RunFolder run, Recipe recipe)
    {
        var models = RecipePaths.Of(recipe).Select(named => named.Path).Distinct().Where(IsModel);
        var weights = models.ToDictionary(path => path, ModelContents.FingerprintOfWeights);
        var origin = new RunOrigin(run.Path, weights, Revisions.Latest);
        AtomicFolder.WriteFile(run.Origin, JsonSerializer.Serialize(origin, JsonStyle.Strict));
        // Last, because a run can be continued as soon as it has a recipe.
        AtomicFolder.WriteFile(run.Recipe, RecipeFile.Render(recipe));
    }

    /// <summary>The rules of the runs that continue a run: the newest that there were when its line began.</summary>
    public static RevisionRules RulesOfLine(RunFolder run, Recipe recipe)
    {
        // A task's judge was fitted under its recipe's rules. Those of revision 6 are the first that know lines.
        var newest = recipe is { Continues: null, Task: null } ? Find(run)?.NewestRevision : null;
        return new(Math.Max(recipe.Revision, newest ?? Revisions.Sixth));
    }

    /// <summary>A path that the run has stored. If it is gone, what now lies in the same place near the run.</summary>
    public static string Locate(RunFolder run, string path)
    {
        if (path.Contains('\0') || Path.Exists(path) || Find(run) is not { Folder: [_, ..] } origin)
            return path;
        var moved = Path.GetFullPath(Path.Combine(run.Path, Path.GetRelativePath(origin.Folder, path)));
        var isThere = origin.Weights.TryGetValue(path, out var weights)
            ? IsModel(moved) && ModelContents.FingerprintOfWeights(moved) == weights : Path.Exists(moved);
        return isThere ? moved : path;
    }

    /// <summary>The same for a path that is stored in a model's folder, which may be a run's.</summary>
    public static string LocateFrom(string model, string path) =>
        Path.IsPathFullyQualified(path) ? Locate(new RunFolder(RunOf(Path.GetFullPath(model))), path) : path;

    private static bool IsModel(string path) => File.Exists(Path.Combine(path, "config.json"));

    private static string RunOf(string model)
    {
        var above = Path.GetFullPath(Path.Combine(model, ".."));
        return Path.GetFileName(above) == "stages" ? Path.GetDirectoryName(above)! : above;
    }

    private static RunOrigin? Find(RunFolder run)
    {
        try
        {
            if (File.Exists(run.Origin))
                return Read<RunOrigin>(run.Origin);
            // Earlier versions noted only where they wrote each stage's model.
            return File.Exists(run.StageResults) && Read<StageSummary[]>(run.StageResults) is [{ } first, ..]
                ? new(RunOf(first.Output), []) : null;
        }
        catch (JsonException)
        {
            return null; // The path is then reported as missing.
        }
    }

    private static T? Read<T>(string file) =>
        JsonSerializer.Deserialize<T>(BusyFiles.ReadAllText(file), JsonStyle.Strict);
}
