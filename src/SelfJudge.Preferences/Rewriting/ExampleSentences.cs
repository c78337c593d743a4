using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>Cuts examples into sentences with their cells.</summary>
internal static class ExampleSentences
{
    private const int FewestLaterSentences = 4;
    private const double SubjectsShare = 0.75, CoveredShare = 0.5;

    /// <summary>The sentences that are complete and true for the cells which they state.</summary>
    public static List<Passage> Of(CellHabits habits, IEnumerable<RowText> examples, string? subject) =>
        [.. from example in examples
            let whole = Passage.Of(habits, example.Cells, example.Text)
            from sentence in whole.Sentences(habits, subject)
            // A rare word may be what states a cell that was not found.
            where sentence.IsSound && (whole.IsSound || sentence.RareWords == 0)
            select sentence];

    /// <summary>Null if the examples have too few sentences that can stand alone.</summary>
    public static SentencePatterns? PatternsOf(CellHabits habits, List<RowText> examples)
    {
        var texts = examples.ConvertAll(habits.Lexicon.Align);
        var order = OrderOf(texts);
        var subject = order.Find(column => texts.Count(text => OpensWith(text, column)) >= SubjectsShare * texts.Count);
        var sentences = Of(habits, examples, subject);
        var spaces = texts.SelectMany(SpacesOf).ToList();
        var later = sentences.Count(sentence => sentence.Cells.All(cell => cell.Column != subject));
        var stated = texts.Sum(text => AlignedText.CellsOf(text.Segments).Count);
        if (habits.Columns.ContainsKey("") || Math.Min(later, spaces.Count) < FewestLaterSentences
            || sentences.Sum(sentence => sentence.Cells.Count) < CoveredShare * stated)
            return null;
        var patterns = from sentence in sentences
                       let columns = sentence.Cells.Select(cell => cell.Column).ToArray()
                       let denied = sentence.Cells.Where(habits.Lexicon.IsNo).Select(cell => cell.Column).ToArray()
                       group new SentencePattern(columns, denied, 1) by string.Join('\0', [.. columns, "", .. denied])
                       into same
                       select same.First() with { Count = same.Count() };
        return new([.. patterns], order, subject, spaces.CountBy(space => space).MaxBy(space => space.Value).Key);
    }

    private static bool OpensWith(AlignedText text, string column) =>
        text.Segments.Exists(segment => segment.Sentence == 0 && segment.Mention?.Column == column);

    private static IEnumerable<string> SpacesOf(AlignedText text) =>
        from sentence in text.Sentences.Skip(1)
        let before = text.Text[..sentence[0].Start]
        select before[before.TrimEnd().Length..];

    // A column comes early if it usually stands before the others, wherever a text has both.
    private static List<string> OrderOf(List<AlignedText> texts)
    {
        var stated = texts.ConvertAll(text => AlignedText.CellsOf(text.Segments).ConvertAll(cell => cell.Column));
        var leads = stated.SelectMany(own =>
            own.SelectMany((one, at) => own.Skip(at + 1), (one, later) => (one, later)))
            .CountBy(pair => pair).ToDictionary();
        var columns = stated.SelectMany(own => own).Distinct().ToList();
        return [.. columns.OrderByDescending(one => columns.Sum(other => Lead(one, other) / Met(one, other)))];

        double Lead(string one, string other) => 0.5 + leads.GetValueOrDefault((one, other));

        double Met(string one, string other) => Lead(one, other) + Lead(other, one);
    }
}
