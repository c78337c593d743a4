using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Decodes through the model's kernels and a cache of blocks, and draws on the host. A prompt's samples share a row
/// while they are equal, and spare rows check drafts. Neither changes a bit of any sample.
/// </summary>
/// <param name="prefixes">Gives the cache in which sequences outlive their samples; null if there is none.</param>
internal sealed class PagedDecoder(DecoderModel model, Func<PrefixCache?>? prefixes = null) : IBatchDecoder
{
    // Less than this is not worth keeping.
    private const int FewestKept = CachedLayer.BlockTokens;

    // Up to this many rows, a pass mostly waits for the weights. A larger batch gains nothing from drafts.
    private const int CheapRows = 8;

    private readonly KvCache _cache = new(model.Config, model.Weights.Buffer.Flat.device, model.Kernels);
    private readonly int _stateBlocks = KvCache.StateBlocks(model.Config);
    private readonly TokenSampler _sampler = new();
    private readonly Dictionary<ActiveSample, Reservation> _reservations = [];

    public long BlockBytes { get; } = KvCache.BytesOf(model.Config, 1, CachedLayer.BlockTokens);

    public long Blocks => _cache.Blocks + StateBlocks;

    public long ExpectedBlocks { get => _cache.ExpectedBlocks; set => _cache.ExpectedBlocks = value - StateBlocks; }

    public CacheNeed Need { get; private set; }

    /// <summary>How many rows its steps have computed.</summary>
    public long Rows { get; private set; }

    private long StateBlocks => (long)_stateBlocks * _reservations.Count;

    private TraceRecorder Recorder => field ??= new(model, _cache);

    public void Seat(IReadOnlyList<ActiveSample[]> prompts)
    {
        foreach (var samples in prompts)
        {
            var blocks = KvCache.BlocksOf(model.Config, samples[0].Request.Prompt.Length, samples[0].Request.Options.MaxNewTokens);
            var reservation = new Reservation(blocks.Shared, blocks.Own, samples.Length);
            Need = Need.With(blocks, samples.Length);
            _cache.ExpectedBlocks -= (long)_stateBlocks * samples.Length;
            foreach (var (sample, slot) in samples.Zip(_cache.Take(samples.Length)))
                (sample.Slot, _reservations[sample]) = (slot, reservation);
            if (DecodesAsItReads(samples[0].Length))
                Recorder.Begin(samples);
        }
    }

    public int Recall(ActiveSample first)
    {
        // A single token would be computed as a decoded one is, which may change its last bits.
        if (first.Request.Prompt.Length >= FewestKept)
            prefixes?.Invoke()?.Recall(model, first.Request.Prompt.AsSpan(..^2), _cache, first.Slot, first.Request.Salt);
        return _cache.Length(first.Slot);
    }

    public Tensor Prefill(IReadOnlyList<ActiveSample[]> prompts, PackedBatch batch, int[]? rows)
    {
        List<ActiveSample> firsts = [.. prompts.Select(samples => samples[0])];
        var hidden = Recorder.Hidden(firsts, batch, [.. firsts.Select(sample => sample.Slot)], rows);
        firsts.ForEach(Keep);
        return hidden;
    }

    public void DrawFirst(IReadOnlyList<ActiveSample[]> prompts, Tensor logits)
    {
        var values = Ops.Floats(Ops.ToHost(logits));
        for (var i = 0; i < prompts.Count; i++)
        {
            foreach (var sample in prompts[i])
            {
                Draw(sample, values, i);
                Recorder.Drawn(sample, logits, i);
            }
            Separate(prompts[i]);
        }
    }

    public int Extend(IReadOnlyList<ActiveSample> samples, int most)
    {
        var leaders = samples.Where(static sample => !sample.IsFollower).ToArray();
        var batch = NextBatch(leaders);
        Rows += batch.Tokens.Length;
        using var scope = Ops.Scope();
        var logits = model.Logits(Recorder.Hidden(leaders, batch, Array.ConvertAll(leaders, sample => sample.Slot)));
        var values = Ops.Floats(Ops.ToHost(logits));
        for (var i = 0; i < leaders.Length; i++)
        {
            var leader = leaders[i];
            var row = batch.Offsets[i];
            Draw(leader, values, row);
            Recorder.Drawn(leader, logits, row);
            DrawFollowers(leader, values, row);
            // A drafted token's row is right only if that token has just been drawn.
            while (++row < batch.Offsets[i + 1] && !leader.IsDone && leader.Last == batch.Tokens[row])
                Draw(leader, values, row);
            if (row < batch.Offsets[i + 1])
                _cache.Truncate(leader.Slot, batch.Positions[row]);
        }
        return 1;
    }

    public void Release(ActiveSample sample)
    {
        // The speed of other requests must not tell what a request with a salt has written.
        if (sample is { IsComplete: true, Request.Salt: [] })
            sample.Job.Policy.Drafts?.Learn(sample.Request.Prompt, sample.Answer);
        // A reply is read again, by its judge or in the next turn of its chat. Training's samples are read by other models.
        if (sample is { Count: > 1, Request.Watcher: not null } && DecodesAsItReads(sample.Length))
            Keep(sample);
        Recorder.End(sample, DecodesAsItReads);
        _cache.GiveBack(sample.Slot);
        _reservations.Remove(sample, out var reservation);
        Need = new(Need.Blocks - reservation!.EndSample());
    }

    public void Dispose() => _cache.Dispose();

    private PackedBatch NextBatch(ActiveSample[] leaders)
    {
        var held = Array.ConvertAll(leaders, sample => sample.Length - 1);
        var spare = CheapRows / leaders.Length - 1;
        if (spare < 1 || leaders[0].Job.Policy.Drafts is null || model.Config.Recurrent is not null)
            return PackedBatch.Next(Array.ConvertAll(leaders, sample => sample.Last), held);
        return PackedBatch.Of([.. leaders.Select(sample => DraftOf(sample, spare).Prepend(sample.Last).ToArray())],
            held);
    }

    private IEnumerable<int> DraftOf(ActiveSample sample, int most)
    {
        if (NeedsOwnRow(sample) || sample.Followers.Length > 0 || !DecodesAsItReads(sample.Length + most))
            return [];
        var room = Math.Min(most, sample.Limit - sample.Length - 1);
        var draft = sample.Job.Policy.Drafts?.Draft(sample.Request.Prompt, sample.Answer, room) ?? [];
        return draft.TakeWhile(token => !model.Config.EosTokenIds.Contains(token));
    }

    private void DrawFollowers(ActiveSample leader, ReadOnlySpan<float> logits, int row)
    {
        var staysTogether = true;
        foreach (var follower in leader.Followers)
        {
            Draw(follower, logits, row);
            staysTogether &= follower.Last == leader.Last && !follower.IsDone && !leader.IsDone;
        }
        if (!staysTogether)
            Separate([leader, .. leader.Followers]);
    }

    // Groups samples that were equal before their last token. Each new group gets a fork of the first one's slot.
    private void Separate(ActiveSample[] samples)
    {
        List<int> slots = [];
        foreach (var equal in samples.GroupBy(s => (s.Last, Alone: s.IsDone || NeedsOwnRow(s) ? s : null)))
        {
            var leader = equal.First();
            leader.Followers = [.. equal.Skip(1)];
            foreach (var sample in equal)
                sample.IsFollower = sample != leader;
            slots.Add(leader.Slot);
        }
        if (slots.Count > 1)
            _cache.Fork(slots[0], [.. slots.Skip(1)]);
    }

    // On a GPU other rows change the last bits, and a trace is recorded row by row.
    private bool NeedsOwnRow(ActiveSample sample) => model.Kernels.AreForGpu || Recorder.Records(sample);

    private void Keep(ActiveSample sample)
    {
        if (_cache.Length(sample.Slot) is >= FewestKept and var length)
            prefixes?.Invoke()?.Keep(model, sample.Tokens.AsSpan(0, length), _cache, sample.Slot, sample.Request.Salt);
    }

    private bool DecodesAsItReads(int tokens) =>
        model.Config.AttentionLayers.All(layer => PagedAttention.DecodesAsItReads(model.Config.HeadsOf(layer), tokens));

    private void Draw(ActiveSample sample, ReadOnlySpan<float> logits, int row)
    {
        logits = logits.Slice(row * model.Config.VocabSize, model.Config.VocabSize);
        if (sample.Chooser is { } chooser)
        {
            Choose(sample, chooser, logits);
            return;
        }
        var (token, logProb) = _sampler.Draw(logits, sample.Options, sample.Uniform());
        sample.Add(token, logProb, sample.Alternatives > 0 ? _sampler.Score(logits, token, sample.Alternatives).Alternatives : []);
    }

    // The log-probabilities stay the model's own.
    private void Choose(ActiveSample sample, ITokenChooser chooser, ReadOnlySpan<float> logits)
    {
        if (chooser.Choose(logits, sample.Uniform()) is { } token && _sampler.Score(logits, token, sample.Alternatives) is var scored)
            sample.Add(token, scored.LogProb, scored.Alternatives);
        else
        {
            sample.Job.Fail(new ArgumentException("the model has no token with which the answer could go on in the format asked for"));
            sample.IsDone = true;
        }
    }

    // The blocks that are set aside for samples of one prompt.
    private sealed class Reservation(int shared, int own, int samples)
    {
        // Returns the blocks that become free.
        public int EndSample() => --samples == 0 ? own + shared : own;
    }
}
