using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Runs.Teaching;

/// <summary>How often the judge agreed with the latest random labels before it learned them, and whether to learn from it.</summary>
/// <param name="Accuracy">Null before the first label that tells samples apart.</param>
internal sealed record JudgeTrust(Estimate? Accuracy, int Prompts, bool IsTrusted)
{
    // The judge changes, so old labels say little about it. Fewer than these cannot tell a good judge from chance.
    private const int Latest = 64, Fewest = 16;

    /// <inheritdoc cref="JudgeCheck.PreferenceAccuracy"/>
    public double? PreferenceAccuracy { get; init; }

    /// <summary>A probe is measured on all its labels, each by a fit without it.</summary>
    public static JudgeTrust Of(Probe? probe)
    {
        if (probe?.Agreement() is not var (accuracy, pairs))
            return new(null, 0, IsTrusted: false);
        var alone = JudgeCheck.PassingHead(accuracy.Mean, probe.Preference!.AccuracyAlone, pairs);
        return new(accuracy, pairs, accuracy.Low > 0.5 || alone is not null) { PreferenceAccuracy = alone };
    }

    /// <param name="hasPassedCheck">Whether the judge was better than chance on held-out pairs, which counts until labels can tell.</param>
    public static JudgeTrust Of(IEnumerable<Labelled> labels, bool hasPassedCheck)
    {
        var accuracies = labels.Reverse().Where(labelled => labelled.Question.IsRandom).Select(labelled => labelled.JudgeAccuracy)
            .OfType<double>().Take(Latest).ToList();
        // Wilson's interval is that of single pairs. A prompt with several pairs varies less, so it errs on the safe side.
        var accuracy = accuracies.Count == 0 ? null : Estimate.OfShare(accuracies.Average(), accuracies.Count);
        return new JudgeTrust(accuracy, accuracies.Count, accuracy?.Low > 0.5 || hasPassedCheck && accuracies.Count < Fewest);
    }
}
