namespace SelfJudge.Preferences.Evaluation;

/// <summary>What plain SFT on single answers did for the held-out ones.</summary>
/// <param name="HeldOut">How many were measured.</param>
/// <param name="LossBefore">Their mean loss per token, in nats, under the model that the run started from.</param>
/// <param name="LossAfter">The same under the run's model.</param>
/// <param name="System">The system message that all examples share; null if there is none.</param>
public sealed record SupervisedResult(int HeldOut, double LossBefore, double LossAfter, string? System);
