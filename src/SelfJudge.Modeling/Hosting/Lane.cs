using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// What one worker generates with one model: sequences in generation, and jobs that wait for room. A sample begins only when there is
/// memory for its longest possible answer, so no sequence is ever put back. If the model decodes by a script, a job may be of
/// any adapter on its weights.
/// </summary>
internal sealed class Lane(DecoderModel model, int maxForwardTokens, CacheBudget budget, Func<IGraphRecorder>? graphs = null) : IDisposable
{
    private readonly List<GenerationJob> _running = [];
    private Queue<GenerationJob> _waiting = new();
    private GenerationEngine? _engine;
    private int _begun; // samples of the first waiting job
    private long _claimed; // bytes of the budget; the cache does not shrink while it is used

    /// <inheritdoc cref="GenerationEngine.DrawsOnHost"/>
    public bool DrawsOnHost { get; set; }

    /// <summary>Where it keeps what it has read and written; null if nowhere.</summary>
    public HostPrefixes? Prefixes { get; init; }

    /// <summary>Sequences in generation.</summary>
    public int Active => _engine?.Active ?? 0;

    /// <summary>Sequences in generation and in waiting.</summary>
    public int Load => Active + _waiting.Sum(j => j.Request.Seeds.Count) - _begun;

    public bool IsEmpty => _waiting.Count == 0 && Active == 0;

    /// <summary>Bytes of its key-value cache.</summary>
    public long CacheBytes => _engine is null ? 0 : _engine.Decoder.Blocks * BlockBytes;

    /// <summary>What is in generation and in waiting.</summary>
    public IEnumerable<GenerationJob> Jobs => _running.Union(_waiting);

    private long BlockBytes => _engine!.Decoder.BlockBytes;

    /// <param name="policy">Null is the lane's model.</param>
    public void Add(GenerationJob job, JobPolicy? policy = null)
    {
        job.Policy = policy ?? new(model);
        _waiting.Enqueue(job);
    }

    /// <summary>Whether a job of this model is in generation or in waiting.</summary>
    public bool Holds(DecoderModel policy) => _waiting.Concat(_engine?.Jobs ?? []).Any(job => job.Policy.Model == policy);

    /// <summary>
    /// Takes in what there is room for, then extends everything by up to <paramref name="tokens"/> tokens. A failure fails the
    /// lane's jobs, as it is <paramref name="told"/>, not the host. Returns the number of tokens sampled.
    /// </summary>
    /// <param name="callers">Whose jobs alone advance, ahead of those that wait; null is everybody's.</param>
    /// <param name="piece">How many prompt tokens a CPU reads between two steps; null is all.</param>
    public long Run(int tokens, int maxActive, Func<Exception, JobPolicy, Exception> told, IReadOnlySet<string>? callers = null,
        int? piece = null)
    {
        if (IsEmpty)
            return 0;
        if (callers is not null && _begun == 0)
            _waiting = new(_waiting.OrderBy(job => !callers.Contains(job.Request.Caller)));
        try
        {
            _engine ??= new GenerationEngine(model, maxForwardTokens)
            {
                Graphs = graphs,
                DrawsOnHost = DrawsOnHost,
                Prefixes = Prefixes is null ? null : () => Prefixes.Of(model.Config),
            };
            var before = _engine.SampledTokens;
            // While a prompt is half read, the host looks for new requests after every piece.
            var isRead = true;
            for (var i = 0; i < tokens && !IsEmpty && isRead; i += _engine.Step(callers, tokens - i))
            {
                Admit(maxActive, callers);
                isRead = _engine.Read(callers, piece);
                // Only a sequence whose limit is beyond all memory gets there, and it runs alone.
                if (_engine.Active == 1 && _engine.Longest > TokensIn(_claimed))
                    _running.Last(j => !j.Result.IsCompleted).Fail(TooLong("a prompt and its unfinished answer", _engine.Longest));
            }
            _running.RemoveAll(j => j.Result.IsCompleted);
            var sampled = _engine.SampledTokens - before;
            if (Active == 0)
                Release(keepsCache: CacheBytes < KvCache.LargeBytes);
            return sampled;
        }
#pragma warning disable CA1031 // Whoever asked for the samples gets the failure.
        catch (Exception e)
#pragma warning restore CA1031
        {
            foreach (var job in Jobs)
                job.Fail(told(e, job.Policy));
            Fail(e);
            return 0;
        }
    }

    /// <summary>Fails all of its jobs and lets go of what they hold.</summary>
    public void Fail(Exception reason)
    {
        foreach (var job in _running.Concat(_waiting))
            job.Fail(reason);
        _running.Clear();
        _waiting.Clear();
        _begun = 0;
        Release(keepsCache: false);
    }

    /// <summary>Fails the jobs of one model, which is about to be freed. The others go on.</summary>
    public void Drop(DecoderModel policy)
    {
        foreach (var job in Jobs.Where(job => job.Policy.Model == policy))
            job.Fail(Stopping());
        if (_waiting.TryPeek(out var first) && first.Policy.Model == policy)
            _begun = 0;
        _waiting = new(_waiting.Where(job => job.Policy.Model != policy));
        _running.RemoveAll(job => job.Policy.Model == policy);
        _engine?.RemoveAbandoned();
        if (Active == 0)
            Release(keepsCache: false);
    }

    public void Dispose() => Fail(Stopping());

    private static ObjectDisposedException Stopping() => new(nameof(ModelHost), "the model host is stopping");

    private void Admit(int maxActive, IReadOnlySet<string>? callers)
    {
        var admitted = new List<(GenerationJob Job, Range Samples)>();
        var (active, need) = (_engine!.Active, _engine.Decoder.Need);
        // Sequences under way on a GPU wait for one batch of prompts at most.
        var prefill = active > 0 && model.Kernels.AreForGpu ? maxForwardTokens : long.MaxValue;
        for (; _waiting.TryPeek(out var job) && callers?.Contains(job.Request.Caller) != false; _waiting.Dequeue(), _begun = 0)
        {
            var (prompt, left) = (job.Request.Prompt.Length, job.Request.Seeds.Count - _begun);
            if (prompt > TokensIn(budget.Total))
                job.Fail(TooLong("a prompt", prompt));
            if (job.IsAbandoned)
            {
                job.Abandon();
                continue;
            }
            var blocks = KvCache.BlocksOf(model.Config, prompt, job.Request.Options.MaxNewTokens);
            var count = (int)Math.Clamp(need.Room(blocks, budget.Share / BlockBytes), 0, left);
            if (active > 0 && (count < left || active + left > Math.Min(maxActive, job.Policy.MaxActive) || prefill <= 0))
                break;
            // The samples of a prompt that never fit together are made in turns.
            count = Math.Max(1, count);
            if (!TryClaim((need = need.With(blocks, count)).Blocks))
                break;
            admitted.Add((job, _begun..(_begun += count)));
            _running.Add(job);
            (active, prefill) = (active + count, prefill - prompt);
            if (count < left)
                break;
        }
        if (admitted.Count == 0)
            return;
        _engine.Decoder.ExpectedBlocks = _claimed / BlockBytes;
        _engine.Seat(admitted);
    }

    private bool TryClaim(long blocks)
    {
        var more = Math.Min(blocks * BlockBytes, budget.Total) - _claimed;
        if (more > 0 && !budget.TryClaim(more))
            return false;
        _claimed += Math.Max(0, more);
        return true;
    }

    private void Release(bool keepsCache)
    {
        if (!keepsCache)
        {
            _engine?.Dispose();
            _engine = null;
        }
        budget.Release(_claimed);
        _claimed = 0;
    }

    private long TokensIn(long bytes) => bytes / BlockBytes * CachedLayer.BlockTokens;

    private HostMemoryException TooLong(string what, int tokens) => new(
        $"the key-value cache has memory for {TokensIn(budget.Total)} tokens ({budget.Total >> 20} MiB), too few for {what} of {tokens}: "
        + "lower model.max_length or sampling.max_new_tokens, or free memory on the model host");
}
