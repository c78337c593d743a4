namespace SelfJudge.Preferences.Sampling;

/// <summary>Replaces the default sampler for the tokens of one sample. It is called on the compute thread.</summary>
public interface ITokenChooser
{
    /// <summary>The sample's next token; null if none is allowed, which fails its request.</summary>
    /// <param name="uniform">The sample's next random number, in [0, 1).</param>
    int? Choose(ReadOnlySpan<float> logits, double uniform);
}
