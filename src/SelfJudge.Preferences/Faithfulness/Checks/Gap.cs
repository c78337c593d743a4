namespace SelfJudge.Preferences.Faithfulness;

/// <summary>The wording between two stated cells of a sentence.</summary>
/// <param name="Left">Null at the sentence's beginning.</param>
/// <param name="Right">Null at its end.</param>
internal sealed record Gap(Segment? Left, List<Segment> Between, Segment? Right)
{
    public List<string> Words { get; } = [.. Between.Where(segment => segment.IsWording).Select(word => word.Key)];

    /// <summary>Its words, and whether a yes or a no follows them.</summary>
    public string Joint => $"{string.Join(' ', Words)} {(Right?.Mention!.Truth is null ? '_' : '?')}";

    public static IEnumerable<Gap> AllOf(AlignedText text)
    {
        foreach (var sentence in text.Sentences)
        {
            var left = -1;
            var cells = Enumerable.Range(0, sentence.Count).Where(at => sentence[at].Mention is not null);
            foreach (var right in cells.Append(sentence.Count))
            {
                var between = sentence[(left + 1)..right];
                yield return new(sentence.ElementAtOrDefault(left), between, sentence.ElementAtOrDefault(right));
                left = right;
            }
        }
    }

    /// <summary>The cell before a word, if they are in one clause.</summary>
    public Segment? Before(int at) => Between.Take(at).Any(segment => segment.EndsClause) ? null : Left;

    /// <summary>The cell after a word, if they are in one clause.</summary>
    public Segment? After(int at) => Between.Skip(at).Any(segment => segment.EndsClause) ? null : Right;

    /// <summary>A word with what follows it.</summary>
    public string PhraseAt(int at) => $"{Between[at].Key} {(Between.ElementAtOrDefault(at + 1) ?? Right)?.Key}";
}
