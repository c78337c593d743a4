using SelfJudge.Answering.Models;

namespace SelfJudge.Answering.Answers;

/// <summary>A results file goes on under the probe's rules that it began with.</summary>
internal static class BegunJob
{
    /// <param name="jobOf">The hash that the file's rows have if this model makes them.</param>
    public static SubmittedModel ModelOf(string file, SubmittedModel model, Func<SubmittedModel, string> jobOf)
    {
        if (model.Probe is not { } probe)
            return model;
        var earlier = model with { Probe = probe.WithFirstRules() };
        var job = jobOf(earlier);
        var isBegun = new FileInfo(file) is { Exists: true, Length: > 0 }
            && File.ReadLines(file).Any(line => line.Contains(job, StringComparison.Ordinal));
        return isBegun ? earlier : model with { Probe = probe.WithLatestRules() };
    }
}
