using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>A text for some cells of a row, with the faults that the judge's counts find in it.</summary>
internal sealed record Passage(IReadOnlyList<Cell> Cells, string Text, List<Fault> Faults)
{
    private const double UsualOddness = 0.7, OddnessOfRareWord = 0.3;

    /// <summary>Its log-probability when it was written, in nats.</summary>
    public double LogProb { get; init; }

    public int SentenceCount { get; init; } = 1;

    public bool IsSound => !Faults.Exists(fault => fault.IsSerious);

    /// <summary>How unusual its wording is. A pair of words that the examples firmly avoid counts 1.</summary>
    public double Oddness => Faults.Where(fault => !fault.IsSerious).Sum(fault => fault.Certainty)
        + OddnessOfRareWord * RareWords;

    /// <summary>Whether it is sound, and reads so much like the examples that no other text need be tried.</summary>
    public bool IsGood => IsSound && Oddness <= UsualOddness;

    /// <summary>Whether it is sound, and has no clumsy phrase that could become a habit.</summary>
    public bool IsWorthLearning => IsSound && Faults.TrueForAll(fault => fault.Certainty <= UsualOddness);

    /// <summary>How many of its words at most one example has.</summary>
    public int RareWords => Faults.Count(fault => fault.Kind == FaultKind.Unsupported);

    public static Passage Of(CellHabits habits, IReadOnlyList<Cell> cells, string text)
    {
        var aligned = habits.Lexicon.Align(new(cells, text));
        return new(cells, text, habits.FaultsIn(aligned)) { SentenceCount = aligned.Sentences.Count };
    }

    /// <summary>Its sentences that can stand in another text, each with the cells that it states.</summary>
    /// <param name="subject">A sentence that names it must open a text, and no other may.</param>
    public IEnumerable<Passage> Sentences(CellHabits habits, string? subject)
    {
        var text = habits.Lexicon.Align(new(Cells, Text));
        var isCutOff = Faults.Exists(fault => fault.Kind == FaultKind.CutOff);
        return from sentence in text.Sentences.SkipLast(isCutOff ? 1 : 0)
               let cells = AlignedText.CellsOf(sentence)
               where cells.Count > 0 && Markup.IsBalanced(sentence.Select(segment => segment.Key))
               where Opens(cells) == (sentence[0].Sentence == 0 && Opens(Cells))
               let own = text.TextOf(sentence).Trim()
               select Of(habits, cells, own) with { LogProb = LogProb * own.Length / Text.Length };

        bool Opens(IEnumerable<Cell> some) => some.Any(cell => cell.Column == subject);
    }
}
