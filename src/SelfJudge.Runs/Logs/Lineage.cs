using SelfJudge.Preferences.Evaluation;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>One run in a line of runs.</summary>
/// <param name="Prompts">How many prompts it sampled.</param>
/// <param name="Labels">How many labelled pairs its judge had learned by then.</param>
/// <param name="Score">The judge's mean score in its last steps; null if the judge gives none.</param>
/// <param name="Distance">From the first run's reference, in nats per answer; null if it was not measured.</param>
/// <param name="Answers">To the line's prompts; empty until they are drawn.</param>
internal sealed record LineageRun(string Name, string Folder, long Prompts, int Labels, double? Score, double? Distance,
    IReadOnlyList<string> Answers, YardstickResult? Yardstick = null, bool IsRejected = false)
{
    /// <summary>How it did against the run before, in a word or three; empty if that was not measured.</summary>
    public string Verdict() => IsRejected ? "rejected" : Yardstick?.Word ?? "";
}

/// <summary>What the control of a run's distance had found out when the run ended.</summary>
internal sealed record KlState(double Target, double Integral, double Distance, double Spread);

/// <summary>The file <c>lineage.json</c> of a run that continues another.</summary>
/// <param name="Prompts">The few prompts that every run of the line answers.</param>
/// <param name="Earlier">The first run comes first.</param>
/// <param name="Own">Null until the run has ended.</param>
internal sealed record Lineage(IReadOnlyList<string> Prompts, IReadOnlyList<LineageRun> Earlier, KlState? Kl,
    LineageRun? Own = null)
{
    /// <summary>The run that made the model with which this one began.</summary>
    public LineageRun LastSound() => Earlier.Last(run => !run.IsRejected);

    public List<LineageRun> Runs() => Own is null ? [.. Earlier] : [.. Earlier, Own];

    public YardstickResult? Latest() => Runs().Select(run => run.Yardstick).LastOrDefault(found => found is not null);

    /// <summary>Each run's score by the latest measure. A line without a yardstick has its training scores.</summary>
    public IEnumerable<double?> Scores()
    {
        if (Latest() is not { } latest)
            return Runs().Select(run => run.Score);
        var results = Runs().ConvertAll(run =>
            run.Yardstick is { Prompts: > 0 } own && own.Measure == latest.Measure ? own : null);
        // The first run was measured by the second, but has no win rate.
        var first = latest.IsByOwnJudge ? null : results.ElementAtOrDefault(1)?.Before;
        return results.Select((own, place) => latest.Scale * (place == 0 ? first : own?.After)?.Score);
    }

    /// <summary>Null if the run continues no other, or has not taken it over yet.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static Lineage? Find(RunFolder run) => JsonLines.Read<Lineage>(run.Lineage, JsonLines.Json).FirstOrDefault();

    public void Write(RunFolder run) => JsonLines.Write(run.Lineage, [this], JsonLines.Json);
}
