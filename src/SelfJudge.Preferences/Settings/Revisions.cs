namespace SelfJudge.Preferences.Settings;

/// <summary>
/// Editions of the rules by which a run computes. A correction that changes a run's numbers makes a new one, and a run keeps the one
/// that it began with, so that it resumes to the same bits after an upgrade.
/// </summary>
public static class Revisions
{
    /// <summary>Version 0.1.0, whose runs name no revision.</summary>
    public const int First = 1;

    /// <summary>What new runs take.</summary>
    public const int Latest = 2;
}
