using System.Collections.Concurrent;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Prompts;
using SelfJudge.Grains.Serving;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>What a server shows: its cluster with that cluster's jobs, and the runs in some folders.</summary>
internal sealed class RunCatalog(Func<IEnumerable<RunFolder>> folders)
{
    private readonly ConcurrentDictionary<string, (long Length, Trend? Trend)> _trends = [];

    /// <summary>Null where there is no cluster.</summary>
    public IGrainFactory? Grains { get; set; }

    /// <summary>Gives the model hosts on which a run's model is tried; null takes the cluster's.</summary>
    public Func<Task<IGrainFactory>>? OpenHosts { get; set; }

    /// <summary>A silo's own view of its cluster. Unlike a grain, it answers while the store is away.</summary>
    public ClusterMonitor? Monitor { get; init; }

    /// <summary>The address of Orleans' own dashboard; null where it is not known.</summary>
    public string? Dashboard { get; set; }

    /// <summary>Whether the cluster may be given runs. A console's own silo ends with its one run.</summary>
    public bool TakesRuns { get; init; }

    /// <summary>Whether it is the cluster of <c>cluster up</c>, to which a page can add a silo.</summary>
    public bool IsLocalCluster { get; init; }

    /// <summary>Those under way first, then the newest.</summary>
    public async Task<List<RunEntry>> List()
    {
        var known = Grains is { } grains ? await grains.GetGrain<IClusterGrain>(0).Runs() : [];
        // A cluster no longer lists a run that stopped long ago, but still knows how it ended.
        var others = await Task.WhenAll(folders().ExceptBy(known.Select(run => run.RunId), f => f.Id).Select(folder =>
            RunHolder.Of(folder) is { IsCluster: true } ? Find(folder.Id) : Task.FromResult(RunEntry.Read(folder, null))));
        return [.. known.Select(run => RunEntry.Read(new RunFolder(run.Folder), run)).Concat(others)
            .OrderByDescending(run => (run.IsLive, run.Began))];
    }

    /// <summary>A run by its id, or by its name if no other has that name.</summary>
    /// <exception cref="KeyNotFoundException">There is no such run.</exception>
    public async Task<RunEntry> Find(string id)
    {
        if (Grains is { } grains && await grains.GetGrain<IRunGrain>(id).GetStatus() is { Folder.Length: > 0 } known)
            return RunEntry.Read(new RunFolder(known.Folder), known);
        if (folders().FirstOrDefault(folder => folder.Id == id) is { } found)
            return RunEntry.Read(found, null);
        var listed = await List();
        // The page of a run links to the earlier ones of its line, wherever they are.
        var earlier = from run in listed
                      from one in run.Line?.Earlier ?? []
                      select new RunFolder(RunOrigin.Locate(run.Folder, one.Folder));
        if (earlier.FirstOrDefault(folder => folder.Id == id && File.Exists(folder.Recipe)) is { } linked)
            return RunEntry.Read(linked, null);
        return listed.FindAll(run => run.Folder.Name == id) switch
        {
            [] => throw new NotFoundException($"there is no run {id}"),
            [var only] => only,
            var all => throw new NotFoundException(
                $"several runs are called {id}: name one by its id, {string.Join(" or ", all.Select(run => run.Status.RunId))}"),
        };
    }

    /// <exception cref="KeyNotFoundException">There is no such batch.</exception>
    public async Task<BatchStatus> FindBatch(string id) =>
        (Grains is { } grains ? await grains.FindBatch(id) : null) ?? throw new NotFoundException($"there is no batch {id}");

    public async Task<ServedName[]> Served() => Grains is null ? [] : await Grains.GetGrain<IServingGrain>(0).List();

    /// <summary>Null where there is no cluster.</summary>
    public async Task<ClusterView?> Look() => Monitor is not null ? await Monitor.Look()
        : Grains is { } grains ? await grains.GetGrain<IClusterViewGrain>(0).Look() : null;

    public async Task<GrainList> FindGrains(GrainQuery query) =>
        Grains is { } grains ? await grains.GetGrain<IClusterViewGrain>(0).Find(query) : new GrainList([], 0, []);

    /// <summary>The curve that says most of a run's latest stage. A log is read again only if it has grown.</summary>
    public Trend? TrendOf(RunFolder run)
    {
        var length = new FileInfo(run.Metrics) is { Exists: true } log ? log.Length : 0;
        if (!_trends.TryGetValue(run.Path, out var known) || known.Length != length)
            _trends[run.Path] = known = (length, length == 0 ? null : Trend.Read(run));
        return known.Trend;
    }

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
