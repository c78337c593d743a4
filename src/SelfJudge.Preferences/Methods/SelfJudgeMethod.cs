using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Methods;

/// <summary>Section 3.2 of the paper.</summary>
internal static class SelfJudgeMethod
{
    public static MethodSpec Spec { get; } = new()
    {
        Method = StageMethod.SelfJudge,
        Description = "a preference loss on samples of the current policy, judged in a bracket",
        Data = StepData.Prompts,
        Samples = SampleSource.Policy,
        Feedback = SampleFeedback.Bracket,
        Loss = MethodLoss.Preference,
        Keys =
        [
            "prompts", "samples", "triplets", "prior", "labels", "loss", "judge", "max_staleness", "stop_on_alarm",
            "stop_on_drift", "branch", "optimizer.shards", "teacher", "kl", "replay",
        ],
        PairsOfPrompt = stage => TripletSelection.MostOf(stage.Triplets, stage.Samples),
        FurtherPairsOfPrompt = stage => TripletSelection.MostUnjudged(stage.Triplets, stage.Samples),
    };
}
