using System.Globalization;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Learning;

/// <summary>Lengths of the policy's examples in tokens, before they are cut.</summary>
/// <param name="Maximum">The maximum sequence length.</param>
/// <param name="Truncated">The number of examples that exceed the maximum.</param>
/// <param name="LastAnswerOnly">The number of examples with several answers where the dialogue template allows learning only the
/// last.</param>
public sealed record ExampleLengths(int Count, IReadOnlyDictionary<string, int> Quantiles, int Maximum, int Truncated, int LastAnswerOnly);

/// <summary>Lengths of the judge prompts in tokens, in both orders, before truncation and without the judge token.</summary>
/// <param name="Problem">Why no prompt can be made of this template with this tokenizer.</param>
public sealed record JudgeLengths(int Count, IReadOnlyDictionary<string, int> Quantiles, int Maximum, int Truncated, JudgeCuts Cut,
    string? Problem);

/// <summary>The number of overlong prompts that lose text from each part. A prompt can count for several parts.</summary>
public sealed record JudgeCuts(int Context, int ResponseA, int ResponseB);

/// <summary>Measures the lengths of pairs as policy and judge examples, and how they are truncated. A text longer than a million characters
/// counts as a million characters long.</summary>
/// <param name="judging">The judge template; null if there is no judge.</param>
public sealed class LengthSurvey(PromptEncoder encoder, JudgeTemplate? judging)
{
    private const int MeasuredCharacters = 1_000_000;

    private static readonly double[] Quantiles = [0, 0.25, 0.5, 0.75, 0.95, 1];

    // Examples are cut to the encoder's maximum: lengths are those before.
    private readonly PromptEncoder _whole = new(encoder.Tokenizer, encoder.Dialogue, int.MaxValue);
    private readonly LengthCounts _examples = new();
    private LengthCounts _judged = new();
    private string? _principle, _problem;
    private int _truncated, _lastAnswerOnly, _judgedTruncated, _context, _responseA, _responseB;

    public ExampleLengths Examples => new(_examples.Total, _examples.Quantiles(), encoder.MaxLength, _truncated, _lastAnswerOnly);

    public JudgeLengths Judged => _problem is null
        ? new(_judged.Total, _judged.Quantiles(), encoder.MaxLength, _judgedTruncated, new JudgeCuts(_context, _responseA, _responseB),
            null)
        : new(0, new Dictionary<string, int>(), encoder.MaxLength, 0, new JudgeCuts(0, 0, 0), _problem);

    /// <summary>Measures a pair from a data file for the policy and the judge, as far as each would train on it.</summary>
    public void Add(PreferenceExample pair)
    {
        if (pair.Principle is null)
            AddExample(pair);
        if (judging is null || pair.IsAnswer)
            return;
        // What a judge template learns: the pairs of its principle where the data has them, the overall ones until one comes.
        if (_principle is null && pair.Principle is not null && pair.Principle == judging.Principle)
        {
            _principle = pair.Principle;
            _judged = new();
            _problem = null;
            (_judgedTruncated, _context, _responseA, _responseB) = (0, 0, 0, 0);
        }
        if (pair.Principle == _principle)
            AddJudged(pair);
    }

    /// <summary>Measures a pair as a training example of the policy.</summary>
    public void AddExample(PreferenceExample pair)
    {
        var example = ExampleBuilder.Policy(_whole, Measured(pair));
        var length = example.Tokens.Length;
        var answers = example.Parts.Zip([TokenPart.Context, .. example.Parts]).Count(p => p is (TokenPart.Response, TokenPart.Context));
        _lastAnswerOnly += answers == 1 && pair.Prompt.Any(t => t.Role == Role.Assistant) ? 1 : 0;
        _examples.Add(length);
        _truncated += length > encoder.MaxLength ? 1 : 0;
    }

    /// <summary>Measures a pair as a judge prompt, in both orders.</summary>
    public void AddJudged(PreferenceExample pair)
    {
        if (_problem is not null)
            return;
        pair = Measured(pair);
        try
        {
            Measure(pair.Prompt, pair.Chosen, pair.Rejected);
            Measure(pair.Prompt, pair.Rejected, pair.Chosen);
        }
        catch (ArgumentException e)
        {
            _problem = e.Message;
        }
    }

    private void Measure(IReadOnlyList<Turn> prompt, string a, string b)
    {
        if (judging!.Form.GivesScores())
        {
            MeasureGraded(prompt, a);
            return;
        }
        var said = judging.Context(prompt);
        var length = _whole.EncodeJudge(judging, said, a, b).Ids.Length;
        _judged.Add(length);
        if (length < encoder.MaxLength)
            return;
        _judgedTruncated++;
        var kept = encoder.FitJudge(judging, said, a, b);
        _context += kept.Context.Length < said.Length ? 1 : 0;
        _responseA += kept.ResponseA.Length < a.Length ? 1 : 0;
        _responseB += kept.ResponseB.Length < b.Length ? 1 : 0;
    }

    private void MeasureGraded(IReadOnlyList<Turn> prompt, string response)
    {
        var question = GradePrompts.Question(encoder, judging!);
        var length = GradePrompts.Of(_whole, question, prompt, response).Ids.Length;
        _judged.Add(length);
        if (length < encoder.MaxLength)
            return;
        _judgedTruncated++;
        var asked = _whole.EncodePrompt(prompt);
        var following = length + 1 - asked.Length;
        var kept = encoder.Fit(asked, following).Length;
        _context += kept < asked.Length ? 1 : 0;
        _responseA += kept + following > encoder.MaxLength ? 1 : 0;
    }

    private static PreferenceExample Measured(PreferenceExample pair) => pair with
    {
        Prompt = [.. pair.Prompt.Select(t => t with { Content = Measured(t.Content) })],
        Chosen = Measured(pair.Chosen),
        Rejected = Measured(pair.Rejected),
    };

    private static string Measured(string text) =>
        text.Length <= MeasuredCharacters ? text
            : text[..(char.IsHighSurrogate(text[MeasuredCharacters - 1]) ? MeasuredCharacters - 1 : MeasuredCharacters)];

    /// <summary>How often each length occurs: as much as the quantiles need, and no more memory than there are lengths.</summary>
    private sealed class LengthCounts
    {
        private readonly SortedDictionary<int, int> _counts = [];

        public int Total { get; private set; }

        public void Add(int length)
        {
            Total++;
            _counts[length] = _counts.GetValueOrDefault(length) + 1;
        }

        public Dictionary<string, int> Quantiles() =>
            Total == 0 ? [] : LengthSurvey.Quantiles.ToDictionary(q => string.Create(CultureInfo.InvariantCulture, $"{100 * q:0}%"), q =>
                At((int)Math.Round(q * (Total - 1))));

        private int At(int rank)
        {
            foreach (var (length, count) in _counts)
                if ((rank -= count) < 0)
                    return length;
            throw new ArgumentOutOfRangeException(nameof(rank));
        }
    }
}
