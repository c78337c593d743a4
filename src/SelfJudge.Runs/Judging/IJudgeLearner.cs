using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Runs.Judging;

/// <summary>Fits a judge that learns by itself, and keeps its weights in the run's folder.</summary>
internal interface IJudgeLearner
{
    IJudgeWeights Weights { get; }

    /// <summary>Takes the weights of an earlier stage or execution. Returns whether there are any.</summary>
    bool Restore();

    /// <summary>Reads the data's pairs, from which every later fit learns.</summary>
    Task ReadData(IReadOnlyList<PreferenceExample> pairs);

    /// <summary>Fits the data's pairs and these, in place of any that were given before. Calls must not overlap.</summary>
    Task Learn(IReadOnlyList<PreferenceExample> labelled);

    /// <summary>Fits the part that needs no labels.</summary>
    Task LearnRelevance();

    /// <summary>Measures what it learned from labels on held-out pairs; null without either.</summary>
    /// <param name="mayUseLabels">Whether few held-out pairs are joined by the labelled ones, each judged by a fit without it.</param>
    Task<JudgeCheck?> Measure(IReadOnlyList<PreferenceExample> pairs, bool mayUseLabels);
}
