using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Folders;

/// <summary>What deleting or pruning a run removes. Entries that a user added to the run's folder stay.</summary>
public sealed class RunRemoval
{
    private static readonly EnumerationOptions AllFiles =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private readonly RunFolder _run;
    private readonly List<string> _paths;

    /// <param name="keepsResult">True to prune: the final model, its base, the figures and the report stay.</param>
    /// <exception cref="RunFolderException">The folder is not a run, or the run is active or has no result to keep.</exception>
    public RunRemoval(RunFolder run, bool keepsResult) : this(run, keepsResult, hasStaleAddress: false)
    {
    }

    internal RunRemoval(RunFolder run, bool keepsResult, bool hasStaleAddress)
    {
        if (!RunMarker.IsRun(run))
            throw new RunFolderException($"no run was started in {run.Path}, so nothing there is removed");
        RunMarker.Check(run, RunMarker.Run);
        if (!hasStaleAddress && RunHolder.Of(run) is { } holder)
            throw new RunFolderException($"run {run.Name} is under way: cancel it first"
                + (holder.IsCluster ? $"; if its cluster no longer executes it, remove {run.Address}" : ""));
        if (keepsResult && !File.Exists(run.Result))
            throw new RunFolderException($"run {run.Name} has no result yet, and could not be resumed once pruned: finish or delete it");
        _run = new RunFolder(Path.TrimEndingDirectorySeparator(run.Path));
        _paths = [.. WorkingFiles().Concat(keepsResult ? EarlierModels() : Results()).Where(Path.Exists)];
        CheckUnused(keepsResult);
    }

    /// <summary>The disk space that the removal frees.</summary>
    public long Bytes => _paths.SelectMany(p => Directory.Exists(p) ? Directory.GetFiles(p, "*", AllFiles) : [p])
        .Sum(file => new FileInfo(file).Length);

    /// <exception cref="IOException">A process has taken up the run meanwhile.</exception>
    public void Remove()
    {
        using (new FileStream(_run.Lock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
            foreach (var path in _paths)
                if (Directory.Exists(path))
                    Directory.Delete(path, recursive: true);
                else
                    File.Delete(path);
        if (File.Exists(_run.Recipe))
            return;
        File.Delete(_run.Lock);
        if (!Directory.EnumerateFileSystemEntries(_run.Path).Any())
            Directory.Delete(_run.Path);
    }

    /// <summary>Whether a model, named by its own folder or by its run's, would be gone.</summary>
    internal bool Removes(string model) => IsRemoved(model) || IsRemoved(new RunFolder(model).Recipe);

    private string In(string name) => Path.Combine(_run.Path, name);

    private string[] WorkingFiles() => [_run.Checkpoints, In("exported"), _run.TensorBoard, _run.TripletJournal, _run.Triplets,
        _run.Samples, _run.Grades, _run.Storage, $"{_run.Storage}-wal", $"{_run.Storage}-shm", _run.Address];

    // Recipe and marker come last, so that a removal that was stopped can be repeated.
    private string[] Results() => [_run.Stages, In("final"), In("adapter"), In("last-step.jsonl"), In("judged-pairs.jsonl"), _run.Metrics,
        _run.Interruptions, _run.Hosts, _run.StageResults, _run.Answers, _run.Brackets, _run.Data, _run.Report, _run.Result,
        _run.Origin, _run.History, _run.UsedPrompts, _run.Examples, _run.Sheet, _run.Filled, _run.Yardstick,
        _run.Submitted, _run.Reviews,
        _run.BatchPrompts, _run.Tournaments, _run.Lineage, _run.ProbePairs, In("label-goals.jsonl"),
        In("label-fits.jsonl"), _run.Questions, _run.Labels, In(ProbeFile.Name), _run.DataReader, _run.Recipe, _run.Marker];

    // The reference and the judge stay too, so that the run can be continued.
    private IEnumerable<string> EarlierModels()
    {
        var recipe = _run.LoadRecipe();
        var result = HandedOverModel.StageOf(_run, recipe);
        var last = recipe.Stages[^1];
        var judge = last.Spec.IsRollout ? recipe.JudgeOf(last) as JudgeRef.Stage : null;
        var needed = recipe.WithBases(result?.Name, result?.From, last.From, judge?.Of);
        return recipe.AllStages.Where(s => !needed.Contains(s.Name)).Select(s => _run.OutputOf(recipe, s));
    }

    // A run that continues this one needs it until it has made its copies. One that only names its model makes none.
    private void CheckUnused(bool keepsResult)
    {
        foreach (var (other, recipe) in KnownRuns.Around(_run))
        {
            var isUnfinished = !File.Exists(other.Result);
            var waits = !keepsResult && !File.Exists(other.Lineage) && recipe.Continues is { Run: var earlier }
                && RunId.RealPath(earlier) == RunId.RealPath(_run.Path);
            if (waits || PathsNeeded(recipe, isUnfinished).Any(IsRemoved))
                throw new RunFolderException($"the run in {other.Path} still needs the model of {_run.Name}: "
                    + (waits ? "let it begin, or delete it first" : "delete that run first, or keep this one"));
        }
    }

    // A finished run still answers, judges and can be continued.
    private static IEnumerable<string> PathsNeeded(Recipe recipe, bool isUnfinished)
    {
        var last = recipe.Stages[^1];
        var standsOnStart = recipe.AdapterOf(last) is not null && recipe.BaseOf(last) is null;
        return RecipePaths.Of(recipe).Where(named => isUnfinished || named.Key switch
        {
            "model.path" => standsOnStart || recipe.ProbeReader is JudgeRef.Start,
            "judge.probe.from" => false,
            var key => !key.StartsWith("data.", StringComparison.Ordinal),
        }).Select(named => named.Key == "judge.probe.from" ? Path.Combine(named.Path, ProbeFile.Name) : named.Path);
    }

    private bool IsRemoved(string path) =>
        _paths.Exists(removed => AsFolder(path).StartsWith(AsFolder(removed), StringComparison.Ordinal));

    private static string AsFolder(string path) => RunId.RealPath(path) + Path.DirectorySeparatorChar;
}
