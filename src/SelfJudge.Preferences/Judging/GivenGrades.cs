using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Preferences.Judging;

/// <summary>Judges one prompt's completions by the grades that they have been given, without asking again.</summary>
internal sealed class GivenGrades(IReadOnlyList<Grade> grades) : PointwiseJudge
{
    public override Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation) =>
        Task.FromResult(grades);
}
