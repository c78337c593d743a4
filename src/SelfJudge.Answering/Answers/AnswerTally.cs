using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Answering.Answers;

/// <summary>Sums over the results of a batch, and what they say of its judge.</summary>
internal sealed class AnswerTally
{
    public const string NothingScored =
        "the grader scored no answer, so none was chosen by it: try it with 'data inspect --grader'";

    // Fewer matches say little, and most sizes of bracket pass this number before the thirtieth match.
    private const int EnoughMatches = 20;
    private const double LeastMass = 0.5, FairConsistency = 0.65;

    private const string Remedy = "The best of several samples is then no better than one. Use --judge-form probe or --grader, or teach "
        + "the model to judge with 'align' or 'jsft'.";

    public int Prompts { get; set; }

    /// <summary>Prompts with a single completion.</summary>
    public int Unplayed { get; set; }

    /// <summary>Winners that never left their thoughts.</summary>
    public int Unfinished { get; set; }

    /// <summary>Winners that reached the limit of tokens.</summary>
    public int CutOff { get; set; }

    public double WinnerTokens { get; set; }

    public double MeanTokens { get; set; }

    /// <summary>Prompts whose winner has a grader's score.</summary>
    public int Scored { get; set; }

    public double WinnerScores { get; set; }

    public double MeanScores { get; set; }

    public int Matches { get; set; }

    public int Judged { get; set; }

    public int Ties { get; set; }

    /// <summary>Matches that a model judged in both orders. The three sums below are over these.</summary>
    public int Ordered { get; set; }

    public double Consistency { get; set; }

    public double Bias { get; set; }

    public double Mass { get; set; }

    public void Add(PromptResult result)
    {
        if (result.Completions.Count == 0)
            return;
        Prompts++;
        Unplayed += result.Completions.Count == 1 ? 1 : 0;
        Unfinished += result.Response == "" ? 1 : 0;
        CutOff += result.Completions[result.Winner].Finish == FinishReason.Length ? 1 : 0;
        WinnerTokens += result.Completions[result.Winner].Tokens;
        MeanTokens += result.Completions.Average(c => c.Tokens);
        if (result.Completions[result.Winner].Score is { } score)
        {
            Scored++;
            WinnerScores += score;
            MeanScores += result.Completions.Average(c => c.Score)!.Value;
        }

        Matches += result.Matches.Count;
        foreach (var verdict in result.Matches.Where(match => match.Judgments.Count > 0).Select(match => match.Verdict))
        {
            Judged++;
            Ties += verdict.Winner == 0 ? 1 : 0;
            if (verdict.Judgments[0].GradeFirst is not null)
                continue;
            var health = Preferences.Judging.JudgeHealth.Of([verdict]);
            Ordered++;
            Consistency += health.SwapConsistency;
            Bias += health.PositionBias;
            Mass += health.JudgeMass;
        }
    }

    /// <summary>Why the judge is no better than a coin, and what to do; null if nothing says so.</summary>
    public string? Warning()
    {
        const string Coin = "The judge is no better than a coin";
        if (Ordered >= EnoughMatches && Estimate.OfShare(Consistency / Ordered, Ordered) is { Low: <= 0.5, Mean: < FairConsistency } kept)
            return $"{Coin}: it keeps its verdict in only {Amounts.Percent(kept.Mean)} of {Ordered:N0} matches when the answers change "
                + $"places. {Remedy}";
        if (Ordered > 0 && Mass / Ordered < LeastMass)
            return $"{Coin}: this model cannot judge, and gives A and B only {Amounts.Percent(Mass / Ordered)} of its probability. "
                + Remedy;
        return Judged >= EnoughMatches && Ties == Judged
            ? $"{Coin}: all {Judged:N0} matches were ties. Check that the grader tells these answers apart." : null;
    }

    public IEnumerable<string> Lines()
    {
        yield return $"mean length: {WinnerTokens / Prompts:0.0} tokens of winners, {MeanTokens / Prompts:0.0} of all completions";
        if (ThoughtMarks.Unfinished(Unfinished, Prompts) is { } unfinished)
            yield return unfinished;
        if (Unplayed > 0 && Unplayed < Prompts)
            yield return $"tournaments: for {Prompts - Unplayed} of {Prompts} rows, whose first answer was doubtful";
        if (CutOff > Unfinished)
            yield return $"cut off: {CutOff} of {Prompts} answers; 'submit --max-new-tokens' allows longer ones";
        if (Scored > 0)
            yield return $"mean score: {WinnerScores / Scored:0.000} of winners, {MeanScores / Scored:0.000} of all completions, on "
                + Amounts.Count(Scored, "prompt");
        yield return $"judge: {Judged} {(Judged == 1 ? "match" : "matches")} judged, {Matches - Judged} between identical completions"
            + (Judged == 0 ? "" : Ordered == 0 ? $"; ties {(double)Ties / Judged:0.000}"
                : $"; swap consistency {Consistency / Ordered:0.000}, position bias {Bias / Ordered:+0.000;-0.000;0.000}, ties "
                    + $"{(double)Ties / Judged:0.000}, mass on A and B {Mass / Ordered:0.000}");
    }
}
