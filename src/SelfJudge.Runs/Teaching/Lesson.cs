using SelfJudge.Modeling.Learning;

namespace SelfJudge.Runs.Teaching;

/// <summary>What a step learns from its teacher.</summary>
/// <param name="Pairs">For the policy.</param>
/// <param name="Groups">For the judge.</param>
/// <param name="Overruled">The places of the step's prompts whose verdicts by the judge are not learned.</param>
/// <param name="Learned">How many of the stage's labels are learned once the step is made.</param>
internal sealed record Lesson(IReadOnlyList<PreferencePair> Pairs, IReadOnlyList<GradedGroup> Groups, IReadOnlySet<int> Overruled,
    int Learned, IReadOnlyDictionary<string, double> Figures)
{
    public const string Labels = "teacher/labels", NewLabels = "teacher/new_labels", Accuracy = "teacher/judge_accuracy",
        AccuracyLow = "teacher/judge_accuracy_low", AccuracyHigh = "teacher/judge_accuracy_high", Trusted = "teacher/judge_trusted",
        PreferenceAccuracy = "teacher/preference_accuracy";

    public static Dictionary<string, double> FiguresOf(int earlier, int fresh, JudgeTrust trust, bool usesJudge)
    {
        var figures = new Dictionary<string, double>
        {
            [Labels] = earlier + fresh,
            [NewLabels] = fresh,
            [Trusted] = usesJudge ? 1 : 0,
        };
        if (trust.Accuracy is { } accuracy)
        {
            figures[Accuracy] = accuracy.Mean;
            figures[AccuracyLow] = accuracy.Low;
            figures[AccuracyHigh] = accuracy.High;
        }
        if (trust.PreferenceAccuracy is { } alone)
            figures[PreferenceAccuracy] = alone;
        return figures;
    }
}
