using System.Collections.Concurrent;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Judging;

/// <summary>A silo's kinds of judge, and the judges that are open, by the ids that requests use.</summary>
/// <param name="registered">The kinds beyond the built-in ones.</param>
public sealed class ChatJudges(IEnumerable<JudgeKind> registered)
{
    private readonly ConcurrentDictionary<string, Lazy<IJudge>> _open = new(StringComparer.Ordinal);

    public ChatJudges()
        : this([])
    {
    }

    internal IReadOnlyList<JudgeKind> Kinds { get; } = [.. JudgeKind.BuiltIn, .. registered];

    internal GraderKind Graders => field ??= Kinds.OfType<GraderKind>().SingleOrDefault() ?? new GraderKind([]);

    /// <summary>Makes an endpoint ready to judge. Opening it again has no effect.</summary>
    /// <exception cref="ChatEndpointException">The environment variable of its key is not set.</exception>
    public void Open(string id, JudgeEndpoint endpoint) => Open(id, new JudgeRef.Endpoint(endpoint));

    /// <summary>Finds an open judge by its id; null if the id belongs to a model.</summary>
    public IPairJudge? Find(string id) => FindExternal(id) is { } judge ? SinglePairJudge.Of(judge) : null;

    /// <summary>Closes the judges of a run.</summary>
    public void CloseAll(string runId)
    {
        foreach (var id in _open.Keys.Where(k => k.StartsWith(runId + "/", StringComparison.Ordinal)))
            if (_open.TryRemove(id, out var judge) && judge.IsValueCreated)
                (judge.Value as IDisposable)?.Dispose();
    }

    /// <summary>Makes a judge ready that is no model, and does nothing for a model.</summary>
    internal void Open(string id, JudgeRef judge)
    {
        if (judge.Kind is null)
            return;
        try
        {
            _ = _open.GetOrAdd(id, _ => new(() => JudgeKind.Of(judge, Kinds).Open(judge))).Value;
        }
        catch
        {
            // The cause may be mended, and a Lazy would repeat its failure for ever.
            _open.TryRemove(id, out _);
            throw;
        }
    }

    /// <summary>The kinds as one run has them: with its graders, and endpoints that keep their verdicts.</summary>
    internal IReadOnlyList<JudgeKind> KindsOfRun(GraderKind graders, string file) =>
    [
        .. Kinds.Where(kind => kind is not GraderKind)
            .Select(kind => kind is EndpointKind ? new EndpointKind(new GraderScoreLog(file)) : kind),
        graders,
    ];

    /// <summary>Has an open endpoint keep its verdicts in a run's file, so that a resumed run does not pay again.</summary>
    internal void KeepVerdicts(JudgeSource source, string file)
    {
        if (source.Endpoint is { } endpoint)
            _open[source.Id] = new(() => new PairwiseJudge(ChatEndpoint.Judge(endpoint, new GraderScoreLog(file))));
    }

    /// <summary>
    /// The judge of an id: one of a kind, or else the host's model with fitted weights, its reward head or these
    /// templates.
    /// </summary>
    internal IJudge Of(string id, IModelHost host, IReadOnlyList<string> templates, IJudgeWeights? weights = null) =>
        FindExternal(id) ?? weights switch
        {
            Probe probe => new ProbeJudge(new ProbeReader(host, id), probe),
            FaithfulnessScore score => new FaithfulnessJudge(host, id, score),
            _ when host.DescriptionOf(id).HasScalarHead => new RewardJudge(host, id),
            _ => HostJudge.Of(host, id, [.. templates.Select(JudgeTemplate.ByName)]),
        };

    /// <summary>Null where the id is that of a model. A judge whose id says all about it is opened when it is first asked.</summary>
    internal IJudge? FindExternal(string id)
    {
        if (!_open.ContainsKey(id) && new JudgeSource(id, []).External is { } named && Kinds.Any(k => k.Name == named.Kind))
            Open(id, named);
        return _open.GetValueOrDefault(id)?.Value;
    }
}
