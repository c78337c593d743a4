using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Modeling.Sampling;

/// <summary>
/// Continuous batching on one worker: sequences join on arrival and leave when they end, and each step extends all of them in one pass. The
/// samples of a prompt share its prefill. A sample does not depend on the other sequences in the batch.
/// </summary>
public sealed class GenerationEngine(DecoderModel model, int maxPrefillTokens) : IDisposable
{
    private readonly List<ActiveSample> _samples = [];

    /// <summary>Sequences that are being generated.</summary>
    public int Active => _samples.Count;

    /// <summary>Tokens sampled since the engine was made.</summary>
    public long SampledTokens { get; private set; }

    /// <summary>What records a GPU's steps; null if nothing does.</summary>
    internal Func<IGraphRecorder>? Graphs { get; init; }

    /// <summary>Whether tokens are drawn on the host even on a GPU, as samples with a chooser need it.</summary>
    internal bool DrawsOnHost { get; init; }

    /// <summary>Gives the cache in which sequences outlive their samples; null if there is none.</summary>
    internal Func<PrefixCache?>? Prefixes { get; init; }

    internal IBatchDecoder Decoder =>
        field ??= model.DecodesByScript && !DrawsOnHost ? new ScriptedDecoder(model, Graphs)
            : new PagedDecoder(model, model.Kernels.AreForGpu ? null : Prefixes);

    /// <summary>The job of each sequence that is being generated.</summary>
    internal IEnumerable<GenerationJob> Jobs => _samples.Select(sample => sample.Job);

    /// <summary>Tokens that the cache holds of the longest sequence after the next step.</summary>
    internal int Longest => _samples.Max(sample => sample.Length);

    private PromptReader Reader => field ??= new PromptReader(model, Decoder, maxPrefillTokens);

    private long DrawnTokens => _samples.Sum(sample => (long)sample.Count);

    /// <summary>Takes jobs in and draws the first token of every sample.</summary>
    public void Admit(IReadOnlyList<GenerationJob> jobs, long policyVersion)
    {
        foreach (var job in jobs)
            job.Policy = new(model, Version: policyVersion);
        Seat([.. jobs.Select(job => (job, Range.All))]);
        Read(null, null);
    }

    /// <summary>Extends every sequence by one token, and drops abandoned sequences.</summary>
    public void Step() => Step(null, 1);

    public void Dispose() => Decoder.Dispose();

    /// <summary>Takes in some of the samples of each job, without reading their prompts. If the model decodes by a script, their policies
    /// may be any adapters on its weights.</summary>
    internal void Seat(IReadOnlyList<(GenerationJob Job, Range Samples)> jobs)
    {
        if (jobs.Count == 0)
            return;
        ActiveSample[][] all = [.. jobs.Select(job => Enumerable.Range(0, job.Job.Request.Seeds.Count).Take(job.Samples)
            .Select(index => new ActiveSample(job.Job, index, model.Config)).ToArray())];
        if (Decoder is not PagedDecoder && jobs.Any(job => job.Job.Request.ChooserOf is not null))
            throw new InvalidOperationException("this engine draws on the device, so a request with a chooser must go to a model host");
        Decoder.Seat(all);
        _samples.AddRange(all.SelectMany(samples => samples));
        foreach (var samples in all)
            Reader.Add(samples);
    }

    /// <summary>Reads seated prompts, as <see cref="PromptReader.Read"/> does.</summary>
    internal bool Read(IReadOnlySet<string>? callers, int? piece)
    {
        var before = DrawnTokens;
        var isRead = Reader.Read(callers, piece);
        SampledTokens += DrawnTokens - before;
        RemoveFinished();
        return isRead;
    }

    /// <summary>As <see cref="Step()"/>, by up to <paramref name="most"/> tokens. Returns by how many, and at least 1.</summary>
    /// <param name="callers">Whose sequences must advance; null is all.</param>
    internal int Step(IReadOnlySet<string>? callers, int most)
    {
        RemoveAbandoned();
        var samples = _samples.FindAll(sample => sample.Count > 0 && callers?.Contains(sample.Request.Caller) != false);
        if (samples.Count == 0)
            return 1;
        var before = DrawnTokens;
        var steps = Decoder.Extend(samples, most);
        SampledTokens += DrawnTokens - before;
        RemoveFinished();
        return steps;
    }

    /// <summary>Drops the sequences that nobody waits for.</summary>
    internal void RemoveAbandoned()
    {
        foreach (var sample in _samples)
            if (sample.Job.IsAbandoned)
            {
                sample.Job.Abandon();
                sample.IsDone = true;
            }
        RemoveFinished();
    }

    private void RemoveFinished()
    {
        foreach (var sample in _samples)
            if (sample.IsDone)
                Decoder.Release(sample);
        _samples.RemoveAll(static sample => sample.IsDone);
    }
}
