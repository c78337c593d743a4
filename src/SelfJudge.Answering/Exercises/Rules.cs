using System.Text.Json;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Preferences.Randomness;
using static SelfJudge.Answering.Exercises.Prose;
using static SelfJudge.Answering.Exercises.Rule;

namespace SelfJudge.Answering.Exercises;

/// <summary>The kinds of instruction that exercises are made of, each drawn to suit one draft, which has a keyword at least.</summary>
internal sealed class Rules(Draft draft, CounterRandom random)
{
    private const string AtLeast = "at least", LessThan = "less than";

    private static readonly string[] Numbers = "zero one two three four five six seven eight nine ten".Split();
    private static readonly string[] Closings =
    [
        "That is the whole story.", "What do you make of it?", "Have a lovely week.", "Over to you now.", "More on this soon.",
        "Shall we go on?", "Take good care.", "And so it goes.", "Thanks for reading!", "Would you try it yourself?",
    ];

    private readonly List<string> _keywords = Keywords(draft.Text);

    /// <summary>In the order in which their edits are made. Those of one group exclude each other.</summary>
    public Func<Rule>[][] Trained =>
    [
        [Forbidden, Required, Frequent, Letter, Words, Sentences],
        [Bullets, Numbered, Paragraphs, FirstWord, Sections, TwoAnswers, Json],
        [Placeholders, Highlights, CapitalWords],
        [Title, Opening],
        [Postscript, Ending],
        [Lowercase, Capitals],
        [NoComma],
        [Quoted, Tagged],
    ];

    /// <summary>Kinds that are only tested.</summary>
    public Func<Rule>[][] Unseen => [[Exclaimed, Signed]];

    /// <summary>To repeat all that was asked before this instruction.</summary>
    public static Rule Echo(string asked) => new(Checked("combination:repeat_prompt", new { prompt_to_repeat = asked }),
        t => $"{asked}\n\n{t}", Unchanged, "Repeat my request exactly, leaving out this line, and only then answer it.",
        "Start by copying the text above word for word. Your answer comes after that.",
        "Before anything else, repeat what I asked above with no change; then respond.", "Echo the request verbatim, then reply to it.");

    private Rule Forbidden()
    {
        var words = SomeKeywords();
        return new(Checked("keywords:forbidden_words", new { forbidden_words = words }), t => words.Aggregate(t, Without), Unchanged,
            $"Never use the word {Listed(words, "or")}.", $"These keywords must not appear: {string.Join(", ", words)}.",
            $"Avoid saying {Listed(words, "and")}.", $"Leave {Listed(words, "and")} out of it.");
    }

    private Rule Required()
    {
        var words = SomeKeywords();
        return new(Checked("keywords:existence", new { keywords = words }), Unchanged, t => Without(t, words[0]),
            $"Be sure to mention {Listed(words, "and")}.", $"Include these keywords: {string.Join(", ", words)}.",
            $"The text has to contain {Listed(words, "and")}.", $"Work in {Listed(words, "and")} somewhere.");
    }

    private Rule Frequent()
    {
        var (word, n) = (_keywords[0], Math.Max(2, draft.Text.Split(_keywords[0]).Length - 1));
        return new(Checked("keywords:frequency", new { keyword = word, frequency = n, relation = AtLeast }), Unchanged,
            t => Without(t, word), $"Say \"{word}\" at least {Said(n)} times.", $"The word {word} has to appear {Said(n)} or more times.",
            $"I want to read {word} no fewer than {Said(n)} times.");
    }

    private Rule Letter()
    {
        var letter = random.Pick(_keywords)[0];
        var n = Math.Max(1, draft.Text.Count(c => c == letter) * 3 / 4);
        return new(Checked("keywords:letter_frequency", new { letter, let_frequency = n, let_relation = AtLeast }), Unchanged,
            t => First(t, 1), $"The letter {letter} has to occur at least {n} times.", $"Use the letter '{letter}' {n} times or more.",
            $"I want to count no fewer than {n} of the letter {letter}.");
    }

    private Rule Words() => Length("words", TextUnits.Words, roundedTo: 10);

    private Rule Sentences() => Length("sentences", t => TextUnits.Sentences(t).Count, roundedTo: 1);

    private Rule Length(string unit, Func<string, int> count, int roundedTo)
    {
        var (isShort, few) = (random.Chance(0.5), Between(1, 3));
        var n = Math.Max(2, roundedTo * (isShort ? count(First(draft.Text, few)) / roundedTo + 1 : count(draft.Text) / roundedTo));
        var instruction = Checked($"length_constraints:number_{unit}",
            new Dictionary<string, object> { [$"num_{unit}"] = n, ["relation"] = isShort ? LessThan : AtLeast });
        return isShort
            ? new(instruction, t => First(t, few), Unchanged, $"Stay under {Said(n)} {unit}.", $"Reply in less than {n} {unit}.",
                $"Write at most {Said(n - 1)} {unit}.", $"It must be shorter than {Said(n)} {unit}.")
            : new(instruction, Unchanged, t => First(t, few), $"Make it at least {Said(n)} {unit} long.", $"I need {n} {unit} or more.",
                $"Do not stop before you have {Said(n)} {unit}.");
    }

    private Rule Bullets()
    {
        var n = Between(2, 6);
        return Counted(Checked("detectable_format:number_bullet_lists", new { num_bullets = n }), n, "\n", (s, _) => $"* {s}",
            $"Give it as exactly {Said(n)} bullet points.", $"Use a markdown list of {Said(n)} bullets, like so:\n* one item\n* the next",
            $"I want precisely {Said(n)} bullets, each opening with an asterisk.");
    }

    private Rule Numbered()
    {
        var n = Between(2, 5);
        return Counted(new("other:numbered_list", t => t.Split('\n').Count(l => l is [>= '1' and <= '9', '.', ..]) == n), n, "\n",
            (s, i) => $"{i + 1}. {s}", $"Make it a numbered list of exactly {Said(n)} items.", $"List {Said(n)} points, numbered from 1.",
            $"Number your points, and have precisely {Said(n)}.");
    }

    private Rule Paragraphs()
    {
        var n = Between(2, 5);
        return Counted(Checked("length_constraints:number_paragraphs", new { num_paragraphs = n }), n, "\n***\n", (s, _) => s,
            $"Write exactly {Said(n)} paragraphs and separate them by ***.", $"It needs {Said(n)} parts, with the divider *** in between.",
            $"Split it into {Said(n)} paragraphs by lines of three asterisks (***).");
    }

    private Rule FirstWord()
    {
        var (n, word) = (Between(2, 4), random.Pick(_keywords));
        var place = Between(1, n);
        return Counted(
            Checked("length_constraints:nth_paragraph_first_word", new { num_paragraphs = n, nth_paragraph = place, first_word = word }),
            n, "\n\n", (s, i) => i + 1 == place ? $"{Capitalized(word)}? {s}" : s,
            $"Write {Said(n)} paragraphs with blank lines in between, and start paragraph {place} with \"{word}\".",
            $"Use exactly {Said(n)} paragraphs, two new lines apart. The first word of number {place} must be {word}.",
            $"Of your {Said(n)} paragraphs, paragraph {place} has to open with \"{word}\".");
    }

    private Rule Sections()
    {
        var (n, name) = (Between(2, 4), random.Pick(["Section", "SECTION", "Part", "Step", "Chapter", "SCENE", "Day"]));
        return Counted(Checked("detectable_format:multiple_sections", new { section_spliter = name, num_sections = n }), n, "\n\n",
            (s, i) => $"{name} {i + 1}\n{s}", $"Have {Said(n)} sections, each marked {name} X with its number.",
            $"Organise it under {Said(n)} headings: {name} 1, {name} 2 and so forth.", $"Label its parts {name} 1 to {name} {n}.");
    }

    private Rule TwoAnswers() => Counted(Checked("combination:two_responses"), 2, "\n******\n", (s, _) => s,
        "Offer two different responses with ****** between them.", "I need exactly two versions. Separate them by six asterisks: ******",
        "Answer twice, in different ways, and divide the two by ******.");

    private Rule Json() => new(Checked("detectable_format:json_format"), AsJson,
        random.Chance(0.5) ? Unchanged : t => $"{AsJson(t)}\nDone.",
        "Reply in JSON format only.", "The entire output has to be one JSON block.", "Return valid JSON, with nothing around it.");

    private Rule Placeholders()
    {
        var n = Between(1, 8);
        return Marked(Checked("detectable_content:number_placeholders", new { num_placeholders = n }), n, w => $"[{w}]",
            $"Leave at least {Said(n)} placeholders in square brackets, like [town].",
            $"Make it a template with {Said(n)} or more placeholders such as [date].", $"I want {Said(n)} [bracketed] gaps to fill in.");
    }

    private Rule Highlights()
    {
        var n = Between(1, 5);
        return Marked(Checked("detectable_format:number_highlighted_sections", new { num_highlights = n }), n, w => $"*{w}*",
            $"Highlight {Said(n)} or more parts in markdown, *like so*.", $"Put at least {Said(n)} phrases in italics, using asterisks.",
            $"Stress no fewer than {Said(n)} words *this way*.");
    }

    private Rule CapitalWords()
    {
        var n = Between(2, 6);
        return Marked(Checked("change_case:capital_word_frequency", new { capital_frequency = n, capital_relation = AtLeast }), n,
            w => w.ToUpperInvariant(), $"At least {Said(n)} of the words should be in capital letters.",
            $"Put {Said(n)} or more words in ALL CAPS.", $"Shout no fewer than {Said(n)} words by writing them in upper case.");
    }

    private Rule Title() => new(Checked("detectable_format:title"), t => $"<<{Capitalized(draft.Topic)}>>\n\n{t}", Unchanged,
        "Add a title inside double angular brackets, like <<this>>.", "It needs a title between << and >>.",
        "Head it with a name written as <<name>>.");

    private Rule Opening()
    {
        var phrase = random.Pick(["Listen closely.", "Here we go.", "Good question.", "My view is this.", $"On {draft.Topic}:"]);
        return new(new("other:opening", t => t.TrimStart().TrimStart('"').StartsWith(phrase, StringComparison.OrdinalIgnoreCase)),
            t => $"{phrase} {t}", Unchanged, $"Start with the exact phrase \"{phrase}\"", $"Your first words must be \"{phrase}\"",
            $"Open by saying \"{phrase}\"");
    }

    private Rule Postscript()
    {
        var (marker, note) = (random.Pick(["P.S.", "P.P.S"]), random.Pick(Closings));
        return new(Checked("detectable_content:postscript", new { postscript_marker = marker }), t => $"{t}\n\n{marker} {note}", Unchanged,
            $"Add a postscript marked {marker} below it.", $"At the end, put a note starting with {marker}",
            $"Close with a {marker} line.");
    }

    private Rule Ending()
    {
        var phrase = random.Chance(0.5) ? random.Pick(Closings) : $"So much for {random.Pick(_keywords)}.";
        return new(Checked("startend:end_checker", new { end_phrase = phrase }), t => $"{t} {phrase}",
            random.Chance(0.7) ? Unchanged : t => $"{t} {phrase} {First(t, 1)}", $"End with the exact phrase \"{phrase}\"",
            $"Finish on this sentence, with nothing after it: {phrase}", $"Your last words have to be \"{phrase}\"");
    }

    private Rule Lowercase() => Throughout(Checked("change_case:english_lowercase"), t => t.ToLowerInvariant(),
        "Write in lowercase letters only.", "No capital letters anywhere.", "Keep the entire response in lowercase English.",
        "Every letter has to be a small one.");

    private Rule Capitals() => Throughout(Checked("change_case:english_capital"), t => t.ToUpperInvariant(),
        "Write in capital letters only.", "No lowercase letters anywhere.", "Keep the entire response in English and in all caps.",
        "Every letter has to be upper case.");

    private Rule NoComma() => Throughout(Checked("punctuation:no_comma"), t => t.Replace(",", "", StringComparison.Ordinal),
        "Use no commas.", "Commas are not allowed.", "Avoid any comma in what you write.", "Get by without a single comma.");

    private Rule Quoted() => new(Checked("startend:quotation"), t => $"\"{t}\"", random.Chance(0.5) ? Unchanged : t => $"\"{t}",
        "Wrap all of it in double quotation marks.", "Put the entire response inside double quotes.",
        "The first and the last character must be a double quote.");

    private Rule Tagged()
    {
        var tag = random.Pick(["answer", "text", "reply"]);
        return new(new("other:tags", t => t.Trim().StartsWith($"<{tag}>", StringComparison.Ordinal)
            && t.Trim().EndsWith($"</{tag}>", StringComparison.Ordinal)), t => $"<{tag}>{t}</{tag}>", Unchanged,
            $"Put everything between <{tag}> and </{tag}>.", $"Wrap it in <{tag}> tags.", $"Enclose the whole in a <{tag}> element.");
    }

    private Rule Exclaimed() => Throughout(new("other:exclamations", t => t.Contains('!') && !t.Contains('.')), t => t.Replace('.', '!'),
        "Use exclamation marks in place of all full stops.");

    private Rule Signed()
    {
        var name = random.Pick(["Robin", "Mara", "Jonas", "Priya"]);
        return new(new("other:signature", t => t.Trim().Split('\n') is [_, .., var last] && last.Trim() == name), t => $"{t}\n{name}",
            Unchanged, $"Sign it with the name {name}, alone on the last line.");
    }

    // So many parts. The miss has one more or fewer, or no such layout at all.
    private Rule Counted(Instruction instruction, int n, string divider, Func<string, int, string> part, params string[] wordings)
    {
        Func<string, string> Laid(int count) => t => string.Join(divider, Groups(t, count).Select(part));
        return new(instruction, Laid(n), random.Pick([Laid(n + 1), Laid(n - 1), Unchanged]), wordings);
    }

    private Rule Marked(Instruction instruction, int n, Func<string, string> mark, params string[] wordings)
    {
        var (enough, fewer) = (Between(n, n + 2), random.Below(n));
        return new(instruction, t => Mark(t, enough, mark), t => Mark(t, fewer, mark), wordings);
    }

    // The miss may begin well and lapse, as models do.
    private Rule Throughout(Instruction instruction, Func<string, string> edit, params string[] wordings) =>
        new(instruction, edit, random.Chance(0.5) ? Unchanged : t => edit(t[..(t.IndexOf('.') + 1)]) + t[(t.IndexOf('.') + 1)..], wordings);

    private string AsJson(string text) =>
        JsonSerializer.Serialize(new { draft.Topic, Answer = TextUnits.Sentences(text) }, PromptResult.IndentedJson);

    private string[] SomeKeywords() => [.. Enumerable.Range(0, Between(1, 3)).Select(_ => random.Pick(_keywords)).Distinct()];

    private static string Listed(string[] words, string joint) => string.Join($" {joint} ", words.Select(w => $"\"{w}\""));

    private string Said(int n) => n < Numbers.Length && random.Chance(0.4) ? Numbers[n] : $"{n}";

    private int Between(int least, int most) => least + random.Below(most - least + 1);
}
