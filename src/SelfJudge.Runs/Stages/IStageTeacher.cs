using SelfJudge.Abstractions;
using SelfJudge.Preferences.Judging;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Runs.Stages;

/// <summary>Gets a stage its labels, and has its judge learn them.</summary>
internal interface IStageTeacher
{
    /// <summary>What the user is told once the judge has been found wanting; null until then.</summary>
    string? Warning { get; }

    static IStageTeacher Of(StageContext context, StageJudge judge) =>
        context.Stage.Teacher!.IsPerson && context.Recipe.IsProbed(context.Stage) ? new LabelDesk(context, judge)
            : new StageTeacher(context, judge);

    /// <summary>Is called once the judge is prepared, in a new stage and in a resumed one.</summary>
    Task Begin(StageProgress progress);

    /// <summary>The lesson of the step after <paramref name="progress"/>.</summary>
    /// <param name="graders">Finds a grader by its name.</param>
    Task<Lesson> Teach(StageProgress progress, IReadOnlyList<TripletBatch> batches, Func<string, IGrader> graders,
        CancellationToken cancellation);

    bool IsAwaited(int step) => false;

    Task Stop() => Task.CompletedTask;
}
