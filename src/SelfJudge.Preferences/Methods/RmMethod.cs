namespace SelfJudge.Preferences.Methods;

internal static class RmMethod
{
    public static MethodSpec Spec { get; } = new()
    {
        Method = StageMethod.Rm,
        Description = "a reward model, whose scalar head learns the data's pairs by the Bradley-Terry loss",
        Data = StepData.Pairs,
        Loss = MethodLoss.BradleyTerry,
        Head = MethodHead.Reward,
        Keys = ["prompts"],
    };
}
