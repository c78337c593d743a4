using System.Text.Json;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Randomness;
using static SelfJudge.Client.Demo.Exercises.Prose;
using static SelfJudge.Client.Demo.Exercises.Rule;

namespace SelfJudge.Client.Demo.Exercises;

/// <summary>Instructions about the parts that an answer is divided into.</summary>
/// <param name="keepsSentences">Whether a paragraph that must begin with a word is one that does anyway.</param>
internal sealed class LayoutRules(Draft draft, CounterRandom random, bool keepsSentences = false) : RuleFamily(draft, random)
{
    public Rule Bullets()
    {
        var n = Between(2, 6);
        var example = Random.Pick(["", " Use markdown bullets [such as|like]:\n* First point\n* Second point", " For example:\n* one item",
            " Mark each [bullet|point|one] with *.", " Bullets look like this:\n* an item\n* another item\n* a third item"]);
        return Counted(Checked("detectable_format:number_bullet_lists", new { num_bullets = n }), n, "\n", (s, _) => $"* {s}",
            $"[Give it as|Use|Include|Answer with|Give me] exactly {Said(n)} [bullet points|bullets|markdown bullet points].{example}",
            $"@It @must [have|contain|be] [exactly|precisely] {Said(n)} bullet points[ in markdown|].{example}",
            $"[in|using|as a list of] exactly {Said(n)} bullet points",
                $"I want precisely {Said(n)} bullets, each opening with an asterisk.");
    }

    public Rule Numbered()
    {
        var n = Between(2, 5);
        return Counted(new("other:numbered_list", t => t.Split('\n').Count(l => l is [>= '1' and <= '9', '.', ..]) == n), n, "\n",
            (s, i) => $"{i + 1}. {s}", $"[Make it|Give me|Use] a numbered list of exactly {Said(n)} items.",
            $"List {Said(n)} points, numbered from 1.", $"Number your points, and have precisely {Said(n)}.");
    }

    public Rule Paragraphs()
    {
        var n = Between(2, 5);
        return Counted(Checked("length_constraints:number_paragraphs", new { num_paragraphs = n }), n, "\n***\n", (s, _) => s,
            $"[Write|Use|Give me] exactly {Said(n)} [paragraphs|parts|sections] and separate them [by|with] [***|three asterisks: ***].",
            $"@It @must have [exactly |]{Said(n)} [paragraphs|parts|sections], [separated by|divided by|with] the [markdown |]divider ***.",
            $"[I need|There must be|Make it] [exactly |]{Said(n)} paragraphs. [Put *** between them|Separate the paragraphs with ***].",
            $"Split it into {Said(n)} paragraphs by lines of three asterisks (***).");
    }

    public Rule FirstWord()
    {
        var (n, word) = (Between(2, 4), Random.Pick(Keywords));
        var place = Random.Chance(0.4) ? 1 : Between(1, n);
        if (keepsSentences && Groups(Draft.Text, n).ElementAtOrDefault(place - 1) is { } paragraph)
            word = string.Concat(paragraph.TakeWhile(char.IsLetter)).ToLowerInvariant() is { Length: > 0 } own ? own : word;
        var which = $"[paragraph {place}|the {"first second third fourth".Split()[place - 1]} paragraph]";
        return Counted(
            Checked("length_constraints:nth_paragraph_first_word", new { num_paragraphs = n, nth_paragraph = place, first_word = word }),
            n, "\n\n", (s, i) => i + 1 == place && !keepsSentences ? $"{Capitalized(word)}? {s}" : s,
            $"Write [exactly |]{Said(n)} paragraphs with [blank lines|two line breaks] in between, and start {which} with \"{word}\".",
            $"@It @must have exactly {Said(n)} paragraphs, two new lines apart, and {which} @must [start|begin] with the word \"{word}\".",
            $"Of your {Said(n)} paragraphs, paragraph {place} has to open with \"{word}\".");
    }

    public Rule Sections()
    {
        var (n, name) = (Between(2, 4), Random.Pick(["Section", "SECTION", "Part", "PART", "Step", "Chapter", "SCENE", "Day", "Act"]));
        return Counted(Checked("detectable_format:multiple_sections", new { section_spliter = name, num_sections = n }), n, "\n\n",
            (s, i) => $"{name} {i + 1}\n{s}", $"@It @must have {Said(n)} sections, each [marked|beginning|labelled] with [{name} "
                + $"X|\"{name} X\"].",
            $"[Organise it under|Use] {Said(n)} [headings|sections]: {name} 1, {name} 2 and so forth.",
            $"Label its parts {name} 1 to {name} {n}.");
    }

    public Rule TwoAnswers() => Counted(Checked("combination:two_responses"), 2, "\n******\n", (s, _) => s,
        "[Offer|Give|Write|Provide] [exactly |]two different [responses|answers|versions][,|] [separated by|divided by] [******|6 "
            + "asterisks: ******].",
        "I [need|want] [exactly |]two [versions|different ones|alternatives]. Separate them [by|with] [six|6] [asterisks|asterisk "
            + "signs][: ******| (******)].",
        "Answer twice, in different ways, and divide the two by ******.");

    public Rule Json() => new(Checked("detectable_format:json_format"), AsJson,
        Random.Pick<Func<string, string>>([Unchanged, t => $"{AsJson(t)}\n\n{First(t, 1)}", t => AsJson(t)[..^2]]),
        "[Reply|Answer|Respond] in JSON [format only|format|and nothing else].",
        "@All @must be [one JSON block|in JSON format|valid JSON].[ Markdown ticks are fine.||]",
            "[Wrap|Put|Format] @all in JSON[ format|].",
        "in JSON format", "Return valid JSON, with nothing around it.");

    // A given number of parts. The miss has one more or fewer, or no such layout at all.
    private Rule Counted(Instruction instruction, int n, string divider, Func<string, int, string> part, params string[] wordings)
    {
        Func<string, string> Laid(int count) => t => string.Join(divider, Groups(t, count).Select(part));
        string Extended(string t) => Laid(n)(t) + divider + part(string.Concat(Groups(First(Draft.Sequel, 1), 1)), n);
        return new(instruction, Laid(n), Random.Pick([Extended, Extended, t => string.Join(divider, Groups(t, n).Select(part).SkipLast(1)),
            Laid(n - 1), Unchanged]), wordings);
    }

    private string AsJson(string text) =>
        JsonSerializer.Serialize(new { Draft.Topic, Answer = string.Concat(Groups(text, 1)) }, PromptResult.IndentedJson);
}
