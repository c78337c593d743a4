using SelfJudge.Abstractions;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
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

    /// <summary>Whether the stage teaches a judge that grades.</summary>
    public bool TeachesGrades => stage.JudgePairs > 0 && _templates[0].Form.GivesScores();

    /// <summary>All that a step learns from.</summary>
    public StepMaterial Material(int step)
    {
        if (stage.Spec.Data == StepData.Pairs)
            return new StepMaterial { Pairs = Offline(step) };
        return TeachesGrades ? Graded(step) : new StepMaterial { Examples = Supervised(step) };
    }

    /// <summary>Examples: chosen responses, and pairs in both orders, by every template.</summary>
    public IReadOnlyList<SupervisedExample> Supervised(int step)
    {
        var examples = Answers(step, stage.PolicyExamples);
        foreach (var (template, pair, negative) in Judged(step))
        {
            AddBothOrders(template, pair, stage.Rationale);
            if (negative is not null)
                AddBothOrders(template, pair with { Rejected = negative.Text }, rationale: false);
        }
        return examples;

        void AddBothOrders(JudgeTemplate template, PreferenceExample pair, bool rationale)
        {
            examples.Add(ExampleBuilder.Judge(encoder, template, pair, swapped: false, rationale));
            examples.Add(ExampleBuilder.Judge(encoder, template, pair, swapped: true, rationale));
        }
    }

    // The answers that are learned are the chosen ones of the step's pairs as far as possible, because these cost no further pass.
    private StepMaterial Graded(int step)
    {
        var shared = (int)((long)stage.PolicyExamples * data.Pairs.Count / Math.Max(1, data.Answers.Count));
        var groups = new List<GradedGroup>();
        var learned = 0;
        foreach (var (template, pair, negative) in Judged(step))
        {
            var group = GradedGroup.Of(encoder, template, pair, negative, stage.Rationale);
            // What is chosen by one principle need not be the better answer.
            var isLearned = learned < shared && ReferenceEquals(template, _templates[0]) && template.Principle is null;
            groups.Add(isLearned ? group with { Answer = ExampleBuilder.Policy(encoder, pair) } : group);
            learned += isLearned ? 1 : 0;
        }
        return new StepMaterial { Graded = groups, Examples = Answers(step, stage.PolicyExamples - learned) };
    }

    /// <summary>A step's objective together with the examples that it learns again.</summary>
    public Objective? WithReplay(Objective? objective, int step)
    {
        // A correction must be learned even if the step's own answers were all good.
        if (stage.Replay == 0 || objective is null && !(recipe.Continues is not null && recipe.Rules.KeepsPeoplesTexts))
            return objective;
        var weight = (double)stage.Replay / stage.Prompts;
        var replayed = new SupervisedObjective(Answers(step, stage.Replay), new(Response: weight));
        return objective is null ? replayed : new JointObjective(objective, replayed);
    }

    /// <summary>A learning batch may ask for a held-out example. It gets an answer, but must teach nothing.</summary>
    public TripletBatch WithoutHeldOut(TripletBatch played) =>
        data is ExampleData task && task.IsHeldOut(data.PromptOf(stage, played.Step, played.PromptIndex))
            ? played with { Triplets = [] } : played;

    private List<SupervisedExample> Answers(int step, int count) =>
        [.. Enumerable.Range(0, count).Select(i => ExampleBuilder.Policy(encoder, data.Answers[_answerOrder[(long)step * count + i]]))];

    private IEnumerable<(JudgeTemplate Template, PreferenceExample Pair, SyntheticNegative? Negative)> Judged(int step)
    {
        var share = stage.JudgePairs == 0 ? 0 : recipe.NegativesOf(stage);
        for (var i = 0; i < stage.JudgePairs; i++)
            foreach (var template in _templates)
            {
                var (pairs, order) = _judged[template.Name];
                var pair = pairs[order[(long)step * stage.JudgePairs + i]];
                var seed = Seeds.Derive(Seeds.Derive(recipe.Seed, $"{stage.Name}/negatives"), step, i);
                var random = new CounterRandom(seed);
                // A principle such as honesty has nothing against an empty answer.
                var negative = template.Principle is null && random.Chance(share)
                    ? SyntheticNegatives.Draw(pair, pairs[random.Below(pairs.Count)], Seeds.Derive(seed, "kind")) : null;
                yield return (template, pair, negative);
            }
    }

    /// <summary>Static pairs.</summary>
    public IReadOnlyList<PreferencePair> Offline(int step) => [.. OfflineExamples(step).Select(e => ExampleBuilder.Pair(encoder, e))];

    public int PairsOfEpoch => _pairs.Value.Places.Length;

    /// <summary>The pairs of a step as the data has them.</summary>
    public IEnumerable<PreferenceExample> OfflineExamples(int step) =>
        Enumerable.Range(0, stage.Prompts).Select(i => data.Pairs[_pairs.Value.Places[_pairs.Value.Order[(long)step * stage.Prompts + i]]]);

    /// <summary>The places of the pairs whose responses still differ once they are cut to the model's length.</summary>
    /// <exception cref="DataException">There is no such pair.</exception>
    public static int[] TeachingPairs(Recipe recipe, TrainingData data, PromptEncoder encoder)
    {
        var takesAll = !recipe.Rules.SkipsPairsEqualOnceCut || recipe.Data.WorldPairs > 0;
        int[] places = [.. Enumerable.Range(0, data.Pairs.Count)
            .Where(i => takesAll || !ExampleBuilder.IsSameOnceCut(encoder, data.Pairs[i]))];
        return places.Length > 0 || data.Pairs.Count == 0 ? places : throw new DataException(
            $"responses lose their end to fit into {encoder.MaxLength:N0} tokens, and in all {data.Pairs.Count:N0} pairs the two are then "
            + "the same: raise model.max_length, or take shorter responses or a model with more positions");
    }

    private static EpochOrder OrderOf(Recipe recipe, int count, string purpose) =>
        new(count, Seeds.Derive(recipe.Seed, purpose), reshuffles: recipe.Rules.ReshufflesEpochs);
}
