using System.Text;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>Splits the samples of one dialogue into thoughts and answer.</summary>
internal sealed class SampledAnswers
{
    private readonly TextTokenizer _tokenizer;
    private readonly ThoughtMarks _marks;
    private readonly bool _areOpen;

    // A sample's text lacks special tokens, and the marks may be such.
    private readonly Dictionary<int, string> _special;

    private SampledAnswers(PromptEncoder encoder, IReadOnlyList<Turn> turns, ThoughtMarks marks)
    {
        _tokenizer = encoder.Tokenizer;
        _marks = marks;
        _areOpen = marks.AreOpenAfter(encoder.Dialogue, turns);
        _special = new[] { marks.Opening, marks.Closing }.Where(_tokenizer.SpecialTokens.ContainsKey)
            .ToDictionary(mark => _tokenizer.SpecialTokens[mark]);
    }

    /// <summary>Null for a model that does not think aloud.</summary>
    public static SampledAnswers? Of(PromptEncoder encoder, IReadOnlyList<Turn> turns) =>
        ThoughtMarks.Of(encoder.Dialogue) is { } marks ? new(encoder, turns, marks) : null;

    /// <summary>As <see cref="ThoughtMarks.AnswerOf"/>.</summary>
    public string? AnswerOf(IEnumerable<int> ids) => Split(TextOf(ids))?.Answer;

    public (string Thoughts, string Answer)? Split(string text) => _marks.Split(text, _areOpen);

    /// <summary>The number of tokens before a sample's answer.</summary>
    public int ThoughtTokens(IReadOnlyList<int> ids)
    {
        int low = 0, high = AnswerOf(ids) is null ? 0 : ids.Count;
        while ((low + high + 1) / 2 is var middle && low < high)
            (low, high) = AnswerOf(ids.Take(middle)) is null or "" ? (middle, high) : (low, middle - 1);
        return low;
    }

    /// <summary>A sample's whole text, with its marks.</summary>
    public string TextOf(IEnumerable<int> ids)
    {
        var (decoder, text) = (new StreamingDecoder(_tokenizer), new StringBuilder());
        foreach (var id in ids)
            text.Append(decoder.Feed(id)).Append(_special.GetValueOrDefault(id));
        return text.Append(decoder.Finish()).ToString();
    }
}
