namespace SelfJudge.Grains.Training;

/// <summary>The trainer does not have the requested stage open, for example because it replaces a trainer whose silo has died.</summary>
public sealed class StageLeftException(string message) : Exception(message);
