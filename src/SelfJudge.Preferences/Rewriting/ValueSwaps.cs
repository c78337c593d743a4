using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Rewriting;

/// <summary>
/// Replaces the values in an example by those of other rows, so that a model learns to copy them, and cannot learn them
/// by heart.
/// </summary>
internal sealed class ValueSwaps
{
    // Articles and prepositions are this short, and may depend on the word after them.
    private const int LongestParticle = 4, FewestOpenValues = 10;
    private const double RenamedShare = 0.7;

    private readonly Lexicon _lexicon;
    private readonly Dictionary<string, List<Mention>> _values;
    private readonly HashSet<(string Before, string Word)> _pairs;
    private readonly List<Segment> _names;

    /// <param name="rows">Further rows, whose values may be used too.</param>
    public ValueSwaps(Lexicon lexicon, List<RowText> examples, IEnumerable<IReadOnlyList<Cell>> rows)
    {
        _lexicon = lexicon;
        _values = examples.Select(example => example.Cells).Concat(rows)
            .SelectMany(row => lexicon.Align(new(row, "")).Mentions).Where(item => item.Truth is null)
            .GroupBy(item => item.Column)
            .ToDictionary(column => column.Key, column => column.DistinctBy(item => item.Value).ToList());
        _names = [.. examples.SelectMany(NamesIn).DistinctBy(name => name.Mention!.Column)];
        _pairs = [.. from example in examples
                     let keys = Token.Split(example.Text, lexicon.GroupMark).ConvertAll(token => token.Key)
                     from pair in keys.Zip(keys.Skip(1))
                     select pair];
    }

    public RowText Vary(RowText example, CounterRandom random)
    {
        example = random.Chance(RenamedShare) ? WithTruthsRenamed(example, random) : example;
        var aligned = _lexicon.Align(example);
        var taken = aligned.Mentions.SelectMany(WordsOf).ToHashSet();
        List<(Segment Old, string New)> swaps = [];
        foreach (var (at, segment) in aligned.Segments.Index().Where(each => IsFree(aligned, each.Index)))
        {
            var before = aligned.Segments.ElementAtOrDefault(at - 1);
            var fitting = _values[segment.Mention!.Column].FindAll(other => other.Value == segment.Mention.Value
                || Fits(other, segment.Mention, before) && !taken.Overlaps(WordsOf(other)));
            var chosen = random.Pick(fitting);
            taken.UnionWith(WordsOf(chosen));
            swaps.Add((segment, chosen.Value));
        }
        var items = swaps.ToLookup(swap => swap.Old.Mention!.Cell, swap => (swap.Old.Mention!.Item, swap.New));
        return new([.. example.Cells.Select(cell => cell with { Value = Replaced(cell.Value, items[cell]) })],
            Replaced(example.Text, swaps.Select(swap => (swap.Old.Start..swap.Old.End, swap.New))));
    }

    // An item and its parts, so that no list gets both "action" and "action-adventure".
    private static IEnumerable<(string Column, string Word)> WordsOf(Mention item) => item.Value == item.Cell.Value
        && item.Words.Count > 2 ? [(item.Column, item.Value)]
        : item.Words.Take(item.Words[0].Kind == TokenKind.Word ? 2 : 1).Select(word => (item.Column, word.Key));

    private static string Replaced(string text, IEnumerable<(Range Place, string New)> parts) => parts
        .OrderByDescending(part => part.Place.Start.Value)
        .Aggregate(text, (whole, part) => whole[..part.Place.Start] + part.New + whole[part.Place.End..]);

    // "on Linux, but not on Mac" also shows how to say the reverse, and the same of a third column.
    private RowText WithTruthsRenamed(RowText example, CounterRandom random)
    {
        var named = NamesIn(example).ToList();
        var others = example.Cells.Except(AlignedText.CellsOf(named)).Select(cell => cell.Column);
        var free = _names.ExceptBy(others, name => name.Mention!.Column).ToList();
        random.Shuffle(free);
        Dictionary<Cell, Cell> cells = [];
        List<(Range, string)> words = [];
        foreach (var old in named)
        {
            if (free.Find(name => AreAlike(name, old)) is not { Mention.Column: var column } chosen)
                return example;
            free.Remove(chosen);
            cells[old.Mention!.Cell] = old.Mention.Cell with { Column = column };
            words.Add((old.Start..old.End, chosen.Token.Text));
        }
        return new([.. example.Cells.Select(cell => cells.GetValueOrDefault(cell, cell))],
            Replaced(example.Text, words));
    }

    private IEnumerable<Segment> NamesIn(RowText example) => _lexicon.Align(example).Sentences
        .SelectMany(sentence => sentence.Skip(1))
        .Where(word => word.Mention is { Truth: not null } truth && word.End == word.Token.End
            && _lexicon.Of(truth.Column).Names.Contains(word.Key));

    // Two names are of one kind if they have the same case, and follow some word in common.
    private bool AreAlike(Segment one, Segment other) =>
        char.IsUpper(one.Token.Text[0]) == char.IsUpper(other.Token.Text[0])
        && _pairs.Any(pair => pair.Word == one.Key && _pairs.Contains((pair.Before, other.Key)));

    // An inflected neighbour agrees with the value, and a hyphen makes it part of another word.
    private bool IsFree(AlignedText text, int at) => IsVerbatim(text, text.Segments[at])
        && !_lexicon.Of(text.Segments[at].Mention!.Column).Inflects
        && text.Text.ElementAtOrDefault(text.Segments[at].Start - 1) != '-'
        && text.Text.ElementAtOrDefault(text.Segments[at].End) != '-'
        && text.Segments.Take(Math.Max(0, at - 1)..(at + 2))
            .All(near => near.Mention is not { IsWhole: true } || IsVerbatim(text, near));

    private static bool IsVerbatim(AlignedText text, Segment segment) =>
        segment.Mention is { IsWhole: true } value && text.TextOf([segment]) == value.Value;

    private bool Fits(Mention other, Mention old, Segment? before)
    {
        var word = other.Words[0];
        if (word.Kind != old.Words[0].Kind)
            return false;
        if (before is not { IsWording: true, Key.Length: <= LongestParticle }
            || _pairs.Contains((before.Key, word.Key)))
            return true;
        // Names and numbers are too many for the examples to show each in its place.
        return word.Kind == TokenKind.Number || _values[old.Column].Count >= FewestOpenValues
            && char.IsUpper(word.Text[0]) && char.IsUpper(old.Value[0]) && old.Words.Count > 1;
    }
}
