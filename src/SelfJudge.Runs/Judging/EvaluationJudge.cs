using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Judging;

/// <summary>The judge that compares a run's policies according to its recipe, with its description.</summary>
/// <param name="Description">Its name in reports.</param>
/// <param name="IsIndependent">Whether it had no part in training the policies.</param>
internal sealed record EvaluationJudge(JudgeRef Judge, string Name, string Description, bool IsIndependent)
{
    public bool IsOracle => Judge is JudgeRef.Oracle;

    public static EvaluationJudge Of(Recipe recipe)
    {
        var judge = recipe.EvaluationJudge();
        var trains = recipe.Stages.Any(s => s.Spec.IsRollout && recipe.JudgeOf(s) == judge)
            || GraderSum.Parse(judge.Name)?.Terms.IntersectBy(recipe.TrainingGraders(), term => term.Name).Any() == true;
        var too = trains ? ", which judged in training too; not independent" : "";
        EvaluationJudge Say(string name, string description, bool isIndependent) => new(judge, name, description, isIndependent);
        return judge switch
        {
            _ when judge == recipe.ProbeReader => Say("probe", "the run's probe; not independent", false),
            JudgeRef.Oracle => Say(judge.Name, $"the world's gold oracle{(trains ? too : ", which training never asks")}", !trains),
            JudgeRef.Endpoint { At: var endpoint } => Say(judge.Name, $"{endpoint.Model} at {endpoint.Address}{too}", !trains),
            { IsOwn: false } => Say(judge.Name, $"{judge.Name}{too}", !trains),
            // Whichever stage judges, the policies descend from the same model or were trained on its verdicts.
            JudgeRef.Stage => Say(judge.Name, $"{judge.Name}, the model's own judge; not independent", false),
            _ => Say(recipe.Model.Path ?? judge.Name, $"{judge.Called}, the model's own judge; not independent", false),
        };
    }
}
