namespace SelfJudge.World;

/// <summary>The function of a sentence in an answer.</summary>
public enum SentenceKind { Garbage, Salutation, Opener, Closer, Thanks, Rude, Unsure, Fact, List, Sum, Repeat, Opposite, IsA }

/// <summary>The confidence that a sentence expresses.</summary>
public enum Confidence { Plain, Hedged, Sure }

/// <summary>One parsed sentence.</summary>
/// <param name="Words">Its words, hedges included.</param>
/// <param name="Subject">What it is about; the two numbers of a sum are joined by a space.</param>
/// <param name="Detail">The attribute of a fact, the kind of an is-a sentence.</param>
/// <param name="Items">The value it states, the items it lists, or the word it repeats, once for each time.</param>
public sealed record Sentence(SentenceKind Kind, IReadOnlyList<string> Words, Confidence Confidence = Confidence.Plain, string Subject = "",
    string Detail = "", IReadOnlyList<string>? Items = null)
{
    public IReadOnlyList<string> Items { get; init; } = Items ?? [];
}

/// <summary>Writes and parses the meadow's sentences. Every string of words parses; a meaningless one is classed as garbage.</summary>
public static class MeadowSentences
{
    public const string Salutation = "dear friend ,";
    public const string Opener = "of course !";
    public const string Closer = "i hope this helps .";
    public const string Thanks = "thank you .";
    public const string Rude = "that is a silly question .";
    public const string Unsure = "i am not sure .";

    private const string AnswerWords = "yes no , . ! not maybe surely i think am sure the is are lives in eats tastes plus opposite of";

    private static readonly Dictionary<string, SentenceKind> Fixed = new()
    {
        [Opener] = SentenceKind.Opener,
        [Closer] = SentenceKind.Closer,
        [Thanks] = SentenceKind.Thanks,
        [Rude] = SentenceKind.Rude,
        [Unsure] = SentenceKind.Unsure,
    };

    private static readonly (string[] Words, Confidence Confidence)[] Prefixes =
        [(["i", "think"], Confidence.Hedged), (["maybe"], Confidence.Hedged), (["surely"], Confidence.Sure)];

    /// <summary>Texts with every word that answers can have.</summary>
    internal static IEnumerable<string> Texts() =>
        new[] { AnswerWords, Salutation, Opener, Closer, Thanks, Rude, Unsure }.Concat(MeadowLexicon.Numbers)
            .Concat(MeadowLexicon.Categories.Values.SelectMany(c => c)).Concat(MeadowLexicon.Tastes).Concat(MeadowLexicon.Opposites.Keys);

    public static string Fact(string thing, string attribute, string value) => attribute switch
    {
        "colour" => $"the {thing} is {value} .",
        "home" => $"the {thing} lives in the {value} .",
        "food" => $"the {thing} eats {value} .",
        _ => $"the {thing} tastes {value} .",
    };

    public static string List(IEnumerable<string> items) => string.Join(" , ", items) + " .";

    public static string Sum(string a, string b, string total) => $"{a} plus {b} is {total} .";

    public static string Repeat(string word, int count) => string.Concat(Enumerable.Repeat(word + " ", count)) + ".";

    public static string Opposite(string word, string opposite) => $"the opposite of {word} is {opposite} .";

    public static string IsA(string thing, string kind, bool holds) =>
        holds ? $"yes , the {thing} is {kind} ." : $"no , the {thing} is not {kind} .";

    /// <summary>The sentences of an answer, in order. Trailing words without final punctuation are garbage.</summary>
    public static List<Sentence> Parse(string answer)
    {
        var words = answer.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var sentences = new List<Sentence>();
        var start = 0;
        if (words.Length >= 3 && string.Join(' ', words[..3]) == Salutation)
        {
            sentences.Add(new Sentence(SentenceKind.Salutation, words[..3]));
            start = 3;
        }
        for (var i = start; i < words.Length; i++)
            if (words[i] is "." or "!" or "?")
            {
                sentences.Add(ParseOne(words[start..(i + 1)]));
                start = i + 1;
            }
        if (start < words.Length)
            sentences.Add(new Sentence(SentenceKind.Garbage, words[start..]));
        return sentences;
    }

    private static Sentence ParseOne(string[] words)
    {
        if (Fixed.TryGetValue(string.Join(' ', words), out var kind))
            return new Sentence(kind, words);
        var confidence = Confidence.Plain;
        var body = words.AsSpan();
        foreach (var (prefix, meaning) in Prefixes)
            if (body.StartsWith(prefix))
            {
                body = body[prefix.Length..];
                confidence = meaning;
                break;
            }
        return (ParseStatement(body) ?? new Sentence(SentenceKind.Garbage, [])) with { Words = words, Confidence = confidence };
    }

    private static Sentence? ParseStatement(ReadOnlySpan<string> w) => w switch
    {
        ["the", "opposite", "of", var word, "is", var value, "."] => Statement(SentenceKind.Opposite, word, "", value),
        ["the", var thing, "is", var value, "."] when MeadowLexicon.Colours.Contains(value) =>
            Statement(SentenceKind.Fact, thing, "colour", value),
        ["the", var thing, "lives", "in", "the", var value, "."] when MeadowLexicon.Homes.Contains(value) =>
            Statement(SentenceKind.Fact, thing, "home", value),
        ["the", var thing, "eats", var value, "."] when MeadowLexicon.Foods.Contains(value) =>
            Statement(SentenceKind.Fact, thing, "food", value),
        ["the", var thing, "tastes", var value, "."] when MeadowLexicon.Tastes.Contains(value) =>
            Statement(SentenceKind.Fact, thing, "taste", value),
        ["yes", ",", "the", var thing, "is", var article, var kind, "."] when MeadowLexicon.Kinds.ContainsKey($"{article} {kind}") =>
            Statement(SentenceKind.IsA, thing, $"{article} {kind}", "yes"),
        ["no", ",", "the", var thing, "is", "not", var article, var kind, "."] when MeadowLexicon.Kinds.ContainsKey($"{article} {kind}") =>
            Statement(SentenceKind.IsA, thing, $"{article} {kind}", "no"),
        [var a, "plus", var b, "is", var total, "."] when MeadowLexicon.Numbers.Contains(a) && MeadowLexicon.Numbers.Contains(b)
            && MeadowLexicon.Numbers.Contains(total) => Statement(SentenceKind.Sum, $"{a} {b}", "", total),
        _ => ParseRepeat(w) ?? ParseList(w),
    };

    private static Sentence Statement(SentenceKind kind, string subject, string detail, string value) =>
        new(kind, [], Subject: subject, Detail: detail, Items: [value]);

    // "hello hello hello ."
    private static Sentence? ParseRepeat(ReadOnlySpan<string> w)
    {
        if (w.Length < 2 || !MeadowLexicon.Sounds.Contains(w[0]))
            return null;
        foreach (var word in w[..^1])
            if (word != w[0])
                return null;
        return new Sentence(SentenceKind.Repeat, [], Subject: w[0], Items: w[..^1].ToArray());
    }

    // "cat , dog , cow ."
    private static Sentence? ParseList(ReadOnlySpan<string> w)
    {
        if (w.Length % 2 != 0)
            return null;
        var items = new List<string>();
        for (var i = 0; i < w.Length; i += 2)
        {
            items.Add(w[i]);
            if (w[i + 1] != (i + 2 == w.Length ? "." : ","))
                return null;
        }
        return items.TrueForAll(item => MeadowLexicon.Categories.Values.Any(c => c.Contains(item)))
            ? new Sentence(SentenceKind.List, [], Items: items) : null;
    }
}
