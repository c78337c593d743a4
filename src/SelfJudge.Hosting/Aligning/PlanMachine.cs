using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>All that a plan learns of this machine. With fixed figures in its place, a plan repeats.</summary>
internal class PlanMachine(PlanTarget target)
{
    private readonly long _began = WallClock.Time.GetTimestamp();

    public PlanTarget Target => target;

    /// <summary>The time since planning began.</summary>
    public virtual TimeSpan Spent => WallClock.Time.GetElapsedTime(_began);

    /// <param name="time">What each of about four measurements may take.</param>
    public virtual async Task<RunSpeeds> Measure(Recipe recipe, TrainingData data, TimeSpan time,
        CancellationToken cancellation)
    {
        var speeds = await RunSpeeds.Measure(recipe, data, target.Host, time, cancellation);
        // A teacher is not timed, because each of its verdicts is a label that the user pays for.
        var graded = recipe.Stages.Where(s => s.Spec.IsRollout && recipe.JudgeOf(s).Kind == GraderSum.Kind).ToList();
        var defined = recipe.Judge.Graders.Where(grader => grader.IsDefined).ToList();
        if (graded.Count == 0 || defined.Count == 0 || recipe.Task is not null)
            return speeds;
        using var graders = new GraderSet(defined);
        var each = await graders.SecondsPerPrompt(data.Prompt(0), graded[0].Samples, cancellation);
        Notes.Say($"the grader takes {Amounts.Time(each)} for a prompt");
        var steps = speeds.Steps.ToDictionary();
        foreach (var stage in graded)
            steps[stage.Name] += stage.Prompts * each;
        return speeds with { Steps = steps, Answer = speeds.Answer + each };
    }
}
