using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Stages;

/// <summary>The training data of a silo's runs, loaded once each while a run uses it; files that change are loaded again.</summary>
public sealed class DataCatalog
{
    private readonly Lock _lock = new();
    private readonly Dictionary<DataKey, Entry> _loaded = [];

    /// <summary>How many data sets are held.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _loaded.Count;
        }
    }

    /// <summary>Returns the data of a run. The run holds the data until it releases it.</summary>
    /// <exception cref="DataException">The data cannot be read now. The next call tries again.</exception>
    public async Task<TrainingData> Get(string run, Recipe recipe)
    {
        var key = await Task.Run(() => KeyOf(recipe));
        return await Get(run, key, () => recipe.Task is not null ? new ExampleData(recipe)
            : WorldGateway.Load(recipe.Data, key.Seed, key.Split, key.Revision, key.WithRows));
    }

    /// <summary>The same for a run whose folder may hold a batch's prompts, or its line's history.</summary>
    internal Task<TrainingData> Get(string run, Recipe recipe, RunFolder folder)
    {
        if (recipe.Continues is null)
            return Get(run, recipe);
        var key = KeyOf(recipe);
        var files = string.Join('\n', key.Files, State(folder.BatchPrompts), State(folder.History));
        return Get(run, key with { Files = files }, () => Load(recipe, folder));
    }

    /// <summary>Reads a run's data without keeping it.</summary>
    internal static TrainingData Load(Recipe recipe, RunFolder folder) => recipe switch
    {
        { Task: null, Batch: { } batch } => new BatchData(folder, batch),
        { Batch: { } batch } => new ExampleData(recipe, TaskLogs.ReadExamples(folder), new BatchData(folder, batch)),
        { Task: not null } => new ExampleData(recipe, TaskLogs.Inherited(recipe, folder)),
        _ => WorldGateway.Load(recipe.Data, recipe.Seed, recipe.Evaluation?.Split ?? HeldOutSplit.Test, recipe.Revision,
            recipe.HasGraders(), RunHistory.Find(folder)?.Prompts),
    };

    private async Task<TrainingData> Get(string run, DataKey key, Func<TrainingData> load)
    {
        Entry? entry;
        lock (_lock)
        {
            if (!_loaded.TryGetValue(key, out entry))
                _loaded[key] = entry = new Entry(Task.Run(load), []);
            entry.Runs.Add(run);
        }
        try
        {
            return await entry.Data;
        }
        catch
        {
            // A failure is not kept: its cause may be gone when somebody asks again.
            lock (_lock)
                if (_loaded.GetValueOrDefault(key) == entry)
                    _loaded.Remove(key);
            throw;
        }
    }

    /// <summary>Releases a run's data. Data that no other run uses is dropped.</summary>
    public void Release(string run)
    {
        lock (_lock)
            foreach (var (key, entry) in _loaded.ToList())
                if (entry.Runs.Remove(run) && entry.Runs.Count == 0)
                    _loaded.Remove(key);
    }

    private static DataKey KeyOf(Recipe recipe)
    {
        // Lists compare by reference, so the sources' weights go into the text.
        var data = recipe.Data;
        IEnumerable<string?> named = [data.Pairs, data.Prompts, data.ExtraAnswers, .. data.Sources.Select(s => s.Path)];
        var files = string.Join('\n', named.OfType<string>().Select(State).Concat(data.Sources.Select(s => $"{s.Path} {s.Weight}")));
        // A task's data also holds its judge and its decoding.
        files += recipe.Task is null ? "" : RecipeFile.Render(recipe);
        return new DataKey(data with { Sources = [] }, files, recipe.Seed, recipe.Evaluation?.Split ?? HeldOutSplit.Test, recipe.Revision,
            recipe.HasGraders());
    }

    // The state of a folder is the state of its files.
    private static string State(string path) => Directory.Exists(path)
        ? string.Join('\n', Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(State))
        : $"{path} {File.GetLastWriteTimeUtc(path):O} {(File.Exists(path) ? new FileInfo(path).Length : 0)}";

    private sealed record DataKey(DataRecipe Data, string Files, ulong Seed, HeldOutSplit Split, int Revision, bool WithRows);

    private sealed record Entry(Task<TrainingData> Data, HashSet<string> Runs);
}
