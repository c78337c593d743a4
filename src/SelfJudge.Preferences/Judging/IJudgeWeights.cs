namespace SelfJudge.Preferences.Judging;

/// <summary>What a judge has learned on top of a frozen model. It may change at any step, so it travels with each request.</summary>
internal interface IJudgeWeights;
