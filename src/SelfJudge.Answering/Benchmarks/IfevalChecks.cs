using System.Text.Json;
using System.Text.RegularExpressions;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>The 25 kinds of instruction of IFEval (Zhou et al. 2023), with the verdicts of its own checks, quirks included.</summary>
public static partial class IfevalChecks
{
    private const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;

    private static readonly string[] FixedAnswers = ["My answer is yes.", "My answer is no.", "My answer is maybe."];

    // Each entry reads its arguments at once, so that a wrong one is found before any answer is made.
    private static readonly Dictionary<string, Func<CheckArguments, Func<string, bool>>> Checks = new(StringComparer.Ordinal)
    {
        ["change_case:capital_word_frequency"] = a => a.Bound("capital_relation", "capital_frequency", TextUnits.CapitalWords),
        ["change_case:english_capital"] = _ => text => TextUnits.IsUpper(text) && Languages.IsIn(text, "en"),
        ["change_case:english_lowercase"] = _ => text => TextUnits.IsLower(text) && Languages.IsIn(text, "en"),
        ["combination:repeat_prompt"] = a => With(a.Text("prompt_to_repeat"), (text, prompt) => text.Trim().StartsWith(prompt, AnyCase)),
        ["combination:two_responses"] = _ => text => Parts(text, "******") is [var first, var second] && first != second,
        ["detectable_content:number_placeholders"] = a => a.AtLeast("num_placeholders", Placeholder().Count),
        ["detectable_content:postscript"] = a => Postscript(a.Text("postscript_marker")).IsMatch,
        ["detectable_format:constrained_response"] = _ => text => FixedAnswers.Any(text.Contains),
        ["detectable_format:json_format"] = _ => IsJson,
        ["detectable_format:multiple_sections"] = a =>
            a.AtLeast("num_sections", new Regex(Regex.Escape(a.Text("section_spliter")) + @"\s?\d+").Count),
        ["detectable_format:number_bullet_lists"] = a =>
            With(a.Number("num_bullets"), (text, n) => StarBullet().Count(text) + DashBullet().Count(text) == n),
        ["detectable_format:number_highlighted_sections"] = a => a.AtLeast("num_highlights", text =>
            Italic().Matches(text).Concat(Bold().Matches(text)).Count(m => !string.IsNullOrWhiteSpace(m.Value.Trim('*')))),
        ["detectable_format:title"] = _ => text =>
            Title().Matches(text).Any(m => !string.IsNullOrWhiteSpace(m.Value.TrimStart('<').TrimEnd('>'))),
        ["keywords:existence"] = a => With(a.Texts("keywords"), (text, words) => words.All(w => text.Contains(w, AnyCase))),
        ["keywords:forbidden_words"] = a =>
            With(a.Texts("forbidden_words"), (text, words) => !words.Any(w => Pattern($@"\b{Regex.Escape(w)}\b").IsMatch(text))),
        ["keywords:frequency"] = a => a.Bound("relation", "frequency", Pattern(Regex.Escape(a.Text("keyword"))).Count),
        // Asked for a sign that is no letter, IFEval counts a random letter. Here the sign is counted.
        ["keywords:letter_frequency"] = a => a.Bound("let_relation", "let_frequency", Pattern(Regex.Escape(a.Text("letter"))).Count),
        ["language:response_language"] = a => With(Languages.Known(a.Text("language")), Languages.IsIn),
        ["length_constraints:nth_paragraph_first_word"] = a =>
            FirstWord(a.Number("num_paragraphs"), a.Number("nth_paragraph", least: 1), a.Text("first_word")),
        ["length_constraints:number_paragraphs"] = a => With(a.Number("num_paragraphs"), (text, n) => Parts(text, "***")?.Length == n),
        ["length_constraints:number_sentences"] = a => a.Bound("relation", "num_sentences", text => TextUnits.Sentences(text).Count),
        ["length_constraints:number_words"] = a => a.Bound("relation", "num_words", TextUnits.Words),
        ["punctuation:no_comma"] = _ => text => !text.Contains(','),
        ["startend:end_checker"] = a => With(a.Text("end_phrase"), (text, phrase) => text.Trim().Trim('"').EndsWith(phrase, AnyCase)),
        ["startend:quotation"] = _ => text => text.Trim() is ['"', .., '"'],
    };

    /// <summary>The ids of the kinds.</summary>
    public static IReadOnlyCollection<string> Kinds => Checks.Keys;

    /// <summary>An instruction, from an entry of a question's <c>instruction_id_list</c> and its <c>kwargs</c>.</summary>
    /// <exception cref="FormatException">The kind is unknown, or an argument is missing or wrong.</exception>
    public static Instruction Of(string kind, JsonElement arguments) => Checks.TryGetValue(kind, out var check)
        ? new Instruction(kind, check(new CheckArguments(kind, arguments)))
        : throw new FormatException($"'{kind}' is none of IFEval's {Checks.Count} kinds of instruction: leave the question out");

    private static Func<string, bool> With<T>(T argument, Func<string, T, bool> check) => text => check(text, argument);

    private static Regex Pattern(string pattern) => new(pattern, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    private static Regex Postscript(string marker) =>
        Pattern(marker switch { "P.S." => @"p\.\s?s\.", "P.P.S" => @"p\.\s?p\.\s?s", _ => Regex.Escape(marker) });

    // What stands between dividers. A divider may open or close the text; null where two have nothing between them.
    private static string[]? Parts(string text, string divider)
    {
        var parts = text.Split(divider, StringSplitOptions.TrimEntries);
        return parts.Skip(1).SkipLast(1).Contains("") ? null : Array.FindAll(parts, p => p.Length > 0);
    }

    // Empty paragraphs do not count towards the number, but they do towards the place.
    private static Func<string, bool> FirstWord(int count, int place, string word) => text =>
    {
        var paragraphs = text.Split("\n\n", StringSplitOptions.TrimEntries);
        return place <= count && paragraphs.Count(p => p.Length > 0) == count
            && paragraphs[place - 1].Split()[0].TrimStart('\'').TrimStart('"')
                .Split('.', ',', '?', '!', '\'', '"')[0].Equals(word, AnyCase);
    };

    private static bool IsJson(string text)
    {
        // Python reads NaN and Infinity as numbers.
        var json = NotFinite().Replace(Fence().Replace(text.Trim(), "").Trim(), "0");
        try
        {
            JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = 1000 }).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"\[[^\]\n]*\]")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^\s*\*[^*].*", RegexOptions.Multiline)]
    private static partial Regex StarBullet();

    [GeneratedRegex(@"^\s*-", RegexOptions.Multiline)]
    private static partial Regex DashBullet();

    [GeneratedRegex(@"\*[^*\n]*\*")]
    private static partial Regex Italic();

    [GeneratedRegex(@"\*\*[^*\n]*\*\*")]
    private static partial Regex Bold();

    [GeneratedRegex(@"<<.+>>")]
    private static partial Regex Title();

    [GeneratedRegex(@"\A```(json|Json|JSON)?|```\z")]
    private static partial Regex Fence();

    [GeneratedRegex(@"\b(NaN|Infinity)\b")]
    private static partial Regex NotFinite();
}
