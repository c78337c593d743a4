using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Hosting.Recipes;

/// <summary>Finds preference data: a file, a folder, a data set of the hub, a run or a batch.</summary>
internal static class PairSources
{
    /// <summary>
    /// A job's pairs are copied into the user's state folder, so that a run which learns them outlives that job.
    /// </summary>
    public static string PathOf(string named)
    {
        if (JobIds.IsBatch(named) && !Path.Exists(named))
            return Copy(named, ".jsonl", Lines(lines => CopyResults(named, lines).GetAwaiter().GetResult()));
        // A data folder may have a recipe beside its rows, and a file may be called like a run.
        if (RunNames.TryFind(named) is not { } run || !RunMarker.IsRun(run)
            || Path.Exists(named) && run.Path != Path.GetFullPath(named))
            return LocalPaths.OfData(named);
        if (LearningBatch.Of(run) is { } batch)
            return Copy(run.Name, ".jsonl", Lines(lines => WriteResults(batch, lines)));
        if (LabelsOf(run) is { } labels)
            return Copy(run.Name, ".jsonl", file => PreferenceWriter.Write(file, ".jsonl", labels, arePlain: false));
        using var triplets = new FileStream(TripletsOf(run), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return Copy(run.Name, Path.GetExtension(triplets.Name), triplets.CopyTo);
    }

    /// <summary>A teacher's labels, after the pairs that the run's probe had before; null without a teacher.</summary>
    public static List<PreferenceExample>? LabelsOf(RunFolder run)
    {
        if (!File.Exists(run.Labels))
            return null;
        var earlier = ProbePairs.Find(run) ?? [];
        if (earlier.Count > 0)
            Notes.Say($"note: the labels of {run.Name} begin with {earlier.Count} pairs that its judge had before");
        return [.. earlier, .. new LabelBook(run).Pairs()];
    }

    /// <summary>A run that goes on has them in its journal.</summary>
    public static string TripletsOf(RunFolder run) => Array.Find([run.Triplets, run.TripletJournal], File.Exists)
        ?? throw new UserError($"run {run.Name} has no triplets: it has made no preferences of its own");

    private static async Task CopyResults(string id, TextWriter lines)
    {
        var cluster = ClusterAddress.OfEnvironment(null) ?? ClusterAddress.Local(null);
        await using var session = await Session.Connect(cluster);
        var batch = await cluster.Ask(() => session.Grains.FindBatch(id))
            ?? throw new UserError($"the cluster at {cluster} knows no batch '{id}'; 'jobs' lists those that it knows");
        if (batch.Endpoint is not null)
            throw new UserError($"batch {id} holds requests of OpenAI's protocol, which keep no tournaments");
        if (batch.Done < batch.Total)
            Notes.Say($"note: batch {id} has answered {batch.Done} of {batch.Total} prompts");
        await foreach (var result in session.Grains.ResultsOf(batch))
            await lines.WriteAsync(result.Lines[0] + "\n");
    }

    private static void WriteResults(LearningBatch batch, TextWriter lines)
    {
        if (batch.Answered < batch.Recipe.Batch!.Prompts)
            Notes.Say($"note: {batch.Folder.Name} has answered {batch.Answered} of {batch.Recipe.Batch.Prompts} prompts");
        foreach (var (_, result) in batch.Results())
            lines.Write(result.ToJson() + "\n");
    }

    private static Action<FileStream> Lines(Action<TextWriter> write) => file =>
    {
        using var lines = new StreamWriter(file, leaveOpen: true);
        write(lines);
    };

    // Named by its content, so that an unfinished run's data never changes.
    private static string Copy(string job, string ending, Action<FileStream> write)
    {
        var folder = Directory.CreateDirectory(Path.Combine(KnownRuns.StateFolder, "pairs")).FullName;
        var unnamed = Path.Combine(folder, Path.GetRandomFileName());
        AtomicFolder.WriteFile(unnamed, write);
        var path = Path.Combine(folder, $"{job}-{ModelFiles.HashOf(unnamed)[..12]}{ending}");
        BusyFiles.Move(unnamed, path);
        return path;
    }
}
