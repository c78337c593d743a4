using SelfJudge.Preferences.Templates;

namespace SelfJudge.Preferences.Judging;

/// <summary>Compares two responses to a prompt. It can be a local model, a chat endpoint or the built-in world's oracle.</summary>
public interface IPairJudge
{
    /// <summary>Judges a pair in both orders (section 3.1). Two identical responses are a tie, without a call to the judge.</summary>
    Task<PairJudgment> Judge(IReadOnlyList<Turn> prompt, string first, string second, CancellationToken cancellation);
}

/// <summary>A judge's result for one pair.</summary>
/// <param name="Verdict">Null where no template has an answer in both orders.</param>
/// <param name="Unreadable">The judge's answers that name neither response.</param>
public sealed record PairJudgment(Verdict? Verdict, IReadOnlyList<string> Unreadable)
{
    public PairJudgment(Verdict? verdict) : this(verdict, []) { }

    /// <summary>The grade of two identical answers; null if they differ, or the judge gives none.</summary>
    internal double? GradeOfBoth { get; init; }

    /// <summary>The judgment after applying the rule <paramref name="inconsistent"/> for pairs whose two orders disagree.</summary>
    public PairJudgment Under(InconsistentPairs inconsistent) => this with { Verdict = Verdict?.Under(inconsistent) };
}
