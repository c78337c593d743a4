using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>A token of a text, or all those of a stated value.</summary>
/// <param name="Token">The first of them.</param>
/// <param name="Mention">Null for the writer's own wording.</param>
/// <param name="Sentence">The number of its sentence.</param>
internal sealed record Segment(Token Token, int End, Mention? Mention, int Sentence)
{
    public int Start => Token.Start;

    public bool IsWording => Mention is null && !Token.IsMark;

    public bool IsMark => Mention is null && Token.IsMark;

    public bool EndsClause => Key is "," or ";" or "—" or "、" or "，" or "،";

    /// <summary>A column's values count as one word, and those with a number as another.</summary>
    public string Key { get; } = Mention is not { Truth: null, Column: not "" } value ? Token.Key
        : $"[{value.Column.Replace(' ', '_')}{(value.Words.Exists(w => w.Kind == TokenKind.Number) ? "#" : "")}]";
}

/// <summary>A text in which the cells of its row have been located.</summary>
/// <param name="Mentions">Every item of the row, whether the text states it or not.</param>
/// <param name="Owners">For each token, the item that it states.</param>
internal sealed record AlignedText(IReadOnlyList<Cell> Cells, string Text, List<Token> Tokens, List<Mention> Mentions,
    Mention?[] Owners)
{
    public List<Segment> Segments => field ??= Segmented();

    public List<List<Segment>> Sentences =>
        field ??= [.. Segments.GroupBy(segment => segment.Sentence).Select(sentence => sentence.ToList())];

    /// <summary>The cells that some segments state, in their order.</summary>
    public static List<Cell> CellsOf(IEnumerable<Segment> segments) =>
        [.. segments.Select(segment => segment.Mention?.Cell).OfType<Cell>().Distinct()];

    public string TextOf(List<Segment> segments) => Text[segments[0].Start..segments[^1].End];

    private List<Segment> Segmented()
    {
        List<Segment> segments = [];
        var sentence = 0;
        foreach (var (at, token) in Tokens.Index())
        {
            if (at > 0 && Owners[at] is not null && ReferenceEquals(Owners[at], Owners[at - 1]))
            {
                segments[^1] = segments[^1] with { End = token.End };
                continue;
            }
            if (at > 0 && BeginsSentence(at))
                sentence++;
            segments.Add(new(token, token.End, Owners[at], sentence));
        }
        return segments;
    }

    // After an abbreviation, a text mostly goes on with a small letter or a number.
    private bool BeginsSentence(int at) => Owners[at - 1] is null && Tokens[at].Key != "\n" && Tokens[at - 1].Key switch
    {
        "\n" or "。" or "！" or "？" or "<br>" or "</p>" or "</li>" => true,
        "." or "!" or "?" or "।" or "؟" => Tokens[at].Start > Tokens[at - 1].End && !char.IsLower(Tokens[at].Text[0])
            && (Tokens[at].Kind != TokenKind.Number || at > 1 && Owners[at - 2] is not null),
        _ => false,
    };
}
