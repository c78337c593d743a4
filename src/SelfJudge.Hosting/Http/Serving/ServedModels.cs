using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>The models that answer over HTTP, by name.</summary>
internal sealed class ServedModels : IDisposable
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, Lazy<BatchModel>> _named = [];
    private readonly OrderedDictionary<string, ServedVersion> _current = [];
    private readonly List<ServedVersion> _replaced = [];
    private readonly ConcurrentDictionary<string, CallMeter> _meters = [];
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Finds the models and checks them, without loading any.</summary>
    /// <param name="mayBeSwitched">Leaves that for later, because a stored switch may have replaced a model.</param>
    /// <exception cref="UserError">A model is not there, or a name cannot be used.</exception>
    public ServedModels(ServeOptions options, bool mayBeSwitched = false)
    {
        Options = options;
        Kept = options.Keep is { } folder ? new KeptAnswers(Directory.CreateDirectory(folder).FullName) : null;
        foreach (var served in options.Models)
            if (!IsName(served.Name) || !_named.TryAdd(served.Name, new(() => Resolve(served))))
                throw BadName(served.Name);
        foreach (var model in _named.Values.Where(_ => !mayBeSwitched))
            _ = model.Value;
    }

    public ServeOptions Options { get; }

    /// <summary>Null if answers are not kept.</summary>
    public KeptAnswers? Kept { get; }

    /// <summary>The cluster in which the models answer.</summary>
    public IGrainFactory Grains
    {
        get => field ?? throw StillLoading;
        private set;
    }

    /// <summary>Ends when loading has, whether or not it succeeded.</summary>
    public Task Loaded => _loaded.Task;

    public ServedVersion[] All
    {
        get
        {
            lock (_lock)
                return [.. _current.Values];
        }
    }

    public IEnumerable<string> Names => All.Select(version => version.Model.Name);

    private static ApiException StillLoading =>
        new(StatusCodes.Status503ServiceUnavailable, "the models are still being loaded; try again in a moment");

    /// <summary>The models of a batch, which were found when it was made.</summary>
    public static ServedModels Of(IEnumerable<BatchModel> models)
    {
        var served = new ServedModels(new ServeOptions([]));
        foreach (var model in models)
            served._named.Add(model.Name, new(model));
        return served;
    }

    /// <summary>Loads the models on every host.</summary>
    /// <exception cref="NoModelHostException">The cluster has none. Requests succeed once one has joined.</exception>
    public Task Open(IGrainFactory grains) => Open(grains, _named.Keys, version => version.Open());

    /// <summary>The same for a silo, which may start before any model host does.</summary>
    /// <param name="except">The names that switches have taken over.</param>
    public Task Open(IGrainFactory grains, string[] except) => Open(grains, _named.Keys.Except(except), TryOpen);

    /// <summary>Finds another model for a name. It keeps the name's samples and graders.</summary>
    public BatchModel Resolve(string name, string path)
    {
        var usual = Options.Models.FirstOrDefault(served => served.Name == name) ?? new(name, path);
        var other = new ServedModel(name, path) { NamedSamples = usual.NamedSamples, Graders = usual.Graders };
        return IsName(name) ? Resolve(usual.Model == path ? usual : other with { Recall = usual.Recall })
            : throw BadName(name);
    }

    /// <summary>Gives later requests another model, or none. Those under way keep theirs.</summary>
    public async Task Switch(string name, BatchModel? model, IGrainFactory grains)
    {
        var next = model is null ? null : new ServedVersion(model, grains);
        try
        {
            await (next is null ? Task.CompletedTask : TryOpen(next));
        }
        catch
        {
            next!.Dispose();
            throw;
        }
        Set(name, next);
    }

    /// <summary>What hosts must keep loaded. It lets go of replaced versions whose last request has ended.</summary>
    public string[] IdsInUse()
    {
        lock (_lock)
        {
            foreach (var idle in _replaced.FindAll(version => version.IsIdle))
            {
                _replaced.Remove(idle);
                idle.Dispose();
            }
            return [.. _current.Values.Concat(_replaced).SelectMany(version => version.Ids)];
        }
    }

    /// <summary>Reads NAME or NAME@SAMPLES.</summary>
    /// <returns>The samples are null where the name gives none.</returns>
    public (ServedVersion Version, int? Samples) Find(string named)
    {
        var parts = named.Split('@', 2);
        var version = Array.Find(All, served => served.Model.Name == parts[0])
            ?? throw new ApiException(StatusCodes.Status404NotFound,
                $"there is no model '{parts[0]}'; served are {string.Join(", ", Names)}", "model", "model_not_found");
        if (parts.Length == 1)
            return (version, null);
        var isNumber = int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var count);
        return isNumber && count is > 0 and <= ServeOptions.MostSamples ? (version, count)
            : throw ApiException.Invalid("model",
                $"write the size of the tournament, up to {ServeOptions.MostSamples}, after @, as in {parts[0]}@8");
    }

    /// <summary>As <see cref="Find"/>, and the version stays loaded until the caller leaves it.</summary>
    public (ServedVersion Version, int? Samples) Enter(string named)
    {
        lock (_lock)
        {
            var found = Find(named);
            found.Version.Enter();
            return found;
        }
    }

    public BatchModel ForBatch(string name) => Find(name).Version.Model;

    public void Record(string name, TimeSpan latency, bool hasFailed, TimeProvider time) => MeterOf(name, time).Record(latency, hasFailed);

    /// <summary>The requests of the last minute to each model.</summary>
    public CallReport[] Report(TimeProvider time) => [.. Names.Select(name => MeterOf(name, time).Report())];

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var version in _current.Values.Concat(_replaced))
                version.Dispose();
            _current.Clear();
            _replaced.Clear();
        }
    }

    private static bool IsName(string name) => name.Length > 0 && !name.Contains('@');

    private static UserError BadName(string name) =>
        new($"'{name}' cannot name a served model: give each one a name of its own, without @");

    private static BatchModel Resolve(ServedModel served)
    {
        var model = NamedModel.Resolve(served.Model, served.Template, served.JudgeTemplate, served.Adapter, null).Uncut()
            .Thinking(served.Thinking).AtStrength(served.Strength).GradedBy(served.Graders);
        model = served.Judge.AppliedTo(model, isNeeded: served.Samples > 1);
        model = served.NamedSamples is null ? model.ByDoubt(served.Recall) : model;
        var run = RunNames.TryFind(served.Model);
        var source = (run?.Path ?? served.Model) is var path && Path.Exists(path) ? RunId.RealPath(path) : path;
        var line = run is null ? null : Lineage.Find(run);
        return new(served.Name, served.UsesGenerationConfig ? GenerationConfig.AppliedTo(model) : model, served.Samples)
        {
            Source = source,
            Run = line is { Own.IsRejected: true } ? line.LastSound().Name : NamedModel.ShortName(source),
        };
    }

    private static async Task TryOpen(ServedVersion version)
    {
        try
        {
            await version.Open();
        }
        catch (Exception e) when (Failures.Classify(e).IsTransient)
        {
            // A host that is away now loads the model for its first request.
        }
    }

    private async Task Open(IGrainFactory grains, IEnumerable<string> names, Func<ServedVersion, Task> open)
    {
        Grains = grains;
        try
        {
            var versions = names.Select(name => new ServedVersion(_named[name].Value, grains)).ToList();
            versions.ForEach(version => Set(version.Model.Name, version));
            await Task.WhenAll(versions.Select(open));
        }
        finally
        {
            _loaded.TrySetResult();
        }
    }

    private void Set(string name, ServedVersion? version)
    {
        lock (_lock)
        {
            if (_current.TryGetValue(name, out var before))
                _replaced.Add(before);
            if (version is null)
                _current.Remove(name);
            else
                _current[name] = version;
        }
    }

    private CallMeter MeterOf(string name, TimeProvider time) => _meters.GetOrAdd(name, _ => new CallMeter(name, time));
}
