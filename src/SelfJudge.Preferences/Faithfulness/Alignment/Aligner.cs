using System.Text.RegularExpressions;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Faithfulness;

/// <summary>Locates a row's cells in one text. A token states at most one cell, and the surest claims come first.
/// </summary>
internal sealed partial class Aligner
{
    private readonly Lexicon _lexicon;
    private readonly string _text;
    private readonly List<Token> _tokens;
    private readonly Mention?[] _owners;
    private readonly ILookup<char, int> _byInitial;

    private Aligner(Lexicon lexicon, string text)
    {
        _lexicon = lexicon;
        _text = text;
        _tokens = Token.Split(text, lexicon.GroupMark);
        _owners = new Mention?[_tokens.Count];
        _byInitial = _tokens.Index().ToLookup(token => token.Item.Key[0], token => token.Index);
    }

    public static AlignedText Align(Lexicon lexicon, IReadOnlyList<Cell> cells, string text) =>
        new Aligner(lexicon, text).Align(cells);

    /// <summary>The stems before and after some tokens.</summary>
    public static IEnumerable<string> Neighbours(List<Token> tokens, int first, int last) =>
        from at in (int[])[first - 2, first - 1, last + 1, last + 2]
        where at >= 0 && at < tokens.Count
        select $"{(at < first ? at - first : at - last)} {tokens[at].Stem}";

    private AlignedText Align(IReadOnlyList<Cell> cells)
    {
        var mentions = cells.SelectMany(ItemsOf).ToList();
        var values = mentions.FindAll(mention => mention.Truth is null);
        ClaimWhole(values);
        mentions.FindAll(mention => mention.Truth is not null).ForEach(ClaimTruth);
        values.FindAll(value => !value.IsWhole).ForEach(ClaimWords);
        return new(cells, _text, _tokens, mentions, _owners);
    }

    private IEnumerable<Mention> ItemsOf(Cell cell)
    {
        if (_lexicon.Of(cell.Column).TruthOf(cell.Value) is { } truth)
            return [new(cell, .., Token.Split(truth ? ColumnWords.Yes : ColumnWords.No), truth)];
        return from item in ListItem().Matches(cell.Value).DistinctBy(item => item.Value)
               let words = Token.Split(item.Value, _lexicon.GroupMark).FindAll(token => !token.IsMark)
               where words.Count > 0
               select new Mention(cell, item.Index..(item.Index + item.Length), words, null);
    }

    private void ClaimWhole(List<Mention> values)
    {
        var claims = from value in values
                     from start in PlacesOf(value, value.Words[0])
                     let places = WordsFrom(start, value.Words.Count)
                     where places.Length == value.Words.Count
                     let said = places.Select(place => _tokens[place])
                     where value.Words.Zip(said, _lexicon.Of(value.Column).Matches).All(matches => matches)
                     let isExact = value.Words.Select(word => word.Key).SequenceEqual(said.Select(word => word.Key))
                     orderby places.Length descending, isExact descending, FitOf(value, places) descending
                     select (value, places);
        foreach (var (value, places) in claims)
        {
            if (value.IsWhole || Array.Exists(places, place => _owners[place] is not null))
                continue;
            value.IsWhole = true;
            foreach (var (word, place) in places.Index())
                value.Places[word] = place;
            // A closing bracket belongs to the value, and a point may also end the sentence.
            var next = _tokens.ElementAtOrDefault(places[^1] + 1);
            var closes = next is { IsMark: true, Key: not "." } && value.Value.EndsWith(next.Text[0]);
            Own(value, places[0], places[^1] + (closes ? 1 : 0));
        }
    }

    private void ClaimTruth(Mention truth)
    {
        var column = _lexicon.Of(truth.Column);
        // The words for a no often contain those for a yes.
        truth.Affirms = !ClaimSynonym(truth, 0, ColumnWords.No);
        if (truth.IsFound || ClaimSynonym(truth, 0, ColumnWords.Yes))
            return;
        var named = from name in column.Names
                    from place in _byInitial[name[0]]
                    where _owners[place] is null && ColumnWords.AreForms(name, _tokens[place].Key, Lexicon.RootOf(name))
                    orderby Array.IndexOf(column.Names, name), _tokens[place].Key != name
                    select place;
        foreach (var place in named.Take(1))
            Claim(truth, 0, place);
    }

    private void ClaimWords(Mention value)
    {
        var words = value.Words.Index().OrderByDescending(word => word.Item.Key.Length)
            .ToLookup(word => word.Item.Kind == TokenKind.Symbol || _lexicon.Common.Contains(word.Item.Key));
        foreach (var (index, word) in words[false])
            ClaimNearest(value, index, word, int.MaxValue);
        // A sign, or a word that any text has, counts only beside the rest of the value.
        foreach (var (index, word) in words[true])
            ClaimNearest(value, index, word, word.Kind == TokenKind.Symbol ? 1 : 2);
    }

    private void ClaimNearest(Mention value, int index, Token word, int reach)
    {
        // The items of a list may share a word, as in "first and third person".
        var near = from place in PlacesOf(value, word)
                   let owner = _owners[place]
                   where owner is null || word.Kind == TokenKind.Word && owner.Cell == value.Cell
                   let distance = value.Places.Min(other => other > place ? other - place : place - other)
                   where (distance ?? int.MaxValue) <= reach
                   where word.Key != "-" || place + 1 == value.Places.ElementAtOrDefault(index + 1)
                   orderby owner is not null, distance, FitOf(value, [place]) descending
                   select place;
        if (near.ToList() is [var nearest, ..] && (_owners[nearest] is null || value.Words.Count > 1))
            Claim(value, index, nearest);
        else
            ClaimSynonym(value, index, word.Key);
    }

    private bool ClaimSynonym(Mention mention, int index, string key)
    {
        var found = from phrase in _lexicon.Of(mention.Column).Synonyms.GetValueOrDefault(key, [])
                    let keys = phrase.Split(' ')
                    from start in _byInitial[phrase[0]]
                    where _tokens.Skip(start).Take(keys.Length).Select(token => token.Key).SequenceEqual(keys)
                    where _owners.Skip(start).Take(keys.Length).All(owner => owner is null || owner == mention)
                    orderby FitOf(mention, [start]) descending
                    select (start, start + keys.Length - 1);
        if (found.ToList() is not [var (first, last), ..])
            return false;
        mention.Places[index] = first;
        Own(mention, first, last);
        return true;
    }

    private void Claim(Mention mention, int index, int place)
    {
        mention.Places[index] = place;
        _owners[place] ??= mention;
    }

    private void Own(Mention mention, int first, int last) => Array.Fill(_owners, mention, first, last - first + 1);

    private IEnumerable<int> PlacesOf(Mention value, Token word) =>
        _byInitial[word.Key[0]].Where(place => _lexicon.Of(value.Column).Matches(word, _tokens[place]));

    private int[] WordsFrom(int start, int count) =>
        [.. Enumerable.Range(start, _tokens.Count - start).Where(place => !_tokens[place].IsMark).Take(count)];

    private double FitOf(Mention value, int[] places) => Neighbours(_tokens, places[0], places[^1])
        .Sum(word => Math.Log(1 + _lexicon.Of(value.Column).Neighbours.GetValueOrDefault(word)));

    // A comma between two digits belongs to a number.
    [GeneratedRegex(@"(?=\S)(?:&#?\w+;|[^,;|\n、]|(?<=\d),(?=\d))+(?<=\S)")]
    private static partial Regex ListItem();
}
