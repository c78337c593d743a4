using SelfJudge.Abstractions;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Runs.Stages;

/// <summary>The material that a step learns from: examples, pairs, or each prompt's rewarded samples, depending on the method.</summary>
internal sealed record StepMaterial
{
    public IReadOnlyList<SupervisedExample> Examples { get; init; } = [];

    /// <summary>What a pointwise judge learns from.</summary>
    public IReadOnlyList<GradedGroup> Graded { get; init; } = [];

    public IReadOnlyList<PreferencePair> Pairs { get; init; } = [];

    /// <summary>The rewarded samples, by prompt.</summary>
    public IReadOnlyList<IReadOnlyList<RewardedResponse>> Rewarded { get; init; } = [];

    /// <summary>Turns a triplet into a pair with the stage's labels.</summary>
    public static PreferencePair PairOf(Triplet triplet, MatchLabels labels) =>
        new(triplet.PromptIds, triplet.Chosen.Ids, triplet.Rejected.Ids)
        {
            Probability = labels.Soft ? triplet.Probability : null,
            Weight = labels.Weighted ? 2 * triplet.Probability - 1 : 1,
            ReferenceChosen = triplet.ReferenceChosen,
            ReferenceRejected = triplet.ReferenceRejected,
        };

    /// <summary>
    /// The most material that a step on prompts could get from its samples: as many pairs as they yield, or all samples with equal rewards.
    /// For a stage that gathers samples, it is the material of a later step.
    /// </summary>
    /// <param name="sampled">The ids of every prompt and of its answers.</param>
    /// <param name="onlyLongest">Whether the gathered samples are all copies of the longest one.</param>
    public static StepMaterial AsIfJudged(
        Recipe recipe, StageRecipe stage, IReadOnlyList<(int[] Prompt, IReadOnlyList<int[]> Answers)> sampled, bool onlyLongest)
    {
        var rewarded = sampled.Select(s => s.Answers.Select(a => new RewardedResponse(s.Prompt, a, 0)).ToList()).ToList();
        IEnumerable<RewardedResponse> gathered = rewarded.SelectMany(r => r);
        if (onlyLongest)
            gathered = [gathered.MaxBy(r => r.Prompt.Length + r.Response.Length)!];
        return new StepMaterial
        {
            Pairs = [.. from s in sampled
                        from i in Enumerable.Range(0, stage.Spec.PairsOfPrompt(stage))
                        select new PreferencePair(s.Prompt, s.Answers[i], s.Answers[i + 1])],
            Rewarded = rewarded,
            Examples = stage.Spec.Gathers ? new RestImprovement(recipe, stage, [.. gathered]).Examples(stage.GrowSteps) : [],
        };
    }
}
