using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Judging;

/// <summary>A judge that grades each completion by itself. All matches follow from the grades.</summary>
public abstract class PointwiseJudge : IJudge, IPairJudge
{
    /// <summary>One grade for each candidate, in their order.</summary>
    public abstract Task<IReadOnlyList<Grade>> Grade(Candidates candidates, Cohort? cohort, CancellationToken cancellation);

    /// <exception cref="InvalidOperationException">The judge did not give one grade for each candidate.</exception>
    public async Task<Judgments> Compare(Candidates candidates, IReadOnlyList<(int First, int Second)> pairs, Cohort? cohort,
        CancellationToken cancellation)
    {
        var grades = await Grade(candidates, cohort, cancellation);
        return grades.Count == candidates.Texts.Count ? Judgments.Of(candidates, grades, pairs)
            : throw new InvalidOperationException($"{GetType().Name} gave {grades.Count} grades for {candidates.Texts.Count} completions");
    }

    public async Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation) =>
        (await Compare(new Candidates(prompt, [first, second]), [(0, 1)], null, cancellation)).OfTwo;
}
