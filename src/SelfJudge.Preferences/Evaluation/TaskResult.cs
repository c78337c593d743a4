using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Evaluation;

/// <summary>How the models of a run did on the held-out examples of its task.</summary>
/// <param name="Measure">grader, accuracy or chrF.</param>
/// <param name="Models">The model that the run is compared with, and then its own.</param>
/// <param name="Conclusion">What the figures allow to say.</param>
/// <param name="Filled">How many blank cells the resulting model has filled.</param>
public sealed record TaskResult(int Learned, int HeldOut, string Measure, IReadOnlyList<TaskScores> Models,
    string Conclusion, int Filled)
{
    /// <summary>How many of the run's answers to its sheet or batch a person should look at.</summary>
    public int ToCheck { get; init; }

    /// <summary>The most doubtful of them, in order.</summary>
    public IReadOnlyList<DoubtfulRow> Doubtful { get; init; } = [];

    /// <summary>Says so if too few held-out examples had a score to compare the models; otherwise null.</summary>
    public string? Warning { get; init; }
}

/// <summary>One model's greedy answers to the held-out examples.</summary>
/// <param name="Score">By the run's measure, with its 95 % interval.</param>
/// <param name="Faultless">Answers in which the run's own judge finds no fault; null without that judge.</param>
/// <param name="Broken">Answers that are cut off, loop or copy their record.</param>
public sealed record TaskScores(string Model, Estimate Score, int? Faultless, int Broken);
