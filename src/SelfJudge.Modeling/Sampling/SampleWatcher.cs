using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Sampling;

/// <summary>Follows the samples of one prompt token by token. It is called on the thread that computes, so it must be quick.</summary>
public abstract class SampleWatcher
{
    /// <summary>The number of most likely tokens to report at each position.</summary>
    public int Alternatives { get; init; }

    /// <summary>Whether the prompt's tokens are reported too. That requires the logits of every position of the prompt.</summary>
    public bool ScoresPrompt { get; init; }

    /// <summary>How many of the prompt's tokens were taken from a cache. It is set before any token is drawn.</summary>
    public int CachedTokens { get; internal set; }

    /// <summary>Receives the prompt's tokens before any token is drawn. The first is omitted, because nothing predicts it.</summary>
    public virtual void Read(IReadOnlyList<ScoredToken> prompt)
    {
    }

    /// <param name="finish">Why the sample ends with this token; null if it would go on.</param>
    /// <returns>Whether the sample is to stop here.</returns>
    public abstract bool Drawn(int sample, ScoredToken token, FinishReason? finish);
}
