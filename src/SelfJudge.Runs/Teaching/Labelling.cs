using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Runs.Teaching;

/// <summary>How far a person has come with a stage's labels. Trainer, page and console read it alike.</summary>
internal sealed class Labelling
{
    private readonly RunFolder _folder;
    private readonly AppendedRows<Goal> _goals;

    /// <param name="questions">Those of the run, or of the stage.</param>
    public Labelling(RunFolder folder, StageRecipe stage, bool isOfProbe, List<LabelQuestion> questions)
    {
        _folder = folder;
        _goals = new(folder.LabelGoals);
        Stage = stage;
        IsOfProbe = isOfProbe;
        var own = questions.FindAll(question => question.Stage == stage.Name);
        Labels = new LabelBook(folder).Labels(own);
        Open = [.. own.ExceptBy(Labels.Select(labelled => labelled.Question.Id), question => question.Id)];
        var chosen = _goals.Read().LastOrDefault(goal => goal.Stage == stage.Name);
        Wanted = Math.Max(Given, chosen?.Labels ?? stage.Teacher!.Labels);
    }

    public StageRecipe Stage { get; }

    public bool IsOfProbe { get; }

    public List<Labelled> Labels { get; }

    public List<LabelQuestion> Open { get; }

    /// <summary>The labels that count. Only a probe gets another pair for a skipped one.</summary>
    public int Given => Labels.Count(labelled => !IsOfProbe || !labelled.IsSkipped);

    /// <summary>The labels that are neither ties nor skips.</summary>
    public int Picks => Labels.Count(labelled => labelled.Preferences.Any());

    public int Wanted { get; }

    public bool IsComplete => Given >= Wanted;

    /// <summary>The run's probe as it is on disk, with the data's pairs.</summary>
    public JudgeTrust ProbeTrust => field ??= JudgeTrust.Of(ProbeFile.Find(_folder.Path));

    public bool HasTaste => Picks > 0 || IsOfProbe && ProbeTrust.Prompts > 0;

    /// <summary>That of the latest stage that has asked a person, or else the first; null if none will.</summary>
    public static Labelling? Of(RunFolder folder, Recipe? recipe)
    {
        if (recipe?.Stages.Where(stage => stage.Teacher is { IsPerson: true }).ToList() is not [var first, ..] taught)
            return null;
        var questions = new LabelBook(folder).Questions();
        var latest = taught.FindLast(stage => questions.Exists(question => question.Stage == stage.Name)) ?? first;
        return new Labelling(folder, latest, recipe.IsProbed(latest), questions);
    }

    /// <summary>How many labels a probe must have learned before a step.</summary>
    public int NeededFor(int step) => Stage.Teacher!.Wait || 2 * step > Stage.Steps ? Wanted : (Wanted + 1) / 2;

    /// <summary>Has the stage ask for another number of labels. Those that were given are all learned.</summary>
    /// <exception cref="InvalidDataException">The stage could not learn from that number.</exception>
    public void EndAt(int labels)
    {
        if (labels <= Given && !HasTaste)
            throw new InvalidDataException("no label prefers an answer yet, so there is nothing to learn: pick some first");
        if (!IsOfProbe && labels > Stage.Teacher!.Labels)
            throw new InvalidDataException($"stage {Stage.Name} has spread {Stage.Teacher.Labels} labels over its "
                + "steps, and can take no more: name that number or a lower one");
        _goals.Append(new Goal(Stage.Name, labels), toDisk: true);
    }

    private sealed record Goal(string Stage, int Labels);
}
