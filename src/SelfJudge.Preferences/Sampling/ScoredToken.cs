namespace SelfJudge.Preferences.Sampling;

/// <summary>A token with its log-probability under the model, at temperature 1 and with nothing truncated, in nats.</summary>
/// <param name="Alternatives">The most likely tokens at its position, best first.</param>
public sealed record ScoredToken(int Id, float LogProb, IReadOnlyList<ScoredToken> Alternatives);
