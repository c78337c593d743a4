using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Modeling.Workers;
using SelfJudge.Preferences.Sampling;
using static TorchSharp.torch;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Reads the prompts of an engine, and draws their first tokens. A CPU reads them in pieces, each from where a cache leaves off, which
/// changes no bit. A GPU reads them whole.
/// </summary>
internal sealed class PromptReader(DecoderModel model, IBatchDecoder decoder, int maxTokens)
{
    private const int ScoredRows = 96;

    // Prompts that share so many unread tokens, such as a system prompt, are worth a second pass.
    private const int FewestShared = 16;

    private readonly TokenSampler _sampler = new();
    private readonly List<Prompt> _unread = [];
    private bool _isTurnOfShortest;

    /// <param name="samples">The seated samples of one prompt.</param>
    public void Add(ActiveSample[] samples) => _unread.Add(new Prompt(samples));

    /// <summary>Reads one piece of so many tokens, or everything. Returns whether nothing is left to read.</summary>
    /// <param name="callers">Whose prompts are read; null is all.</param>
    public bool Read(IReadOnlySet<string>? callers, int? piece)
    {
        if (Unread(callers) is not [_, ..] prompts)
            return true;
        if (model.Kernels.AreForGpu)
            ReadWhole(prompts);
        else if (piece is { } tokens)
        {
            // In turns, so that a short prompt does not wait for a long one, and a long one is not put off for ever.
            _isTurnOfShortest = !_isTurnOfShortest;
            ReadPiece(_isTurnOfShortest ? [.. prompts.OrderBy(prompt => prompt.Left)] : prompts, Math.Min(tokens, maxTokens));
        }
        else
            for (prompts = OnePerBeginning(prompts); prompts.Count > 0; prompts = Unread(callers))
                ReadPiece(prompts, maxTokens);
        return Unread(callers).Count == 0;
    }

    // These are read first, so that the others find their beginning in the cache.
    private static List<Prompt> OnePerBeginning(List<Prompt> prompts) => [.. prompts.Where((prompt, i) =>
        i == 0 || prompt.Request.Prompt.AsSpan().CommonPrefixLength(prompts[i - 1].Request.Prompt) - prompt.Known < FewestShared)];

    private List<Prompt> Unread(IReadOnlySet<string>? callers)
    {
        _unread.RemoveAll(prompt => prompt.Left == 0 || prompt.Samples[0].IsDone || IsDropped(prompt));
        return _unread.FindAll(prompt => callers?.Contains(prompt.Request.Caller) != false);
    }

    // A GPU's step extends every seated sample, so each must have been read.
    private bool IsDropped(Prompt prompt) => !model.Kernels.AreForGpu && prompt.Samples[0].Job.IsAbandoned;

    private void ReadWhole(List<Prompt> prompts)
    {
        foreach (var batch in Enumerable.Range(0, prompts.Count).GroupBy(i => prompts[i].Samples[0].Model)
            .SelectMany(alike => WorkShares.Batches([.. alike], i => prompts[i].Left, maxTokens)))
            Pass([.. batch.Select(i => (prompts[i], prompts[i].Left))]);
    }

    private void ReadPiece(List<Prompt> prompts, int room)
    {
        var parts = new List<(Prompt, int)>();
        foreach (var prompt in prompts.TakeWhile(_ => room > 0))
        {
            if (prompt.Scored is null)
            {
                var known = decoder.Recall(prompt.Samples[0]);
                prompt.Cached += known - prompt.Known;
                prompt.Known = known;
            }
            // No piece is a single token, which would be computed as a decoded one is.
            var tokens = Math.Max(2, room) + 1 >= prompt.Left ? prompt.Left : Math.Max(2, room);
            parts.Add((prompt, tokens));
            room -= tokens;
        }
        Pass(parts);
    }

    private void Pass(List<(Prompt Prompt, int Tokens)> parts)
    {
        using var scope = Ops.Scope();
        var batch = PackedBatch.Of(parts.ConvertAll(part => part.Prompt.Next(part.Tokens)), parts.ConvertAll(part => part.Prompt.Known));
        var last = LastHidden(parts, batch);
        foreach (var (prompt, tokens) in parts)
            prompt.Known += tokens;
        int[] ended = [.. Enumerable.Range(0, parts.Count).Where(i => parts[i].Prompt.Left == 0)];
        if (ended.Length == 0)
            return;
        foreach (var i in ended)
            parts[i].Prompt.TellWatcher();
        decoder.DrawFirst(Array.ConvertAll(ended, i => parts[i].Prompt.Samples),
            model.Logits(ended.Length == parts.Count ? last : Ops.Rows(last, Ops.FromArray(ended, last.device))));
    }

    // The hidden state [parts, D] of each part's last token.
    private Tensor LastHidden(List<(Prompt Prompt, int Tokens)> parts, PackedBatch batch)
    {
        var samples = parts.ConvertAll(part => part.Prompt.Samples);
        var last = ScalarReadings.LastRows(batch);
        if (parts.TrueForAll(part => part.Prompt.Scored is null))
            return decoder.Prefill(samples, batch, last);
        var hidden = decoder.Prefill(samples, batch, null);
        foreach (var ((prompt, tokens), start) in parts.Zip(batch.Offsets))
            if (prompt.Scored is not null)
                Score(prompt, hidden.narrow(0, start, tokens));
        return Ops.Rows(hidden, Ops.FromArray(last, hidden.device));
    }

    // The prompt's tokens that these rows predict, a block of logits at a time.
    private void Score(Prompt prompt, Tensor hidden)
    {
        var vocabulary = model.Config.VocabSize;
        var predicting = Math.Min((int)hidden.size(0), prompt.Left - 1);
        for (var start = 0; start < predicting; start += ScoredRows)
        {
            using var scope = Ops.Scope();
            var rows = Math.Min(ScoredRows, predicting - start);
            var logits = Ops.Floats(Ops.ToHost(model.Logits(hidden.narrow(0, start, rows))));
            for (var i = 0; i < rows; i++)
                prompt.Scored!.Add(_sampler.Score(logits.Slice(i * vocabulary, vocabulary),
                    prompt.Request.Prompt[prompt.Known + start + i + 1], prompt.Samples[0].Alternatives));
        }
    }

    private sealed class Prompt(ActiveSample[] samples)
    {
        public ActiveSample[] Samples => samples;
        public SamplePrompt Request => samples[0].Request;

        /// <summary>Tokens that its slot has.</summary>
        public int Known { get; set; }

        /// <summary>Those of them that came from a cache.</summary>
        public int Cached { get; set; }

        /// <summary>Its tokens from the second on, as far as they are read; null unless its watcher wants them.</summary>
        public List<ScoredToken>? Scored { get; } = samples[0].Request.Watcher is { ScoresPrompt: true } ? [] : null;

        public int Left => Request.Prompt.Length - Known;

        public ReadOnlyMemory<int> Next(int tokens) => Request.Prompt.AsMemory(Known, tokens);

        public void TellWatcher()
        {
            // Samples that are made in turns find what their first turn has read.
            if (!samples[0].Job.HasDrawn)
                Request.Watcher?.CachedTokens = Cached;
            if (Scored is not null)
                Request.Watcher!.Read(Scored);
        }
    }
}
