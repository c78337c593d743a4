using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Answering.Answers;

/// <summary>A results file goes on under the probe's rules and the fingerprint that it began with.</summary>
internal static class BegunJob
{
    /// <param name="jobOf">The hash that the file's rows have if this model makes them.</param>
    public static SubmittedModel ModelOf(string file, SubmittedModel model, Func<SubmittedModel, string> jobOf)
    {
        var latest = model with { Probe = model.Probe?.WithLatestRules() };
        var earlier = latest with { HasEarlierJob = true };
        SubmittedModel[] versions = [latest, earlier, earlier with { Probe = model.Probe?.WithFirstRules() }];
        return Array.Find(versions, version => Holds(file, jobOf(version))) ?? latest;
    }

    private static bool Holds(string file, string job) => new[] { file, PackedAnswers.JournalOf(file) }
        .Where(path => new FileInfo(path) is { Exists: true, Length: > 0 })
        .SelectMany(TextsOf).Any(text => text.Contains(job, StringComparison.Ordinal));

    private static IEnumerable<string> TextsOf(string file) =>
        RowFiles.Ends(file, RowFiles.Workbook, RowFiles.Parquet) && !TextRows.HoldsJson(file)
            ? RowFiles.DataOf(file, RowLayouts.OfTable(ResultColumns.Job)).Take(1).Select(row => $"{row.Value}")
            : File.ReadLines(file);
}
