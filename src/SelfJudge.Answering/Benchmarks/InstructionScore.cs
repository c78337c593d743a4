using System.Text.Json.Serialization;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>How often the instructions of one kind were followed.</summary>
public sealed record KindScore(string Kind, int Count, Estimate Strict, Estimate Loose);

/// <summary>
/// IFEval's accuracies for a set of responses, with 95 % intervals. The instructions of one prompt are correlated, so all intervals except
/// the per-kind ones use the prompt as their unit.
/// </summary>
public sealed class InstructionScore
{
    /// <param name="responses">One for each question, in their order.</param>
    public InstructionScore(IReadOnlyList<Question> questions, IReadOnlyList<string> responses)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(responses.Count, questions.Count);
        Verdicts = [.. questions.Zip(responses, (question, response) => question.Check(response))];
        Kinds = [.. questions.Zip(Verdicts).SelectMany(p => p.First.Instructions.Zip(p.Second.Strict, p.Second.Loose))
            .GroupBy(i => i.First.Kind).OrderBy(g => g.Key, StringComparer.Ordinal)
            .Select(g => new KindScore(g.Key, g.Count(), Share([.. g.Select(i => i.Second)]), Share([.. g.Select(i => i.Third)])))];
        MeanWords = responses.Average(TextUnits.Words);
        Looping = Share([.. responses.Select(Loops)]);
        Echoing = Share([.. questions.Zip(responses, (question, response) => Degeneration.Echoes(question.Prompt, response))]);
    }

    public int Prompts => Verdicts.Count;
    public int Instructions => Verdicts.Sum(v => v.Strict.Count);

    /// <summary>The mean of the two strict accuracies, which model cards report.</summary>
    public Estimate StrictMean => Bounded(StrictTerms());
    public Estimate PromptStrict => Share([.. Verdicts.Select(v => !v.Strict.Contains(false))]);
    public Estimate InstructionStrict => Bounded(InstructionTerms(v => v.Strict));
    public Estimate PromptLoose => Share([.. Verdicts.Select(v => !v.Loose.Contains(false))]);
    public Estimate InstructionLoose => Bounded(InstructionTerms(v => v.Loose));
    public double MeanWords { get; }

    /// <summary>The share of responses that repeat themselves.</summary>
    public Estimate Looping { get; }

    /// <summary>The share of responses that copy their prompt and add almost nothing. The checks do not penalize this.</summary>
    public Estimate Echoing { get; }
    public IReadOnlyList<KindScore> Kinds { get; }

    [JsonIgnore]
    public IReadOnlyList<InstructionVerdicts> Verdicts { get; }

    /// <summary>Whether a response repeats itself.</summary>
    public static bool Loops(string response) => Degeneration.Loops(response);

    /// <summary>By how much <see cref="StrictMean"/> is above that of other responses to the same questions, paired by prompt.</summary>
    public Estimate GainOver(InstructionScore other) => Verdicts.Select(v => v.Key).SequenceEqual(other.Verdicts.Select(v => v.Key))
        ? Estimate.OfFew([.. StrictTerms().Zip(other.StrictTerms(), (own, others) => own - others)])
        : throw new ArgumentException("the two scores are of different questions", nameof(other));

    private double[] StrictTerms() =>
        [.. Verdicts.Zip(InstructionTerms(v => v.Strict), (v, term) => ((v.Strict.Contains(false) ? 0 : 1) + term) / 2)];

    // A term for each prompt. Their mean is the share of all instructions kept, and their spread its error (the delta method).
    private double[] InstructionTerms(Func<InstructionVerdicts, IReadOnlyList<bool>> of)
    {
        double share = (double)Verdicts.SelectMany(of).Count(kept => kept) / Instructions, perPrompt = (double)Instructions / Prompts;
        return [.. Verdicts.Select(of).Select(v => share + (v.Count(kept => kept) - share * v.Count) / perPrompt)];
    }

    private static Estimate Share(bool[] kept) => Estimate.OfShare(kept.Average(k => k ? 1.0 : 0), kept.Length);

    // Terms that are all alike have no spread, which is no certainty.
    private static Estimate Bounded(double[] terms) => Estimate.OfFew(terms) is var e && terms.Any(t => t != terms[0])
        ? new Estimate(e.Mean, Math.Max(0, e.Low), Math.Min(1, e.High)) : Estimate.OfShare(e.Mean, terms.Length);
}
