using SelfJudge.Abstractions;
using SelfJudge.Grains.Prompts;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>The runs that a server shows: those of its cluster, and those in some folders.</summary>
internal sealed class RunCatalog(Func<IEnumerable<RunFolder>> folders)
{
    /// <summary>Null where there is no cluster.</summary>
    public IGrainFactory? Grains { get; set; }

    /// <summary>The address of Orleans' own dashboard; null where it is not known.</summary>
    public string? Dashboard { get; set; }

    /// <summary>Whether the cluster may be given runs. A console's own silo ends with its one run.</summary>
    public bool TakesRuns { get; init; }

    /// <summary>Those under way first, then the newest.</summary>
    public async Task<List<RunEntry>> List()
    {
        var known = Grains is { } grains ? await grains.GetGrain<IClusterGrain>(0).Runs() : [];
        return [.. known.Select(run => RunEntry.Read(new RunFolder(run.Folder), run))
            .Concat(folders().ExceptBy(known.Select(run => run.RunId), f => f.Id).Select(folder => RunEntry.Read(folder, null)))
            .OrderByDescending(run => (run.IsLive, run.Began))];
    }

    /// <exception cref="KeyNotFoundException">There is no such run.</exception>
    public async Task<RunEntry> Find(string id) =>
        Grains is { } grains && await grains.GetGrain<IRunGrain>(id).GetStatus() is { Folder.Length: > 0 } known
            ? RunEntry.Read(new RunFolder(known.Folder), known)
            : RunEntry.Read(folders().FirstOrDefault(f => f.Id == id) ?? throw new KeyNotFoundException($"there is no run {id}"), null);

    /// <summary>The grains of a step's prompts; none where the run does not sample now.</summary>
    public IEnumerable<IWatchedPromptGrain> Prompts(RunEntry run) =>
        Grains is { } grains && run is { IsLive: true, Stage.Spec.IsRollout: true }
        ? Enumerable.Range(0, run.Stage.Prompts)
            .Select(i => grains.GetGrain<IWatchedPromptGrain>($"{run.Status.RunId}/{run.Stage.Name}/{i}"))
        : [];

    /// <summary>The latest prompts at the first places of the batch.</summary>
    public async Task<List<PromptView>> Latest(RunEntry run) =>
        [.. (await Task.WhenAll(Prompts(run).Take(8).Select(prompt => prompt.GetLatest()))).OfType<PromptView>()];
}
