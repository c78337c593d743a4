using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Teaching;

/// <summary>How often a probe agreed with a person after each pick, which tells when more picks stop helping.</summary>
internal sealed class LearningCurve(RunFolder folder, string stage)
{
    // One fit's agreement jumps by several points, so two windows of fits are compared. The first window is noise.
    private const int Window = 15, Fewest = 20;
    private const double LeastGain = 0.01, NearPerfect = 0.85;

    private readonly AppendedRows<Fit> _fits = new(folder.LabelFits);

    public void Add(int picks, double agreement) => _fits.Append(new Fit(stage, picks, agreement));

    /// <summary>Whether the judge beats chance, and has either little left to gain or stopped gaining.</summary>
    public bool HasLevelledOff(int picks, JudgeTrust trust)
    {
        if (!trust.IsTrusted || picks < Fewest)
            return false;
        // After an undo, the later fit of the same number counts.
        var fits = _fits.Read().Where(fit => fit.Stage == stage).Reverse().DistinctBy(fit => fit.Picks).ToList();
        var gain = MeanUpTo(picks) - MeanUpTo(picks - Window);
        return trust.Accuracy!.Low >= NearPerfect || picks >= 3 * Window && gain < LeastGain;

        double? MeanUpTo(int last) =>
            fits.Where(fit => fit.Picks > last - Window && fit.Picks <= last).Average(fit => (double?)fit.Agreement);
    }

    private sealed record Fit(string Stage, int Picks, double Agreement);
}
