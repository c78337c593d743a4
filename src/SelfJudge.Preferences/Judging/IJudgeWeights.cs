using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Judging;

/// <summary>
/// What a judge has learned on top of a frozen model, its reader. It may change at any step, so it travels with each request. Evaluation,
/// export and serving know it only by this interface.
/// </summary>
internal interface IJudgeWeights
{
    /// <summary>The hash of the reader's weights; null if they were never in a file.</summary>
    string? Reader { get; }

    /// <summary>Where the reader was when the judge was fitted.</summary>
    string? ReaderPath { get; }

    /// <summary>Its accuracy on the labelled pairs, each judged by a fit without it; null without labels.</summary>
    (Estimate Accuracy, int Pairs)? Agreement();

    string ToJson();
}
