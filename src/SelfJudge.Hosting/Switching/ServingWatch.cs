using Microsoft.Extensions.Hosting;
using SelfJudge.Answering;
using SelfJudge.Grains.Serving;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting.Switching;

/// <summary>Keeps a silo's served models in step with its cluster's switches.</summary>
/// <param name="isLocal">Whether the silo belongs to the cluster of <c>cluster up</c>.</param>
internal sealed class ServingWatch(ServedModels models, bool isLocal, IGrainFactory grains, ILocalSiloDetails silo,
    TimeProvider time) : BackgroundService
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private readonly ServedName[] _options =
        [.. models.Options.Models.Select(option => new ServedName(option.Name, FullPathOf(option.Model)))];

    private readonly TaskCompletionSource _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<Guid, string?> _tried = [];
    private readonly Dictionary<string, string> _warnings = []; // of the names whose last change has failed
    private ModelSwitch[]? _made;
    private long _lastTried;

    /// <summary>Begins to serve. Only a silo that was started with models waits for them.</summary>
    /// <exception cref="UserError">One of those is not there, and no switch has replaced it.</exception>
    public Task Open()
    {
        _joined.TrySetResult();
        return _options.Length > 0 ? _opened.Task : Task.CompletedTask;
    }

    public BatchModel Resolve(string name, string path) => models.Resolve(name, path);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _joined.Task.WaitAsync(stoppingToken);
        using var ticks = new PeriodicTimer(Period, time);
        do
            try
            {
                await Follow().WaitAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // While a silo or the store is away, the present models go on answering.
                if (!Failures.Classify(e).IsTransient)
                    _opened.TrySetException(e);
            }
        while (await ticks.WaitForNextTickAsync(stoppingToken));
    }

    // It must not change when the folder is deleted, or a link in it is.
    private static string FullPathOf(string model) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(model));

    /// <summary>Makes the switches that are new, and after a pause those that have failed.</summary>
    public async Task Follow()
    {
        var switches = await Report();
        var retries = _warnings.Count > 0 && time.GetElapsedTime(_lastTried) >= RetryPause;
        if (!retries && _made?.Select(made => made.Id).SequenceEqual(switches.Select(made => made.Id)) == true)
            return;
        foreach (var made in switches.Where(made => !_tried.ContainsKey(made.Id) || _warnings.ContainsKey(made.Name)))
            _tried[made.Id] = await Try(made.Name, made.Model);
        if (_made is null)
            await models.Open(grains, except: [.. switches.Where(s => _tried[s.Id] is null).Select(s => s.Name)]);
        var changed = (_made ?? []).Select(made => made.Name).Concat(_warnings.Keys);
        foreach (var ended in changed.Except(switches.Select(made => made.Name)).ToList())
            await Try(ended, models.Options.Models.FirstOrDefault(option => option.Name == ended)?.Model);
        foreach (var id in _tried.Keys.Except(switches.Select(made => made.Id)).ToList())
            _tried.Remove(id);
        _made = switches;
        _lastTried = time.GetTimestamp();
        _opened.TrySetResult();
        if (isLocal)
            ServedRuns.NoteLocal(switches);
        await Report();
    }

    private Task<ModelSwitch[]> Report()
    {
        ServedName[] served =
            [.. models.All.Select(version => new ServedName(version.Model.Name, version.Model.Source!))];
        var own = new SiloServing(silo.SiloAddress, _made is null, _options, served, new(_tried), models.IdsInUse());
        return grains.GetGrain<IServingGrain>(0).Follow(own);
    }

    // Returns why the switch failed, or null.
    private async Task<string?> Try(string name, string? path)
    {
        try
        {
            await models.Switch(name, path is null ? null : Resolve(name, path), grains);
            if (_warnings.Remove(name) && path is not null)
                Notes.Say($"this silo now serves {path} as {name}");
            return null;
        }
        catch (Exception e) when (Failures.Explain(e) is { } reason)
        {
            var warning = $"warning: this silo cannot serve {path} as {name}, and keeps trying: {reason}";
            if (_warnings.GetValueOrDefault(name) != warning)
                Notes.Say(warning);
            _warnings[name] = warning;
            return reason;
        }
    }
}
