using System.Buffers;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting.Recipes;

/// <summary>
/// Counts the rows whose text spells a special token. Data that was prepared for other trainers often ends each answer with the end
/// token. Here such a spelling stays text, so the model would learn to type it.
/// </summary>
internal sealed class SpecialTexts(TextTokenizer tokenizer)
{
    private const int TokensShown = 5;

    private readonly string[] _longestFirst = [.. tokenizer.SpecialTokens.Keys.OrderByDescending(token => token.Length)];
    private readonly SearchValues<string> _any = SearchValues.Create([.. tokenizer.SpecialTokens.Keys], StringComparison.Ordinal);
    private readonly SortedSet<string> _found = new(StringComparer.Ordinal);
    private int _seen;

    /// <summary>The marks that are tokens in an answer.</summary>
    private ThoughtMarks? Thoughts { get; init; }

    public static SpecialTexts Of(PromptEncoder encoder) => new(encoder.Tokenizer)
    {
        Thoughts = encoder.Dialogue is JinjaTemplate { TeachesAsAsked: true } ? ThoughtMarks.Of(encoder.Dialogue) : null,
    };

    public int Rows { get; private set; }

    /// <summary>Null if no row spells one.</summary>
    public string? Warning => Rows == 0 ? null
        : $"{Rows:N0} of {_seen:N0} rows spell a special token of the model ({string.Join(", ", _found.Take(TokensShown))}"
            + $"{(_found.Count > TokensShown ? ", …" : "")}). It is learned as text: remove it from the data, because "
            + "the template adds the real one";

    /// <summary>A pair of a principle repeats its row's texts, and is not counted.</summary>
    public void Add(PreferenceExample pair)
    {
        if (pair.Principle is null)
            Add(pair.Prompt, pair.Chosen, pair.Rejected);
    }

    public void Add(IReadOnlyList<Turn> prompt, params string[] responses)
    {
        var found = prompt.Select(turn => turn.Content).Concat(responses).SelectMany(Find).Select(spelled => spelled.Token)
            .Where(token => token != Thoughts?.Opening && token != Thoughts?.Closing).ToList();
        _seen++;
        Rows += Math.Min(1, found.Count);
        _found.UnionWith(found);
    }

    /// <summary>A text in which each spelling is marked, so that it does not look like the real token.</summary>
    public string Marked(string text) => Find(text).Reverse()
        .Aggregate(text, (marked, spelled) => marked.Insert(spelled.At + spelled.Token.Length, "⟧").Insert(spelled.At, "⟦text: "));

    private IEnumerable<(int At, string Token)> Find(string text)
    {
        for (var at = 0; text.AsSpan(at).IndexOfAny(_any) is >= 0 and var offset;)
        {
            var start = at + offset;
            var token = _longestFirst.First(spelling => text.AsSpan(start).StartsWith(spelling, StringComparison.Ordinal));
            yield return (start, token);
            at = start + token.Length;
        }
    }
}
