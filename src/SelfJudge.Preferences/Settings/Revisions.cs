namespace SelfJudge.Preferences.Settings;

/// <summary>
/// Versions of the training rules. A fix that changes a run's numbers adds a revision. A run keeps the revision that it began with, so that
/// it resumes bit for bit after an upgrade.
/// </summary>
public static class Revisions
{
    /// <summary>Version 0.1.0, whose runs name no revision.</summary>
    public const int First = 1;

    /// <summary>The default for a recipe that names no revision.</summary>
    public const int Second = 2;

    /// <summary>Guards against a policy that cheats its judge: JSFT adds synthetic negatives, and drift ends a stage.</summary>
    public const int Third = 3;

    /// <summary>
    /// Answers that stop depending on their prompts count as drift too. Tools, marked ties and typed columns are read,
    /// and answers are taught in the form of their prompts.
    /// </summary>
    public const int Fourth = 4;

    /// <summary>A stage settles at its distance, and samples on all hosts.</summary>
    public const int Fifth = 5;

    /// <summary>A continued run inherits its line's prompts and drift watch.</summary>
    public const int Sixth = 6;

    /// <summary>A task's rows are judged cell by cell, and a line of runs is held to its best one.</summary>
    public const int Seventh = 7;

    /// <summary>The newest rules.</summary>
    public const int Latest = Seventh;
}
