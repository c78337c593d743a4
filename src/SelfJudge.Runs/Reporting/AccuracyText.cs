namespace SelfJudge.Runs.Reporting;

/// <summary>Formats the baselines against which a judge's accuracy should be read.</summary>
public static class AccuracyText
{
    /// <summary>Describes the accuracy of always picking the longer or the shorter response on the same pairs; empty if unknown.</summary>
    /// <param name="longer">The accuracy of "the longer wins".</param>
    public static string Baselines(double? longer) =>
        longer is null ? "" : $"; the longer response is right on {longer:0.000}, the shorter on {1 - longer:0.000}";
}
