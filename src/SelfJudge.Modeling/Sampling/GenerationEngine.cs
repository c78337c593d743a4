using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Continuous batching on one worker: sequences join when they come and leave when they end, each step extends all of
/// them by one token in one pass. The samples of a prompt share its prefill. Token n of a sample is drawn with the n-th
/// number of its seed, so what is drawn does not depend on who else is in the batch.
/// </summary>
public sealed class GenerationEngine(DecoderModel model, int maxPrefillTokens) : IDisposable
{
    private const int ScoredRows = 96;

    private readonly TokenSampler _sampler = new();
    private readonly List<Row> _rows = [];

    /// <summary>Sequences that are being generated.</summary>
    public int Active => _rows.Count;

    /// <summary>Tokens sampled since the engine was made.</summary>
    public long SampledTokens { get; private set; }

    internal KvCache Cache { get; } = new(model.Config, model.Weights.Buffer.Flat.device, model.Kernels);

    /// <summary>Blocks of the cache that its sequences take if all of them reach their limits.</summary>
    internal long ReservedBlocks { get; private set; }

    /// <summary>Tokens that the cache holds of the longest sequence after the next step.</summary>
    internal int Longest => _rows.Max(r => Cache.Length(r.Slot)) + 1;

    /// <summary>Takes jobs in and draws the first token of every sample.</summary>
    public void Admit(IReadOnlyList<GenerationJob> jobs, long policyVersion) =>
        AdmitSamples([.. jobs.Select(job => (job, Range.All))], policyVersion);

    /// <summary>The same for some of the samples of each job.</summary>
    internal void AdmitSamples(IReadOnlyList<(GenerationJob Job, Range Samples)> jobs, long policyVersion)
    {
        foreach (var chunk in WorkShares.Batches([.. Enumerable.Range(0, jobs.Count)], i =>
            jobs[i].Job.Request.Prompt.Length, maxPrefillTokens))
        {
            using var scope = Ops.Scope();
            var requests = Array.ConvertAll(chunk, i => jobs[i].Job.Request);
            var samples = Array.ConvertAll(chunk, i => jobs[i].Samples.GetOffsetAndLength(jobs[i].Job.Request.Seeds.Count));
            var slots = Array.ConvertAll(samples, s => Cache.Take(s.Length));
            var batch = PackedBatch.Of(Array.ConvertAll(requests, r => (ReadOnlyMemory<int>)r.Prompt));
            var firstSlots = Array.ConvertAll(slots, s => s[0]);
            var logits = Ops.Floats(Array.Exists(requests, r => r.Watcher is { ScoresPrompt: true })
                ? ScorePrompts(requests, batch, firstSlots) : Logits(batch, firstSlots));
            for (var i = 0; i < chunk.Length; i++)
            {
                Cache.Fork(slots[i][0], slots[i][1..]);
                var (shared, own) = KvCache.BlocksOf(model.Config, requests[i].Prompt.Length, MaxNewTokens(requests[i]));
                var reservation = new Reservation(shared, own, slots[i].Length);
                ReservedBlocks += shared + (long)own * slots[i].Length;
                for (var sample = 0; sample < slots[i].Length; sample++)
                {
                    var row = new Row(jobs[chunk[i]].Job, samples[i].Offset + sample, slots[i][sample], MaxNewTokens(requests[i]),
                        policyVersion, reservation);
                    _rows.Add(row);
                    Draw(row, RowOf(logits, i));
                }
            }
        }
        RemoveFinished();
    }

    /// <summary>Extends every sequence by one token; drops those that nobody waits for.</summary>
    public void Step() => Step(null);

    /// <summary>The same for the sequences of some callers; null is all.</summary>
    internal void Step(IReadOnlySet<string>? callers)
    {
        RemoveAbandoned();
        var rows = callers is null ? _rows : _rows.FindAll(r => callers.Contains(r.Job.Request.Caller));
        if (rows.Count == 0)
            return;
        int[] tokens = new int[rows.Count], slots = new int[rows.Count], held = new int[rows.Count];
        for (var i = 0; i < rows.Count; i++)
            (tokens[i], slots[i], held[i]) = (rows[i].Ids[^1], rows[i].Slot, Cache.Length(rows[i].Slot));
        using var scope = Ops.Scope();
        var logits = Ops.Floats(Logits(PackedBatch.Next(tokens, held), slots));
        for (var i = 0; i < rows.Count; i++)
            Draw(rows[i], RowOf(logits, i));
        RemoveFinished();
    }

    public void Dispose() => Cache.Dispose();

    // Logits [sequences, vocab] of each sequence's last token, in host memory.
    private Tensor Logits(PackedBatch batch, int[] slots)
    {
        var last = batch.Tokens.Length == batch.Sequences ? null : ScalarReadings.LastRows(batch);
        return Ops.ToHost(model.Logits(model.Hidden(batch, Cache, slots, last)));
    }

    // The same for prompts of which some are scored at every position, a block of logits at a time.
    private Tensor ScorePrompts(SamplePrompt[] requests, PackedBatch batch, int[] slots)
    {
        var (hidden, last) = (model.Hidden(batch, Cache, slots, null), ScalarReadings.LastRows(batch));
        foreach (var (request, end) in requests.Zip(last))
        {
            if (request.Watcher is not { ScoresPrompt: true } watcher)
                continue;
            var (count, scored) = (request.Prompt.Length - 1, new List<ScoredToken>());
            for (var start = 0; start < count; start += ScoredRows)
            {
                using var scope = Ops.Scope();
                var rows = Math.Min(ScoredRows, count - start);
                var logits = Ops.Floats(Ops.ToHost(model.Logits(hidden.narrow(0, end - count + start, rows))));
                for (var i = 0; i < rows; i++)
                    scored.Add(_sampler.Score(RowOf(logits, i), request.Prompt[start + i + 1], watcher.Alternatives));
            }
            watcher.Read(scored);
        }
        return Ops.ToHost(model.Logits(Ops.Rows(hidden, Ops.FromArray(last, hidden.device))));
    }

    private ReadOnlySpan<float> RowOf(ReadOnlySpan<float> logits, int row) =>
        logits.Slice(row * model.Config.VocabSize, model.Config.VocabSize);

    private void Draw(Row row, ReadOnlySpan<float> logits)
    {
        var (token, logProb) = _sampler.Draw(logits, row.Job.Request.Options, CounterRandom.Uniform(row.Seed, (ulong)row.Ids.Count));
        row.Ids.Add(token);
        row.LogProbs.Add(logProb);
        SampledTokens++;
        FinishReason? finish = model.Config.EosTokenIds.Contains(token) ? FinishReason.Stop
            : row.Ids.Count < row.MaxNewTokens ? null : FinishReason.Length;
        if (row.Job.Request.Watcher is { } watcher && watcher.Drawn(row.Sample,
            watcher.Alternatives > 0 ? _sampler.Score(logits, token, watcher.Alternatives) : new ScoredToken(token, logProb, []), finish))
            finish = FinishReason.Stop;
        if (finish is not { } reason)
            return;
        row.IsDone = true;
        row.Job.Finish(row.Sample, new SampledSequence([.. row.Ids], [.. row.LogProbs], reason, row.Seed, row.PolicyVersion));
    }

    private void RemoveAbandoned()
    {
        var found = false;
        foreach (var row in _rows)
            if (row.Job.IsAbandoned)
            {
                row.Job.Abandon();
                row.IsDone = found = true;
            }
        if (found)
            RemoveFinished();
    }

    private void RemoveFinished()
    {
        foreach (var row in _rows)
            if (row.IsDone)
            {
                Cache.GiveBack(row.Slot);
                ReservedBlocks -= row.Reservation.EndSample();
            }
        _rows.RemoveAll(static r => r.IsDone);
    }

    // A prompt and its samples never outgrow the positions that the model knows.
    private int MaxNewTokens(SamplePrompt prompt) =>
        Math.Min(model.Config.MaxPositionEmbeddings - prompt.Prompt.Length, prompt.Options.MaxNewTokens);

    // The blocks that are set aside for samples of one prompt.
    private sealed class Reservation(int shared, int own, int samples)
    {
        // Returns the blocks that become free.
        public int EndSample() => --samples == 0 ? own + shared : own;
    }

    private sealed class Row(GenerationJob job, int sample, int slot, int maxNewTokens, long policyVersion, Reservation reservation)
    {
        public Reservation Reservation { get; } = reservation;
        public GenerationJob Job { get; } = job;
        public int Sample { get; } = sample;
        public ulong Seed { get; } = job.Request.Seeds[sample];
        public int Slot { get; } = slot;
        public int MaxNewTokens { get; } = maxNewTokens;
        public long PolicyVersion { get; } = policyVersion;
        public List<int> Ids { get; } = [];
        public List<float> LogProbs { get; } = [];
        public bool IsDone { get; set; }
    }
}
