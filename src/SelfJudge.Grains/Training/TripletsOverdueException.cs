namespace SelfJudge.Grains.Training;

/// <summary>The trainer has stopped waiting for the triplets of a step. It keeps those that came, and may be asked again.</summary>
public sealed class TripletsOverdueException(string message) : TimeoutException(message);
