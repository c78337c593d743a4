using SelfJudge.Abstractions;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>The material of a step, made from the batches that its prompts handed over.</summary>
/// <param name="Batches">The batch of every prompt, in prompt order.</param>
/// <param name="Fresh">The triplets that are learned from.</param>
/// <param name="Stale">How many were refused.</param>
/// <param name="Objective">Null where nothing is left to learn from.</param>
internal sealed record TripletStep(IReadOnlyList<TripletBatch> Batches, IReadOnlyList<Triplet> Fresh, int Stale, Objective? Objective)
{
    /// <summary>What it learns from a teacher; null if the stage has none.</summary>
    public Lesson? Lesson { get; private init; }

    /// <summary>As <see cref="ScoreScale.Pace"/>.</summary>
    public double? Pace { get; private init; }

    public IReadOnlyList<KeyValuePair<string, double>> Figures { get; private init; } = [];

    /// <param name="version">The policy's version, by which on-policy methods check staleness.</param>
    /// <param name="klCoefficient">The coefficient of PPO's penalty at this step.</param>
    public static TripletStep Of(StageRecipe stage, IReadOnlyList<TripletBatch> batches, long version, double? klCoefficient,
        Lesson? lesson = null, KlControl? distance = null)
    {
        int? allowed = stage.Spec.IsOnPolicy ? stage.MaxStaleness : null;
        var (fresh, stale) = TripletInbox.ByStaleness([.. batches.Where(b => lesson?.Overruled.Contains(b.PromptIndex) != true)],
            version, allowed);
        if (stage.Labels.LeastProbability > 0)
            fresh = [.. fresh.Where(t => t.Probability >= stage.Labels.LeastProbability)];
        var scale = distance?.ScaleOf(batches);
        if (distance is { Trains: false })
            return new TripletStep(batches, [], stale, null) { Lesson = lesson };
        StepMaterial material = new()
        {
            Pairs = scale is null ? [.. fresh.Select(t => StepMaterial.PairOf(t, stage.Labels)), .. lesson?.Pairs ?? []]
                : Scaled(stage, batches, fresh, lesson, scale),
            Rewarded = [.. batches.Select(b => b.Rewarded.Where(r => allowed is null || version - r.Completion.PolicyVersion <= allowed)
                .Select(r => new RewardedResponse(r.PromptIds, r.Completion.Ids, r.Reward)).ToList())],
        };
        var objective = StepObjectives.Of(scale is null ? stage : stage with { Loss = KlControl.Loss }, material, klCoefficient);
        if (lesson is { Groups.Count: > 0 } && stage.Teacher!.JudgeWeight > 0)
        {
            var grading = new GradedObjective(lesson.Groups, [], new PartWeights(Response: 0, JudgeToken: stage.Teacher.JudgeWeight));
            objective = objective is null ? grading : new JointObjective(objective, grading);
        }
        return new TripletStep(batches, fresh, stale, objective)
        {
            Lesson = lesson,
            Pace = scale?.Pace,
            Figures = scale is null ? [] : [new(KlControl.Beta, scale.Beta), new(KlControl.Spread, scale.Spread)],
        };
    }

    private static List<PreferencePair> Scaled(StageRecipe stage, IReadOnlyList<TripletBatch> batches, IReadOnlyList<Triplet> fresh,
        Lesson? lesson, ScoreScale scale)
    {
        var scores = batches.SelectMany(batch => batch.Scored!).ToDictionary(sample => sample.Completion.Seed, sample => sample.Score);
        return
        [
            .. fresh.Select(t => StepMaterial.PairOf(t, stage.Labels) with
            {
                Probability = scale.LabelOf(scores[t.Chosen.Seed] - scores[t.Rejected.Seed]),
            }),
            .. lesson?.Pairs.Select(pair => pair with { Probability = scale.LabelOf(null) }) ?? [],
        ];
    }
}
