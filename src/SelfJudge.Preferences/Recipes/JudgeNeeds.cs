using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;

namespace SelfJudge.Preferences.Recipes;

/// <summary>Checks that a judge has the abilities that a stage's settings require.</summary>
public static class JudgeNeeds
{
    /// <summary>The first key of a stage that needs more than its judge can give, and what to do; null if there is none.</summary>
    public static (string Key, string What)? FindProblem(StageRecipe stage, JudgeRef judge, JudgeAbilities abilities)
    {
        var called = judge switch
        {
            JudgeRef.Oracle => "the oracle",
            JudgeRef.Endpoint => "an endpoint",
            _ => judge.Called,
        };
        if (stage.Spec.IsRewarded && !abilities.HasFlag(JudgeAbilities.Scores))
            return ("reward", $"{called} compares, and gives no rewards");
        if (stage.Kl is not null && !abilities.HasFlag(JudgeAbilities.Scores))
            return ("kl", $"needs a judge that gives scores, and {called} only compares: set judge.form to probe or pointwise, or name a "
                + "grader or a reward model");
        if (stage.Prior.IsUsed && !abilities.HasFlag(JudgeAbilities.Probabilities))
            return ("prior", $"it is added to a judge's log-odds, and {called} gives none: name a model as judge, or leave the prior out");
        if (stage.Labels.AreUsed && !abilities.HasFlag(JudgeAbilities.Probabilities))
            return ("labels", $"these settings need a judge's probabilities, and {called} gives none: name a model as judge");
        if (stage.StopOnAlarm && !abilities.HasFlag(JudgeAbilities.SwapConsistency))
            return ("stop_on_alarm", $"the alarm needs a judge's verdicts in both orders, which {called} does not give");
        if (stage.Select == ModelSelection.Health && !abilities.HasFlag(JudgeAbilities.SwapConsistency))
            return ("select", $"health needs a judge's verdicts in both orders, which {called} does not give");
        return null;
    }
}
