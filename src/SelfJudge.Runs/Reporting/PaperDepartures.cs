using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Runs.Reporting;

/// <summary>In what a stage's settings differ from the paper's own form of its method.</summary>
internal static class PaperDepartures
{
    /// <summary>A sentence that goes on after the stage's name; null for a method that has no form of the paper's own.</summary>
    public static string? Of(Recipe recipe, StageRecipe stage)
    {
        var spec = stage.Spec;
        if (!spec.TeachesJudging && spec.Feedback != SampleFeedback.Bracket)
            return null;
        var departures = (spec.TeachesJudging ? InTeaching(stage) : InSelfTraining(stage)).ToList();
        // A report is shown also where template files are gone, so only names and the form are looked at.
        var isPointwise = recipe.Judge.Form == JudgeForm.Pointwise
            || PointwiseTemplates.BuiltIn.Any(t => recipe.TemplatesOf(stage).Contains(t.Name));
        if (recipe.KlOf(stage) is { } kl)
            departures.Add($"its update comes to rest {kl} nats from the reference");
        if ((recipe.FittedFormOf(stage) ?? (isPointwise ? JudgeForm.Pointwise : default)).Departure() is { } departure)
            departures.Insert(0, departure);
        if (spec.TeachesJudging && recipe.NegativesOf(stage, () => isPointwise) > 0)
            departures.Add("it also learns to reject synthetic answers such as echoes of the prompt");
        return departures.Count > 0 ? $"departs from the paper's plain form: {string.Join("; ", departures)}."
            : spec.TeachesJudging ? "is trained in the paper's plain form: cross-entropy over responses and judge tokens alike."
            : "is trained in the paper's plain form: on the judge's choice between samples, and nothing else.";
    }

    private static IEnumerable<string> InTeaching(StageRecipe stage)
    {
        if (!stage.LossWeights.PerToken)
            yield return "its loss takes each part (responses, judge tokens, rationales) as a mean of its own and weighs the parts, "
                + "where the paper takes one mean over all tokens";
        if (stage.LossWeights.JudgePrompt > 0)
            yield return "it also learns the judge prompt as text, which the paper does not";
        if (stage.Rationale)
            yield return "it goes on after the judge token with a rationale, as the paper's JM-PR does";
    }

    private static IEnumerable<string> InSelfTraining(StageRecipe stage)
    {
        if (stage.Samples > 2)
            yield return $"it chooses among {stage.Samples} samples of a prompt, where the paper has two";
        if (stage.Branch > 0)
            yield return "its samples share a beginning";
        if (stage.Triplets != TripletPattern.Final)
            yield return "it learns from other pairs of their bracket than its final";
        if (stage.Prior.Weight > 0)
            yield return "the likelihood of samples counts beside the judge";
        if (stage.Labels.AreUsed)
            yield return "a preference counts by how sure the judge is";
        if (stage.Loss.NllWeight > 0)
            yield return "its loss keeps the likelihood of what was chosen";
    }
}
