using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Commands;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client;

/// <summary>A model that a host of this process or of a cluster has loaded, to be asked. Where that host dies, another one loads it, and is
/// asked again.</summary>
internal sealed class LoadedModel : IAsyncDisposable
{
    private readonly Session _session;
    private readonly HostPool _hosts;

    private LoadedModel(Session session, SubmittedModel model) =>
        (_session, Model, _hosts) = (session, model, new HostPool(session.Grains, model.Chain, model.JudgeTemplates, isOneEnough: true));

    public SubmittedModel Model { get; }

    /// <param name="cluster">Null starts a silo in this process.</param>
    /// <exception cref="UserError">Nobody answers there, or the cluster has no model host.</exception>
    public static async Task<LoadedModel> Open(SubmittedModel model, ClusterAddress? cluster, DeviceChoice device, bool verbose)
    {
        var loaded = new LoadedModel(cluster is null ? await Session.Embed(device, verbose) : await Session.Connect(cluster), model);
        try
        {
            await loaded._hosts.Open();
            return loaded;
        }
        catch
        {
            await loaded.DisposeAsync();
            throw;
        }
    }

    public Task<LogProbsResponse> LogProbs(LogProbsRequest request, CancellationToken cancellation) =>
        Ask<IPolicyReplicaGrain, LogProbsResponse>(policy => policy.LogProbs(request, cancellation), cancellation);

    public Task<IReadOnlyList<Verdict>> Judge(JudgeRequest request, CancellationToken cancellation) =>
        Ask<IJudgeReplicaGrain, IReadOnlyList<Verdict>>(judge => judge.Judge(request, cancellation), cancellation);

    /// <summary>Has it answer, and writes that out as it comes, with the end of a line.</summary>
    /// <exception cref="UserError">Another host took over, and its answer is not as that of the first one began.</exception>
    public async Task<string> Answer(IReadOnlyList<Turn> turns, ulong seed, SamplingOptions sampling, CancellationToken cancellation)
    {
        var request = new SampleRequest(Model.Id, turns, [seed], sampling, null);
        // A person sees both answers, and a program would take them for one.
        var written = new WrittenAnswer(Terminal.Data, Console.IsOutputRedirected ? null
            : () => Console.Error.WriteLine("\n(the model host died, and its replacement gives a different answer)"));
        var answer = await Ask<IPolicyReplicaGrain, string?>(policy => written.Write(policy.Stream(request, cancellation), cancellation),
            cancellation);
        await Terminal.Data.WriteLineAsync();
        return answer ?? throw new UserError(
            "the model host died in the middle of this answer, and its replacement gives a different answer: ask again");
    }

    public async ValueTask DisposeAsync()
    {
        _hosts.Dispose();
        await _session.DisposeAsync();
    }

    private Task<T> Ask<TGrain, T>(Func<TGrain, Task<T>> question, CancellationToken cancellation)
        where TGrain : IGrainWithStringKey =>
        _hosts.Do(0, host => question(_session.Grains.GetGrain<TGrain>(host)), cancellation);
}
