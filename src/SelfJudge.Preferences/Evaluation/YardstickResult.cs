using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>What the paired interval of a change allows to say.</summary>
public enum YardstickVerdict { TooFew, NoClearChange, Better, Worse }

/// <summary>One model's answers to a line's held-out prompts: their mean score, and the shares with a fault.</summary>
public sealed record YardstickScores(double Score, double Echoes, double Loops, double CutOff);

/// <summary>A continued run beside the model that it began with, on the prompts that its whole line answers.</summary>
/// <param name="Measure">grader, accuracy, chrF, oracle, or <see cref="OwnJudge"/>.</param>
/// <param name="Earlier">The run that made that model.</param>
/// <param name="Change">Of the score, with its paired 95 % interval.</param>
public sealed record YardstickResult(string Measure, int Prompts, string Earlier, YardstickScores Before,
    YardstickScores After, Estimate Change)
{
    /// <summary>The win rate by the judge that trained the model. It cannot reject a run.</summary>
    public const string OwnJudge = "own judge";

    internal const int FewestPrompts = 5;

    private const int EnoughPrompts = 30;

    public YardstickVerdict Verdict => Change switch
    {
        _ when Prompts < FewestPrompts => YardstickVerdict.TooFew,
        { Low: > 0 } => YardstickVerdict.Better,
        { High: < 0 } => YardstickVerdict.Worse,
        _ => YardstickVerdict.NoClearChange,
    };

    /// <summary>Names the line's best run if small losses have added up since; otherwise null.</summary>
    public string? Decline { get; init; }

    /// <summary>Whether later runs are compared with an earlier, better run as well as with this one.</summary>
    public bool IsBehindBest { get; init; }

    internal bool IsByOwnJudge => Measure == OwnJudge;

    /// <summary>Shares are shown from 0 to 100.</summary>
    internal int Scale => Measure is "grader" or "oracle" ? 1 : 100;

    internal string Word => Verdict switch
    {
        YardstickVerdict.TooFew => "too few to tell",
        YardstickVerdict.NoClearChange => "no clear change",
        _ => $"{Verdict}".ToLowerInvariant(),
    };

    internal string ChangeText => $"{Signed(Change.Mean)} ({Signed(Change.Low)} to {Signed(Change.High)})";

    internal string Text(double score) => Scale == 1 ? $"{score:0.###}" : $"{Scale * score:0.0}";

    internal string Describe()
    {
        if (Verdict == YardstickVerdict.TooFew)
            return $"Against {Earlier}: too few held-out prompts to tell ({Prompts}).";
        var isFew = Verdict == YardstickVerdict.NoClearChange && Prompts < EnoughPrompts;
        var basis = $"on {Prompts} held-out prompts{(isFew ? ", too few to show a small change" : "")}";
        if (!IsByOwnJudge)
            return $"Against {Earlier}: {Word}. The {Measure} score went from {Text(Before.Score)} to "
                + $"{Text(After.Score)}, or by {ChangeText}, {basis}. {Decline}".TrimEnd();
        var (low, high) = (Math.Max(0, 0.5 + Change.Low), Math.Min(1, 0.5 + Change.High));
        return $"Against {Earlier}: {Word}, in the opinion of the judge that trained it. It wins {Text(After.Score)} % "
            + $"({Text(low)}–{Text(high)}) {basis}. Echoes went {Shares(scores => scores.Echoes)}, loops "
            + $"{Shares(scores => scores.Loops)}, and cut-off answers {Shares(scores => scores.CutOff)}.";
    }

    internal string Shares(Func<YardstickScores, double> share) =>
        $"from {100 * share(Before):0} to {100 * share(After):0} %";

    private string Signed(double change) => (change > 0 ? "+" : "") + Text(change);
}
