using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Models;

/// <summary>
/// The SHA-256 of every file of data and of every template that a run learns from. A run that went on with other content would give a
/// model that no recipe describes.
/// </summary>
internal static class DataRecord
{
    /// <summary>The recipe by which a run gets the rows that it began with, even if an earlier version read them.</summary>
    public static Recipe AsBegun(RunFolder run, Recipe recipe) =>
        recipe.Data.WorldPairs > 0 || File.Exists(run.DataReader) || !HasLearned(run) ? recipe
            : recipe with { Data = recipe.Data with { ReadsAsBefore = true } };

    /// <summary>Records the files if nothing has been learned from them yet, and otherwise compares them with the record.</summary>
    /// <exception cref="DataException">A file has changed, come or gone.</exception>
    public static void Keep(RunFolder run, Recipe recipe)
    {
        var files = RecipePaths.Of(recipe).Where(named => named.Key.StartsWith("data.", StringComparison.Ordinal))
            .SelectMany(named => PreferenceFiles.FilesOf(named.Path, recipe.Revision))
            .Concat(RecipePaths.Templates(recipe).Select(template => template.Path));
        var now = files.Distinct().ToDictionary(file => file, ModelFiles.HashOf);
        if (now.Count == 0)
            return;
        if (!HasLearned(run))
            AtomicFolder.WriteFile(run.DataReader, "{\"version\":2}\n");
        // Earlier versions kept no record, so theirs begins now.
        if (!File.Exists(run.Data) || !HasLearned(run))
        {
            AtomicFolder.WriteFile(run.Data, JsonSerializer.Serialize(now, JsonStyle.Indented));
            return;
        }
        var then = Read(run);
        if (now.Keys.Union(then.Keys).FirstOrDefault(file => now.GetValueOrDefault(file) != then.GetValueOrDefault(file)) is not { } other)
            return;
        var change = (then.ContainsKey(other), now.ContainsKey(other)) switch
        {
            (true, true) => "has changed",
            (true, false) => "is gone",
            _ => "is new",
        };
        throw new DataException($"{other} {change} since the run began: restore what was there, or start a new run. To go on with the "
            + $"files as they are now, delete {run.Data}");
    }

    public static bool IsUnchanged(RunFolder run) => !File.Exists(run.Data)
        || Read(run).All(file => File.Exists(file.Key) && ModelFiles.HashOf(file.Key) == file.Value);

    private static bool HasLearned(RunFolder run) => File.Exists(run.StageResults)
        || Directory.Exists(run.Checkpoints) && Directory.EnumerateFileSystemEntries(run.Checkpoints, "step-*").Any();

    private static Dictionary<string, string> Read(RunFolder run)
    {
        try
        {
            var stored = JsonSerializer.Deserialize<Dictionary<string, string>>(File.ReadAllText(run.Data))
                ?? throw new JsonException("it is empty");
            return stored.ToDictionary(file => RunOrigin.Locate(run, file.Key), file => file.Value);
        }
        catch (JsonException e)
        {
            throw new DataException($"{run.Data} is damaged ({e.Message}): put it back from a copy, or delete it if the data is unchanged");
        }
    }
}
