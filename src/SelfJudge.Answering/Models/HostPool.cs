using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Replicas;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>
/// The model hosts of a cluster, among which the work on some models is shared. What one of them leaves undone that dies, another does.
/// </summary>
/// <param name="models">Loaded on a host before it is asked for anything, in this order. One that does not see them gets them from
/// here.</param>
/// <param name="judgeTemplates">By which some of them judge. Those that are files, every host reads by itself.</param>
/// <param name="isOneEnough">Whether one host does all the work as long as it lives, and no other loads the models.</param>
internal sealed class HostPool(IGrainFactory grains, IReadOnlyList<ModelReference> models, IReadOnlyList<string> judgeTemplates,
    bool isOneEnough = false) : IDisposable
{
    // For so long a piece of work that failed is asked for again, and a cluster may be without a model host.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);

    private readonly OwnModels _own = new(models); // to which a reference alone would not hold
    private readonly TemplateFiles _templates = new(models.Select(m => m.DialogueTemplate).Where(DialogueTemplate.IsFile)
        .Concat(judgeTemplates.Where(JudgeTemplate.IsFile)).Distinct().ToDictionary(t => t, ModelFiles.HashOf));

    private readonly CancellationTokenSource _over = new();
    private readonly string _caller = $"{Guid.NewGuid():N}";
    private IModelOwner? _owner;
    private IReadOnlyList<string> _hosts = [];
    private TaskCompletionSource _lost = New();

    /// <summary>Loads the models.</summary>
    /// <exception cref="UserError">There is no model host.</exception>
    public async Task Open()
    {
        Watch().Ignore();
        if (isOneEnough)
            await Do(0, _ => Task.FromResult(true), CancellationToken.None);
        else
            await UseAll();
    }

    public void Dispose()
    {
        _over.Cancel();
        _over.Dispose();
    }

    /// <summary>Has one of the hosts do a piece of work: by its number they take turns.</summary>
    /// <param name="work">Is given the host's name. Where it is asked for again, it may be under way still.</param>
    /// <exception cref="UserError">There is no model host any more.</exception>
    public async Task<T> Do<T>(int number, Func<string, Task<T>> work, CancellationToken cancellation)
    {
        RequestContext.Set(SelfJudgeCluster.CallerKey, _caller);
        long? since = null;
        for (var attempt = 0; ; attempt++)
        {
            var (lost, hosts) = (_lost.Task, _hosts); // others may find fewer meanwhile
            var doing = attempt == 0 && hosts.Count > 0 ? work(hosts[number % hosts.Count]) : Again(number + attempt);
            try
            {
                if (await Task.WhenAny(doing, lost) == doing)
                    return await doing;
                doing.Ignore();
            }
            // A host that is back has no models. All of them may be away for a moment.
            catch (Exception e) when ((e is OrleansException or UnknownModelException or EnumerationAbortedException
                || e is UserError && attempt > 0)
                && TimeProvider.System.GetElapsedTime(since ??= TimeProvider.System.GetTimestamp()) < Patience)
            {
                await Task.Delay(Pause, cancellation);
            }
        }

        async Task<T> Again(int turn)
        {
            var left = await Hosts().WaitAsync(cancellation);
            var host = left[turn % left.Count];
            _hosts = isOneEnough ? [host] : left;
            await Load(host).WaitAsync(cancellation); // which takes no time where it has them
            return await work(host);
        }
    }

    // Work that is done again does not keep the watch from looking.
    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task<IReadOnlyList<string>> Hosts()
    {
        var hosts = await grains.GetGrain<IModelHostsGrain>(0).List();
        return hosts.Count > 0 ? hosts : throw new NoModelHostException();
    }

    // A host that joins gets work once it has the models.
    private async Task UseAll()
    {
        var hosts = await Hosts();
        await Task.WhenAll(hosts.Select(Load));
        _hosts = hosts;
    }

    private async Task Load(string host)
    {
        var loader = grains.GetGrain<IModelLoaderGrain>(host);
        if (_templates.Hashes.Count > 0 && await loader.FindOther(_templates) is { } other)
            throw new UserError($"{other} is not there where the model host {host} runs, or is another file: have the same everywhere");
        _owner ??= grains.CreateObjectReference<IModelOwner>(_own);
        foreach (var model in models)
            while (!await loader.Load(model, _owner))
            {
                // It is on its way.
            }
    }

    // Silos hear of it when another one dies that has something to answer them; a client does not, unless it is its gateway.
    private async Task Watch()
    {
        for (MembershipEntry[] before = []; ; await Task.Delay(LookPeriod, _over.Token))
            try
            {
                var now = await grains.GetGrain<IManagementGrain>(0).GetDetailedHosts(onlyActive: true).WaitAsync(LookPeriod);
                if (before.ExceptBy(now.Select(s => s.SiloAddress), s => s.SiloAddress).Any(HasAPart))
                    Interlocked.Exchange(ref _lost, New()).SetResult();
                if (!isOneEnough && before.Length > 0 && now.ExceptBy(before.Select(s => s.SiloAddress), s => s.SiloAddress).Any())
                    UseAll().Ignore();
                before = now;
            }
            catch (Exception) when (!_over.IsCancellationRequested)
            {
                // It may have been the one that died, or has no word of the others for now.
            }

        // Where all hosts work, other silos may have prompts of theirs.
        bool HasAPart(MembershipEntry silo) => !isOneEnough || _hosts.Contains(ModelHostSilo.HostOf(silo.SiloName));
    }
}
