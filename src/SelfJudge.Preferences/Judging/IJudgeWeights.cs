using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Judging;

/// <summary>What was fitted on top of a frozen model to make it a judge. It travels with each request.</summary>
internal interface IJudgeWeights
{
    JudgeForm Form { get; }
}
