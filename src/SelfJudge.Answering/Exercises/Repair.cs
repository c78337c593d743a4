using System.Text.RegularExpressions;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Answering.Exercises;

/// <summary>
/// Pairs a model's faulty answer with the same answer repaired. Invented misses teach what a model might do wrong; these teach what it
/// does wrong: it loops, does not stop, or uses a style that nobody asked for.
/// </summary>
internal static partial class Repair
{
    private const int MostSentences = 5;

    // Styles that a model carries over from other exercises, and the kinds of instruction that ask for them.
    private static readonly (Func<string, bool> IsIn, string[] AskedBy)[] Styles =
    [
        (text => Stressed().Count(text) > 1, ["detectable_format:number_highlighted_sections"]),
        (text => Bracketed().IsMatch(text), ["detectable_content:number_placeholders"]),
        (text => text.Contains("<<", StringComparison.Ordinal), ["detectable_format:title", "combination:repeat_prompt"]),
        (text => text.Contains("***", StringComparison.Ordinal), ["length_constraints:number_paragraphs", "combination:two_responses"]),
        (text => char.IsLower(text.FirstOrDefault(char.IsLetter)) && char.IsLetter(text[0]), ["change_case:english_lowercase"]),
        (TextUnits.IsUpper, ["change_case:english_capital"]),
    ];

    /// <summary>The pair; null where the answer has no fault. If it cannot be repaired, the exercise's own version is chosen.</summary>
    public static Exercise? Of(Exercise exercise, CompletionResult answer)
    {
        var (question, text) = (exercise.Question, answer.Text.Trim());
        var plain = Plain(text, question.Prompt);
        var isFaulty = answer.Finish != FinishReason.Stop || SamplePairs.Faults(question, text) > 0 || HasUnaskedStyle(question, text)
            || plain.Length == 0;
        if (!isFaulty || text.Length == 0)
            return null;
        var repaired = plain.Length == 0 ? "" : exercise.Keep(plain);
        var chosen = repaired.Length > 0 && SamplePairs.Faults(question, repaired) == 0 ? repaired : exercise.Chosen;
        return chosen == text ? null : exercise with { Chosen = chosen, Rejected = text };
    }

    /// <summary>The first sentences of an answer as ordinary prose, without its layout and without what it copied of the prompt.</summary>
    public static string Plain(string answer, string prompt)
    {
        var text = Prose.Clean(Bracketed().Replace(Layout().Replace(answer, ""), m => m.Groups[1].Value));
        var own = Prose.Sentences(text).Where(s => !prompt.Contains(s.Trim(), StringComparison.OrdinalIgnoreCase)).Take(MostSentences);
        return Prose.Joined(own.Select(s =>
            Prose.Capitalized(Shouted().Replace(TextUnits.IsUpper(s) ? s.ToLowerInvariant() : s, m => m.Value == "i" ? "I"
                : m.Value.ToLowerInvariant()))));
    }

    private static bool HasUnaskedStyle(Question question, string text) => text.Length > 0
        && Styles.Any(style => style.IsIn(text) && !question.Instructions.Any(i => style.AskedBy.Contains(i.Kind)));

    // Titles, tags, dividers, bullets, headings of sections, postscripts and the frame of JSON.
    [GeneratedRegex("""<<[^\n]*>>|</?\w*>|\*{3,}\n?|^\* |^(?i:section|part|step|chapter|scene|day|act) \d+:?\s|(?i:p\.(p\.)?s\b)[^\n]*"""
        + """|^\s*"topic":[^\n]*|"answer":|[{}]""", RegexOptions.Multiline)]
    private static partial Regex Layout();

    [GeneratedRegex(@"\[([a-z]+)\]")]
    private static partial Regex Bracketed();

    [GeneratedRegex(@"\*\w+\*")]
    private static partial Regex Stressed();

    [GeneratedRegex(@"\b([A-Z]{4,}|i)\b")]
    private static partial Regex Shouted();
}
