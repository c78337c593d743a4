using System.Globalization;
using System.Text;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>Where training stood when a checkpoint was written. All randomness derives from the run's seed and these counters, so no
/// generator's state is needed.</summary>
/// <param name="RunStep">Optimizer steps of the whole run.</param>
/// <param name="Stage">The stage by name.</param>
/// <param name="StageStep">Optimizer steps of that stage; the learning-rate schedule's position.</param>
/// <param name="Epoch">The writer's fencing epoch: a later activation of the trainer has a higher one.</param>
/// <param name="Workers">The number of workers that shared each batch. A different number changes the last bits of results.</param>
/// <param name="Counters">Other counters, by name.</param>
public sealed record CheckpointState(long RunStep, string Stage, int StageStep, long Epoch, int Workers,
    IReadOnlyDictionary<string, double> Counters)
{
    public long Version { get; init; }
    public long OptimizerSteps { get; init; }
    public LoraConfig? Lora { get; init; }

    /// <summary>The seal hash of the model that the stage started from; null if the run did not write that model.</summary>
    public string? StartedFrom { get; init; }
}

/// <summary>Another activation of the trainer has taken over the run; this one must not write.</summary>
public sealed class FencedException(long mine, long current)
    : InvalidOperationException(
        $"this trainer writes under epoch {mine}, but another has taken over the run under epoch {current}: it must not write");

/// <summary>A checkpoint, or a model that a run wrote, that cannot be used: damaged, truncated, or of another shape.</summary>
public sealed class CheckpointException(string message) : IOException(message);

/// <summary>
/// The checkpoints of a run. Each is one file <c>step-N.safetensors</c> (<see cref="CheckpointFile"/>), written atomically. Checkpoints in
/// format 0 (<see cref="CheckpointFolder"/>) are also read, and are never deleted.
/// </summary>
public sealed class CheckpointStore(string folder, int keep)
{
    private const string EpochFile = "epoch";
    private const string Prefix = "step-", Extension = ".safetensors";

    // Two that take over in the same instant can have the same epoch: whose claim stands there in the end may write.
    private string? _claim;

    private string EpochPath => Path.Combine(folder, EpochFile);

    /// <summary>The epoch that may write; null before the first takeover.</summary>
    /// <exception cref="CheckpointException">The file that records the epoch is damaged.</exception>
    public long? CurrentEpoch() => Claim() is { } claim ? EpochOf(claim) : null;

    /// <summary>Takes over the run: returns an epoch higher than any before. From now on this store alone may write.</summary>
    public long TakeOver(long atLeast = 0)
    {
        Directory.CreateDirectory(folder);
        long epoch;
        do
        {
            epoch = Math.Max(CurrentEpoch() ?? 0, atLeast) + 1;
            _claim = $"{epoch} {Guid.NewGuid():N}";
        }
        while (!TryWrite(EpochPath, file => file.Write(Encoding.UTF8.GetBytes(_claim))));
        // This order lets an earlier trainer find out why the file that it is writing has gone.
        AtomicFolder.Clean(folder);
        return epoch;
    }

    /// <summary>Writes a checkpoint. Once it is on disk, deletes the checkpoints beyond the number to keep, except that of step
    /// <paramref name="selected"/>.</summary>
    /// <exception cref="FencedException">A later epoch has taken over.</exception>
    /// <exception cref="CheckpointException">The folder is gone.</exception>
    public void Write(CheckpointState state, TrainingSnapshot snapshot, long? selected = null)
    {
        do
        {
            // A new trainer replaces the file in one rename, so it exists as long as the folder does.
            var claim = Claim()
                ?? throw new CheckpointException($"{EpochPath} is gone: the folder was deleted or moved while the run was executed");
            if (claim != _claim)
                throw new FencedException(state.Epoch, EpochOf(claim));
        }
        while (!TryWrite(PathOf(state.RunStep), file => CheckpointFile.Write(file, state, snapshot)));
        foreach (var (step, path) in Steps().SkipLast(keep))
            if (step < state.RunStep && step != selected && File.Exists(path))
                BusyFiles.Delete(path);
    }

    /// <summary>The snapshot of a step.</summary>
    /// <exception cref="CheckpointException">The checkpoint is missing or damaged.</exception>
    public TrainingSnapshot Read(long runStep)
    {
        var path = PathOf(runStep);
        return File.Exists(path) ? CheckpointFile.ReadSnapshot(path, CheckpointFile.ReadState(path))
            : throw new CheckpointException($"{path} is gone, and its model is needed: delete {folder}, and the stage begins anew");
    }

    /// <summary>
    /// The newest intact checkpoint, or null if there is none. Calls <paramref name="warn"/> for each newer one that is damaged.
    /// </summary>
    /// <exception cref="CheckpointException">There are checkpoints, and all are damaged.</exception>
    public (CheckpointState State, Func<TrainingSnapshot> Load)? Newest(Action<string> warn)
    {
        var damaged = new List<string>();
        foreach (var (_, path) in Steps().Reverse())
            try
            {
                var isFolder = Directory.Exists(path);
                var state = isFolder ? CheckpointFolder.ReadState(path) : CheckpointFile.ReadState(path);
                return (state, () => isFolder ? CheckpointFolder.ReadSnapshot(path, state) : CheckpointFile.ReadSnapshot(path, state));
            }
            catch (CheckpointException e)
            {
                damaged.Add(e.Message);
                warn($"{e.Message}; falling back to the checkpoint before it");
            }
        if (damaged.Count > 0)
            throw new CheckpointException($"no checkpoint in {folder} can be used: {string.Join("; ", damaged)}");
        return null;
    }

    /// <summary>The step of the newest checkpoint, intact or not; null if there is none.</summary>
    public long? NewestStep => Steps() is [.., var newest] ? newest.Step : null;

    // False where another, which takes over the run or has just done so, cleared away what was being written.
    private static bool TryWrite(string path, Action<FileStream> write)
    {
        try
        {
            AtomicFolder.WriteFile(path, write);
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    private string? Claim() => File.Exists(EpochPath) ? File.ReadAllText(EpochPath) : null;

    private long EpochOf(string claim) =>
        long.TryParse(claim.Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch) ? epoch
            : throw new CheckpointException(
                $"{EpochPath} is damaged: it holds no number. Delete it, once no process executes the run: the run then goes on from its "
                + $"newest checkpoint");

    private string PathOf(long runStep) => Path.Combine(folder, $"{Prefix}{runStep}{Extension}");

    private (long Step, string Path)[] Steps() => !Directory.Exists(folder) ? [] :
        [.. Directory.GetFiles(folder, $"{Prefix}*{Extension}").Concat(Directory.GetDirectories(folder, $"{Prefix}*"))
            .Select(p =>
            (Step: long.TryParse(Path.GetFileNameWithoutExtension(p)[Prefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture,
            out var step) ? step : -1, p)).Where(s => s.Step >= 0).OrderBy(s => s.Step)];
}
