using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Stages;

/// <summary>What each step of a supervised or offline stage learns from: a function of recipe, data and step. The data is gone through in
/// a new order in each epoch.</summary>
internal sealed class StageBatches(Recipe recipe, StageRecipe stage, TrainingData data, PromptEncoder encoder)
{
    private readonly JudgeTemplate[] _templates = [.. recipe.TemplatesOf(stage).Select(JudgeTemplate.ByName)];
    private readonly EpochOrder _answerOrder = OrderOf(recipe, data.Answers.Count, $"{stage.Name}/policy order");
    private readonly Lazy<(int[] Places, EpochOrder Order)> _pairs = new(() =>
    {
        var places = TeachingPairs(recipe, data, encoder);
        return (places, OrderOf(recipe, places.Length, $"{stage.Name}/policy order"));
    });
    // A template of a principle learns that principle's own pairs.
    private readonly Dictionary<string, (IReadOnlyList<PreferenceExample> Pairs, EpochOrder Order)> _judged = recipe.TemplatesOf(stage)
        .Distinct().Select(JudgeTemplate.ByName).DistinctBy(t => t.Name).ToDictionary(t => t.Name, t =>
    {
        var pairs = data.JudgePairs(t, stage.Rationale);
        return (pairs, OrderOf(recipe, pairs.Count, $"{stage.Name}/judge order"));
    });

    /// <summary>All that a step learns from.</summary>
    public StepMaterial Material(int step) =>
        stage.Spec.Data == StepData.Pairs ? new StepMaterial { Pairs = Offline(step) } : new StepMaterial { Examples = Supervised(step) };

    /// <summary>Examples: chosen responses, and pairs in both orders, by every template.</summary>
    public IReadOnlyList<SupervisedExample> Supervised(int step)
    {
        var examples = new List<SupervisedExample>();
        for (var i = 0; i < stage.PolicyExamples; i++)
            examples.Add(ExampleBuilder.Policy(encoder,
                data.Answers[_answerOrder[(long)step * stage.PolicyExamples + i]]));
        for (var i = 0; i < stage.JudgePairs; i++)
            foreach (var template in _templates)
            {
                var (pairs, order) = _judged[template.Name];
                var pair = pairs[order[(long)step * stage.JudgePairs + i]];
                examples.Add(ExampleBuilder.Judge(encoder, template, pair, swapped: false, stage.Rationale));
                examples.Add(ExampleBuilder.Judge(encoder, template, pair, swapped: true, stage.Rationale));
            }
        return examples;
    }

    /// <summary>Static pairs.</summary>
    public IReadOnlyList<PreferencePair> Offline(int step) => [.. OfflineExamples(step).Select(e => ExampleBuilder.Pair(encoder, e))];

    /// <summary>The pairs of a step as the data has them.</summary>
    public IEnumerable<PreferenceExample> OfflineExamples(int step) =>
        Enumerable.Range(0, stage.Prompts).Select(i => data.Pairs[_pairs.Value.Places[_pairs.Value.Order[(long)step * stage.Prompts + i]]]);

    /// <summary>The places of the pairs whose responses still differ once they are cut to the model's length.</summary>
    /// <exception cref="DataException">There is no such pair.</exception>
    public static int[] TeachingPairs(Recipe recipe, TrainingData data, PromptEncoder encoder)
    {
        var takesAll = recipe.Revision == Revisions.First || recipe.Data.WorldPairs > 0;
        int[] places = [.. Enumerable.Range(0, data.Pairs.Count)
            .Where(i => takesAll || !ExampleBuilder.IsSameOnceCut(encoder, data.Pairs[i]))];
        return places.Length > 0 || data.Pairs.Count == 0 ? places : throw new DataException(
            $"responses lose their end to fit into {encoder.MaxLength:N0} tokens, and in all {data.Pairs.Count:N0} pairs the two are then "
            + "the same: raise model.max_length, or take shorter responses or a model with more positions");
    }

    private static EpochOrder OrderOf(Recipe recipe, int count, string purpose) =>
        new(count, Seeds.Derive(recipe.Seed, purpose), reshuffles: recipe.Revision > Revisions.First);
}
