using System.Runtime.InteropServices;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Sampling;

/// <summary>A sample in generation. Token n is drawn with the n-th number of its seed, whoever else is in the batch.</summary>
internal sealed class ActiveSample(GenerationJob job, int index, DecoderConfig config)
{
    private readonly ulong _seed = job.Request.Seeds[index];
    private readonly List<int> _ids = [];
    private readonly List<float> _logProbs = [];

    public GenerationJob Job => job;
    public SamplePrompt Request => job.Request;
    public SamplingOptions Options { get; } = job.Request.Options.OfSample(index);

    public DecoderModel Model => job.Policy.Model;

    /// <summary>Where its decoder has its keys and values.</summary>
    public int Slot { get; set; }

    /// <summary>What draws its tokens; null for the usual draw.</summary>
    public ITokenChooser? Chooser { get; } = job.Request.ChooserOf?.Invoke(index);

    public bool IsDone { get; set; }

    /// <summary>
    /// Samples that have drawn the same tokens so far. They use its logits, and their slots stay empty.
    /// </summary>
    public ActiveSample[] Followers { get; set; } = [];

    public bool IsFollower { get; set; }

    /// <summary>The tokens that it has drawn.</summary>
    public ReadOnlySpan<int> Answer => CollectionsMarshal.AsSpan(_ids);

    /// <summary>Whether it has ended with a result, and was not abandoned.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Tokens drawn so far.</summary>
    public int Count => _ids.Count;

    /// <summary>Tokens with the prompt's. The cache has all but the last, which the next step adds.</summary>
    public int Length => Request.Prompt.Length + _ids.Count;

    /// <summary>The most tokens that it may have with the prompt's: never more than the positions that the model knows.</summary>
    public int Limit { get; } =
        (int)Math.Min(config.MaxPositionEmbeddings, (long)job.Request.Prompt.Length + job.Request.Options.MaxNewTokens);

    /// <summary>Its tokens with the prompt's.</summary>
    public int[] Tokens => [.. Request.Prompt, .. _ids];

    public int Last => _ids.Count > 0 ? _ids[^1] : Request.Prompt[^1];

    /// <summary>How many of the most likely tokens it is to be told at each position.</summary>
    public int Alternatives => Request.Watcher?.Alternatives ?? 0;

    /// <summary>The number that draws its next token, or one that many after it.</summary>
    public double Uniform(int ahead = 0) => CounterRandom.Uniform(_seed, (ulong)(_ids.Count + ahead));

    /// <summary>Appends a token, and hands the sample to its job if that ends it.</summary>
    public void Add(int token, float logProb, IReadOnlyList<ScoredToken> alternatives)
    {
        job.HasDrawn = true;
        _ids.Add(token);
        _logProbs.Add(logProb);
        FinishReason? finish = config.EosTokenIds.Contains(token) ? FinishReason.Stop : Length < Limit ? null : FinishReason.Length;
        if (Request.Watcher?.Drawn(index, new ScoredToken(token, logProb, alternatives), finish) == true)
            finish = FinishReason.Stop;
        if (finish is not { } reason)
            return;
        IsDone = true;
        IsComplete = true;
        job.Finish(index, new SampledSequence([.. _ids], [.. _logProbs], reason, _seed, job.Policy.Version));
    }
}
