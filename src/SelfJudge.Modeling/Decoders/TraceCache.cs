namespace SelfJudge.Modeling.Decoders;

/// <summary>
/// The traces of a host's latest samples, from which probe, reference and update start. It only saves work: whatever
/// is not here is computed again, with the same bits. Any thread may use it.
/// </summary>
/// <param name="maxBytes">Is asked whenever the cache begins to fill.</param>
internal sealed class TraceCache(Func<long> maxBytes)
{
    public const int MostTokens = 32_768;

    // A lookup goes through all of them.
    private const int MostTraces = 1024;

    private readonly Lock _lock = new();
    private readonly List<SampleTrace> _traces = [];
    private readonly Dictionary<TokenTrace, int> _samplesOfPrompt = []; // by the prompt's first token
    private long _limit, _tokens, _reused;

    /// <summary>Whether a probe reads on this host. Nothing else has a use for the traces of a base model.</summary>
    public bool IsProbed { get; set; }

    public long Bytes { get; private set; }

    /// <summary>How many times a sequence was read from a trace.</summary>
    public long Reused => Interlocked.Read(ref _reused);

    public void CountReuse(int sequences) => Interlocked.Add(ref _reused, sequences);

    public void Add(SampleTrace trace)
    {
        lock (_lock)
        {
            if (_traces.Count == 0)
                _limit = maxBytes();
            _traces.Add(trace);
            Count(trace, 1);
            // A step keeps its first traces, because later ones lack the states of a common system prompt.
            while (Bytes > _limit || _tokens > MostTokens || _traces.Count > MostTraces)
                Remove(_traces.Find(old => !old.Layout.IsLearned) ?? _traces[^1]);
        }
    }

    /// <summary>The traces that were made on these weights, oldest first.</summary>
    public List<SampleTrace> Of(DecoderWeights weights)
    {
        lock (_lock)
            return _traces.FindAll(trace => trace.Weights == weights);
    }

    /// <summary>
    /// The trace that has most of an answer for a probe, if any. It leaves unless an update needs it.
    /// </summary>
    public SampleTrace? TakeForProbe(DecoderWeights weights, int[] ids, int promptLength)
    {
        lock (_lock)
        {
            var best = _traces
                .Where(trace => trace.Weights == weights && trace.Layout.ProbedLayers > 0)
                .Where(trace => trace.PromptLength <= promptLength && trace.Matching(ids) > promptLength)
                .MaxBy(trace => trace.Matching(ids));
            if (best is { Layout.IsLearned: false })
                Remove(best);
            return best;
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _traces.ForEach(trace => Count(trace, -1));
            _traces.Clear();
        }
    }

    private void Remove(SampleTrace trace)
    {
        _traces.Remove(trace);
        Count(trace, -1);
    }

    // A prompt counts from when its first sample comes until its last one leaves.
    private void Count(SampleTrace trace, int change)
    {
        _samplesOfPrompt.Remove(trace.Tokens[0], out var before);
        var after = before + change;
        if (after > 0)
            _samplesOfPrompt[trace.Tokens[0]] = after;
        var tokens = change * (trace.Ids.Length - (before > 0 && after > 0 ? trace.PromptLength : 0));
        _tokens += tokens;
        Bytes += tokens * trace.Layout.TokenBytes;
    }
}
