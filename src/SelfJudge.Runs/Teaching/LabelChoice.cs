using SelfJudge.Abstractions;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Runs.Teaching;

/// <summary>Chooses the prompts of a step that the teacher is asked about.</summary>
internal sealed class LabelChoice(Recipe recipe, StageRecipe stage)
{
    private readonly TeacherRecipe _teacher = stage.Teacher!;

    /// <summary>Whether one label goes into trying the teacher before the run, so that a faulty one wastes no earlier stage.</summary>
    public static bool IsTried(Recipe recipe, StageRecipe stage) =>
        stage.Teacher is { IsPerson: false, Labels: > 1 } && recipe.Stages[0].Name != stage.Name;

    /// <summary>How many questions are to have been asked by the end of a step.</summary>
    public int DueBy(int step)
    {
        // A person's labels are learned a step later. A probe gets all of them in the first half, so that the policy can follow it.
        var steps = _teacher.IsPerson ? Math.Max(1, stage.Steps - 1) : recipe.IsProbed(stage) ? (stage.Steps + 1) / 2 : stage.Steps;
        var labels = _teacher.Labels - (IsTried(recipe, stage) ? 1 : 0);
        return (int)(((long)labels * Math.Min(step, steps) + steps - 1) / steps);
    }

    /// <summary>The further questions of a step. Prompts whose samples are all the same are never asked about.</summary>
    /// <param name="asked">The stage's questions up to this step. It has some of its own already if it is made a second time.</param>
    public List<LabelQuestion> Choose(int step, IReadOnlyList<TripletBatch> batches, IReadOnlyList<LabelQuestion> asked,
        Func<int, IReadOnlyList<Turn>> promptOf)
    {
        var seed = Seeds.Derive(Seeds.Derive(recipe.Seed, $"{stage.Name}/teacher"), step);
        var taken = asked.Where(question => question.Step == step).Select(question => question.Index).ToHashSet();
        var left = CounterRandom.Permutation(batches.Count, seed).Select(i => batches[i]).Where(batch => !taken.Contains(batch.PromptIndex))
            .Select(batch => (Batch: batch, Samples: SamplesOf(batch.Scored!, Seeds.Derive(seed, batch.PromptIndex))))
            .Where(prompt => prompt.Samples.Count > 1).ToList();
        var due = _teacher.IsPerson && step == stage.Steps ? 0 : DueBy(step);
        var chosen = new List<LabelQuestion>();
        for (var count = asked.Count; count < due && left.Count > 0; count++)
        {
            var isRandom = _teacher.Ask == TeacherChoice.Random || count % 2 == 0;
            var (batch, samples) = isRandom ? left[0] : left.MinBy(prompt => Spread(prompt.Samples));
            left.RemoveAll(prompt => prompt.Batch.PromptIndex == batch.PromptIndex);
            chosen.Add(new LabelQuestion($"{stage.Name}/{step}/{batch.PromptIndex}", stage.Name, step, batch.PromptIndex, isRandom,
                promptOf(batch.PromptIndex), batch.Scored![0].PromptIds, samples));
        }
        return chosen;
    }

    private static double Spread(List<AskedSample> samples) => samples.Max(sample => sample.Grade) - samples.Min(sample => sample.Grade);

    // The different samples in random order, of which a person gets two. Those that never left their thoughts have nothing to show.
    private List<AskedSample> SamplesOf(List<ScoredCompletion> scored, ulong seed) =>
    [
        .. CounterRandom.Permutation(scored.Count, seed).Select(i => scored[i]).Where(sample => sample.Completion.Answer is not "")
            .DistinctBy(sample => sample.Completion.JudgedText()).Take(_teacher.IsPerson ? 2 : int.MaxValue)
            .Select(sample => new AskedSample(sample.Completion.JudgedText(), sample.Completion.Ids, sample.Grade)),
    ];
}
