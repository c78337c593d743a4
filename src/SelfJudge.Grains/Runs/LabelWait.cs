using SelfJudge.Preferences.Methods;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Grains.Runs;

/// <summary>Holds a stage between two steps until a person has given the labels that the next one needs.</summary>
/// <param name="tell">Gets what the run waits for, and null when it goes on.</param>
/// <param name="ofProbe">Whether a step must wait, if the person teaches a probe.</param>
internal sealed class LabelWait(string runId, RunFolder folder, StageRecipe stage, TimeProvider time, Action<string?> tell,
    Func<int, Task<bool>>? ofProbe)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(0.5);

    /// <param name="last">The figures of the step before; empty if they are not known.</param>
    /// <param name="isToEnd">Whether the run has been cancelled.</param>
    /// <returns>Whether the step is to be made.</returns>
    public async Task<bool> Before(int step, IReadOnlyDictionary<string, double> last, Func<bool> isToEnd)
    {
        // Without a judge to learn from, a step would be wasted. After the last step, a label would be.
        if (ofProbe is null && !stage.Teacher!.Wait && step < stage.Steps && last.GetValueOrDefault(Lesson.Trusted) == 1)
            return true;
        var asked = new LabelBook(folder).Questions().FindAll(question => question.Step < step);
        bool IsAnyOpen() => new Labelling(folder, stage, isOfProbe: false, asked) is { IsComplete: false, Open.Count: > 0 };
        while (!isToEnd() && (ofProbe is null ? IsAnyOpen() : await ofProbe(step)))
        {
            tell($"waiting for labels at the page /runs/{runId}/label");
            await Task.Delay(LookPeriod, time);
        }
        tell(null);
        return !isToEnd();
    }
}
