namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Quotes enough of a text that a reader sees what a fault means.</summary>
internal static class FaultQuotes
{
    private const int MostSegments = 8;

    public static List<Fault> AddTo(List<Fault> faults, AlignedText text) => faults.ConvertAll(fault =>
        fault.Place is not { } place ? fault
            : fault with { Quote = Around(place, text, faults.FindAll(f => f.Kind == fault.Kind && f.IsLikely)) });

    // The suspect words with one more on each side. Neighbouring faults of one kind share their quote.
    private static string Around(Range place, AlignedText text, List<Fault> alike)
    {
        var sentence = text.Sentences.First(sentence => sentence[^1].End > place.Start.Value);
        var first = sentence.FindIndex(segment => segment.End > place.Start.Value);
        var last = sentence.FindLastIndex(segment => segment.Start < place.End.Value);
        while (IsWord(first - 1) && (IsSuspect(first) || IsSuspect(first - 1)))
            first--;
        while (IsWord(last + 1) && (IsSuspect(last) || IsSuspect(last + 1)))
            last++;
        return text.TextOf(sentence[first..Math.Min(last + 1, first + MostSegments)]).ReplaceLineEndings(" ")
            .Trim(' ', '.', ',');

        bool IsWord(int at) => sentence.ElementAtOrDefault(at) is { IsMark: false };

        bool IsSuspect(int at) => alike.Select(fault => fault.Place).Append(place)
            .Any(span => span?.Start.Value <= sentence[at].Start && sentence[at].Start < span?.End.Value);
    }
}
