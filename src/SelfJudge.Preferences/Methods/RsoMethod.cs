namespace SelfJudge.Preferences.Methods;

/// <summary>Statistical rejection sampling (Liu et al. 2023).</summary>
internal static class RsoMethod
{
    public static MethodSpec Spec { get; } = new()
    {
        Method = StageMethod.Rso,
        Description = "statistical rejection sampling, in which the judge scores samples of the initial policy and an accepted sample is "
            + "preferred to a rejected one",
        Data = StepData.Prompts,
        Samples = SampleSource.InitialPolicy,
        Feedback = SampleFeedback.Acceptance,
        Loss = MethodLoss.Preference,
        Keys = ["prompts", "samples", "prior", "loss", "judge", "acceptance_beta", "optimizer.shards"],
        PairsOfPrompt = _ => 1,
    };
}
