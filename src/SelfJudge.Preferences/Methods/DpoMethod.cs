namespace SelfJudge.Preferences.Methods;

internal static class DpoMethod
{
    public static MethodSpec Spec { get; } = new()
    {
        Method = StageMethod.Dpo,
        Description = "an offline preference loss on the data's pairs",
        Data = StepData.Pairs,
        Loss = MethodLoss.Preference,
        Keys = ["prompts", "loss"],
    };
}
