using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Replicas;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>
/// Shares work on some models among the model hosts of a cluster. If a host dies, another repeats its work.
/// </summary>
/// <param name="models">Loaded on a host before it gets any work, in this order. A host that lacks their files fetches them from
/// this process.</param>
/// <param name="judgeTemplates">The judges' templates. Every host reads those that are files from its own disk.</param>
/// <param name="singleHost">Whether one host does all the work as long as it lives, and no other loads the models.</param>
internal sealed class HostPool(IGrainFactory grains, IReadOnlyList<ModelReference> models, IReadOnlyList<string> judgeTemplates,
    bool singleHost = false) : IDisposable
{
    // Work that failed is retried for this long, also while the cluster has no model host.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);

    private readonly OwnModels _own = new(models); // a field, because Orleans refers to it only weakly
    private readonly TemplateFiles _templates = new(models.Select(m => m.DialogueTemplate).Where(DialogueTemplate.IsFile)
        .Concat(judgeTemplates.Where(JudgeTemplate.IsFile)).Distinct().ToDictionary(t => t, ModelFiles.HashOf));

    private readonly CancellationTokenSource _over = new();
    private readonly string _caller = $"{Guid.NewGuid():N}";
    private IModelOwner? _owner;
    private IReadOnlyList<string> _hosts = [];
    private TaskCompletionSource _lost = New();

    public Retries Retries { get; } = new(TimeProvider.System, Notes.Say);

    /// <summary>Loads the models.</summary>
    /// <exception cref="UserError">There is no model host.</exception>
    public async Task Open()
    {
        Watch().Ignore();
        if (singleHost)
            await Run(0, _ => Task.FromResult(true), CancellationToken.None);
        else
            await UseAll();
    }

    public void Dispose()
    {
        _over.Cancel();
        _over.Dispose();
    }

    /// <summary>Has a host do a piece of work. Consecutive numbers go to the hosts in turn.</summary>
    /// <param name="work">Is given the host's name. When it is retried, the first attempt may still be running.</param>
    /// <exception cref="UserError">There is no model host any more.</exception>
    public async Task<T> Run<T>(int number, Func<string, Task<T>> work, CancellationToken cancellation)
    {
        RequestContext.Set(SelfJudgeCluster.CallerKey, _caller);
        long? since = null;
        for (var attempt = 0; ; attempt++)
        {
            var lost = _lost.Task;
            var hosts = _hosts; // another call may replace the list
            var doing = attempt == 0 && hosts.Count > 0 ? work(hosts[number % hosts.Count]) : Again(number + attempt);
            try
            {
                if (await Task.WhenAny(doing, lost) == doing)
                {
                    var result = await doing;
                    Retries.Succeeded();
                    return result;
                }
                doing.Ignore();
            }
            // A host that is back has no models. All of them may be away for a moment.
            // A cancellation that the caller did not ask for is a lost call too.
            catch (Exception e) when ((e is OrleansException or UnknownModelException or EnumerationAbortedException
                || e is OperationCanceledException && !cancellation.IsCancellationRequested
                || e is UserError && attempt > 0 || e is DeviceFailedException && hosts.Count > 1)
                && TimeProvider.System.GetElapsedTime(since ??= TimeProvider.System.GetTimestamp()) < Patience)
            {
                Retries.Failed(e);
                await Task.Delay(Retries.Reason is null ? Pause : LookPeriod, cancellation);
            }
        }

        async Task<T> Again(int turn)
        {
            var left = await Hosts().WaitAsync(cancellation);
            var host = left[turn % left.Count];
            _hosts = singleHost ? [host] : left;
            await Load(host).WaitAsync(cancellation); // instant if the host has the models
            return await work(host);
        }
    }

    // Retries must not run on the thread of Watch, which would then miss the next death.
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

    // A client's call to a dead silo hangs until it times out, unless that silo is its gateway. So poll the membership table.
    private async Task Watch()
    {
        var hasMissed = false;
        for (MembershipEntry[] before = []; ; await Task.Delay(LookPeriod, _over.Token))
            try
            {
                var now = await grains.GetGrain<IManagementGrain>(0).GetDetailedHosts(onlyActive: true).WaitAsync(LookPeriod);
                var isLost = before.Length == 0 ? hasMissed && !AreAllIn(now)
                    : before.ExceptBy(now.Select(s => s.SiloAddress), s => s.SiloAddress).Any(HasAPart);
                if (isLost)
                    Interlocked.Exchange(ref _lost, New()).SetResult();
                if (!singleHost && before.Length > 0 && now.ExceptBy(before.Select(s => s.SiloAddress), s => s.SiloAddress).Any())
                    UseAll().Ignore();
                before = now;
            }
            catch (Exception) when (!_over.IsCancellationRequested)
            {
                // The silo that was asked may be the one that died, or may not reach the table for now.
                hasMissed = true;
            }

        // A frozen silo holds up the first look until it has been declared dead, so no look ever shows it.
        bool AreAllIn(MembershipEntry[] silos) =>
            _hosts.Count > 0 && !_hosts.Except(silos.Select(silo => ModelHostSilo.HostOf(silo.SiloName))).Any();

        // When all hosts work, any silo may hold a prompt's grain. Until one is chosen, any silo may hold their list.
        bool HasAPart(MembershipEntry silo) => !singleHost || _hosts.Count == 0 || _hosts.Contains(ModelHostSilo.HostOf(silo.SiloName));
    }
}
