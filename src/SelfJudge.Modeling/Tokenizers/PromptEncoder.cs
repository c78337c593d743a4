using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>The ids of a judge prompt and of the two tokens that may follow it, all taken in context.</summary>
public sealed record EncodedJudgePrompt(int[] Ids, int TokenA, int TokenB);

/// <summary>Encodes dialogues and judge prompts as token ids, using the template that the model was trained with.</summary>
public sealed class PromptEncoder
{
    // No token that occurs has more characters: what is so many times the longest sequence away from the end that is kept makes no
    // difference.
    private const int CharactersPerToken = 256;

    private static readonly Turn Question = new(Role.User, "Hi");

    private readonly TokenNames _names;
    private readonly string _end;
    private readonly Lazy<bool> _takesSystem;

    /// <exception cref="InvalidDataException">The template cannot be rendered; the message names it.</exception>
    public PromptEncoder(TextTokenizer tokenizer, IDialogueTemplate dialogue, int maxLength)
    {
        if (maxLength < 1)
            throw new ArgumentException($"the longest sequence has at least 1 token, not {maxLength}");
        Tokenizer = tokenizer;
        Dialogue = dialogue;
        MaxLength = maxLength;
        _names = PartEncoder.NamesOf(tokenizer);
        _takesSystem = new(TakesSystem);
        var answered = dialogue.Render([Question, new Turn(Role.Assistant, "Hello")], _names).ToList();
        var said = answered.FindLastIndex(p => !p.IsControl && p.Text.Contains("Hello", StringComparison.Ordinal));
        if (said < 0)
            throw new InvalidDataException($"{dialogue.Name}: the template leaves out what the assistant says");
        var end = answered.Skip(said + 1).Select(p => _names.FindIn(p.Text)).FirstOrDefault(t => t is not null)?.Name;
        _end = end ?? "";
        (EosToken, EndsAnswers) = (end is null ? tokenizer.EosToken : tokenizer.SpecialTokens[end], end is not null);
    }

    public TextTokenizer Tokenizer { get; }
    public IDialogueTemplate Dialogue { get; }

    /// <summary>The template in Jinja, for other programs.</summary>
    public string ToJinja() =>
        Dialogue.ToJinja(_names, Tokenizer.BosToken is { } bos ? Tokenizer.SpecialTokens.First(t => t.Value == bos).Key : null);

    /// <summary>The longest sequence that the model takes, in tokens.</summary>
    public int MaxLength { get; }

    /// <summary>The token that ends an answer: the one that the template has there, such as Llama 3's &lt;|eot_id|&gt;, or else the
    /// tokenizer's.</summary>
    public int EosToken { get; }

    /// <summary>Whether the template puts a special token behind answers, so that a model learns where they end.</summary>
    public bool EndsAnswers { get; }

    /// <summary>The ids of a dialogue. If it ends with an answer, the result also marks the tokens to learn.</summary>
    /// <exception cref="InvalidDataException">The template refuses the dialogue.</exception>
    public EncodedText EncodeDialogue(IReadOnlyList<Turn> turns) =>
        PartEncoder.Encode(Tokenizer, _names, Dialogue.Render(turns, _names), begin: !Dialogue.WritesBegin);

    /// <summary>The untruncated prompt for the next answer in a dialogue.</summary>
    /// <exception cref="InvalidDataException">As <see cref="EncodeDialogue"/>.</exception>
    public int[] EncodePrompt(IReadOnlyList<Turn> turns) => EncodeDialogue(turns).Ids;

    /// <summary>The prompt for an answer of up to <paramref name="newTokens"/>, cut as by <see cref="Fit"/>.</summary>
    public int[] EncodePrompt(IReadOnlyList<Turn> turns, int newTokens) => Fit(EncodePrompt(Ending(turns)), newTokens);

    /// <summary>
    /// Truncates a prompt on the left, like a training example, to leave room for an answer of up to <paramref name="newTokens"/> tokens.
    /// The begin token is kept. At most half of the maximum length is reserved for the answer.
    /// </summary>
    public int[] Fit(int[] prompt, int newTokens)
    {
        var longest = LongestPrompt(newTokens);
        if (prompt.Length <= longest)
            return prompt;
        return Tokenizer.BosToken is { } bos && prompt[0] == bos ? [bos, .. prompt[^(longest - 1)..]] : prompt[^longest..];
    }

    /// <summary>
    /// Renders one dialogue for each distinct order of roles, to find those that the model's template rejects before any work starts. Many
    /// templates require user and assistant to alternate, or do not support system messages.
    /// </summary>
    /// <exception cref="InvalidDataException">The template rejects a dialogue.</exception>
    public void CheckRoles(IEnumerable<IReadOnlyList<Turn>> dialogues)
    {
        foreach (var turns in dialogues.DistinctBy(d => string.Join(", ", d.Select(t => (t.Role, ToolTurns.Concerns(t))))))
            try
            {
                if (turns.Any(ToolTurns.Concerns) && Dialogue is not JinjaTemplate { WritesCalls: true })
                    throw new InvalidDataException($"They use tools, and {Dialogue.Name} cannot write calls: take another model");
                _ = EncodePrompt([.. turns.Select(t => t with { Content = "Hi" })]);
            }
            catch (InvalidDataException e)
            {
                throw new InvalidDataException("there are dialogues whose turns are of "
                    + $"{string.Join(", ", turns.Select(t => t.Role.ToString().ToLowerInvariant()))}. {e.Message}", e);
            }
    }

    /// <summary>Whether the prompt for an answer of up to <paramref name="newTokens"/> tokens would be truncated.</summary>
    public bool IsCut(IReadOnlyList<Turn> turns, int newTokens) => EncodePrompt(Ending(turns)).Length > LongestPrompt(newTokens);

    /// <summary>The end of a dialogue, without the text that left truncation would remove anyway. This saves tokenizing that
    /// text.</summary>
    public IReadOnlyList<Turn> Ending(IReadOnlyList<Turn> turns)
    {
        if (turns.Sum(t => (long)t.Content.Length) <= MostCharacters)
            return turns;
        var (first, characters) = (turns.Count, 0L);
        while (first > 0 && (characters <= MostCharacters || turns[first].Role != Role.User))
            characters += turns[--first].Content.Length;
        return [.. turns.Skip(first).Select(t => t.Content.Length <= MostCharacters ? t : t with { Content = End(t.Content) })];
    }

    private long MostCharacters => (long)MaxLength * CharactersPerToken;

    private string End(string text) => text.Length <= MostCharacters ? text
        : text[^(char.IsLowSurrogate(text[^(int)MostCharacters]) ? (int)MostCharacters - 1 : (int)MostCharacters)..];

    /// <summary>The beginning of a text, without the part that right truncation would remove anyway.</summary>
    public string Beginning(string text) =>
        text.Length <= MostCharacters ? text
            : text[..(char.IsHighSurrogate(text[(int)MostCharacters - 1]) ? (int)MostCharacters - 1 : (int)MostCharacters)];

    private int LongestPrompt(int newTokens) => MaxLength - Math.Min(newTokens, MaxLength / 2);

    /// <summary>The ids of a dialogue's prompt and of an answer with its end token, tokenized together as one text.</summary>
    /// <param name="isComplete">Whether the answer has its end token.</param>
    /// <exception cref="InvalidDataException">As <see cref="EncodeDialogue"/>.</exception>
    public (int[] Prompt, int[] Response) EncodeAnswered(IReadOnlyList<Turn> turns, string answer, bool isComplete = true) =>
        EncodeAnswered(turns, new Turn(Role.Assistant, answer), isComplete);

    /// <summary>The same encoder with its thinking switched, for a revision of the training rules.</summary>
    internal PromptEncoder With(bool? thinking, int? revision) =>
        new(Tokenizer, JinjaTemplate.Adjusted(Dialogue, thinking, revision), MaxLength);

    /// <summary>A dialogue that ends with an answer, as a model learns it.</summary>
    internal EncodedText EncodeTaught(IReadOnlyList<Turn> turns)
    {
        if (Dialogue is not JinjaTemplate jinja || turns is not [.., { Role: not Role.Assistant }, var answer])
            return EncodeDialogue(turns);
        try
        {
            if (!jinja.TeachesAsAsked)
                return EncodeDialogue(turns);
        }
        catch (InvalidDataException) when (answer.Content == "")
        {
            // Some templates refuse an empty answer, but a model can give one.
        }

        return PartEncoder.Encode(Tokenizer, _names, jinja.RenderTaught(turns, _names, _end), begin: false);
    }

    internal (int[] Prompt, int[] Response) EncodeAnswered(IReadOnlyList<Turn> turns, Turn answer, bool isComplete)
    {
        turns = Ending(turns);
        var (ids, isLearned) = EncodeTaught([.. turns, answer]);
        // The template may put more before an answer that is asked for than before one that is given, such as the beginning of a thought.
        var start = ids.AsSpan().CommonPrefixLength(EncodePrompt(turns));
        if (Array.IndexOf(isLearned, true, start) is >= 0 and var first)
            start = first;
        var end = Math.Max(start, Array.LastIndexOf(isLearned, true) + 1);
        // What a template has learned may leave the end token out.
        if (end < ids.Length && ids[end] == EosToken && (end == start || ids[end - 1] != EosToken))
            end++;
        return (ids[..start], ids[start..(!isComplete && Array.IndexOf(ids, EosToken, start, end - start) is >= 0 and var at ? at : end)]);
    }

    /// <summary>The ids of a dialogue's prompt and the beginning of an answer, as the template renders them in a complete answer.</summary>
    /// <exception cref="InvalidDataException">As <see cref="EncodeDialogue"/>.</exception>
    public int[] EncodeBegun(IReadOnlyList<Turn> turns, string beginning)
    {
        var said = beginning.Trim(); // templates take blanks from both ends
        var parts = said.Length == 0 ? [] : Dialogue.Render([.. turns, new Turn(Role.Assistant, beginning)], _names).ToList();
        var last = parts.FindLastIndex(part => !part.IsControl && part.Text.Length > 0);
        var until = last < 0 ? -1 : parts[last].Text.LastIndexOf(said, StringComparison.Ordinal);
        // Some templates rewrite an answer, for example one that has thoughts. The beginning then follows the prompt as it is.
        return until < 0 ? [.. EncodePrompt(turns), .. Tokenizer.Encode(beginning, begins: false)]
            : Encode([.. parts.Take(last), new(parts[last].Text[..until] + beginning.TrimStart(), false)], !Dialogue.WritesBegin);
    }

    /// <summary>
    /// A judge prompt. The judge tokens' ids are those that follow in context, never those of a bare "A": the text with
    /// "A" and the text with "B" behind it are tokenized, and the prompt is what they share. Where a small vocabulary
    /// spells one of them in several pieces (a space, then the letter), the prompt goes up to the letter, and both
    /// letters follow it. A prompt that is too long loses text from the longest of context and responses, never from the
    /// template. A pointwise template grades <paramref name="responseA"/> alone, as the answer to a user who wrote the context.
    /// </summary>
    /// <param name="room">The number of tokens to reserve after the prompt, including the judge token.</param>
    /// <exception cref="ArgumentException">The template alone is too long, or the vocabulary has no piece "A" or "B".</exception>
    public EncodedJudgePrompt EncodeJudge(JudgeTemplate template, string context, string responseA, string responseB, int room = 1) =>
        FitJudge(template, context, responseA, responseB, room).Prompt;

    /// <summary>Like <see cref="EncodeJudge"/>, but also returns the context and responses after truncation.</summary>
    public (EncodedJudgePrompt Prompt, string Context, string ResponseA, string ResponseB) FitJudge(JudgeTemplate template, string context,
        string responseA, string responseB, int room = 1)
    {
        if (template.Form.GivesScores())
        {
            var graded = GradePrompts.Of(this, GradePrompts.Question(this, template), [new Turn(Role.User, context)], responseA, room);
            return (new EncodedJudgePrompt(graded.Ids, graded.Yes, graded.No), context, responseA, responseB);
        }
        string[] contents = [End(context), Beginning(responseA), Beginning(responseB)];
        while (true)
        {
            var prompt = EncodeWhole(template, contents);
            if (prompt.Ids.Length <= MaxLength - room)
                return (prompt, contents[0], contents[1], contents[2]);
            Shorten(contents, prompt.Ids.Length - MaxLength + room, template);
        }
    }

    /// <summary>
    /// The text of a judge prompt. For a model with its own dialogue template, a built-in judge template is rendered as a dialogue whose
    /// answer has already begun.
    /// </summary>
    /// <exception cref="InvalidDataException">As <see cref="EncodeDialogue"/>.</exception>
    public IReadOnlyList<TemplatePart> RenderJudge(JudgeTemplate template, string context, string responseA, string responseB) =>
        JudgeParts(template, context, responseA, responseB).Parts;

    private (IReadOnlyList<TemplatePart> Parts, bool Begin) JudgeParts(JudgeTemplate template, string context, string responseA,
        string responseB)
    {
        if (Dialogue is not JinjaTemplate || template.AsDialogue(context, responseA, responseB) is not { } asked)
            return (template.Render(context, responseA, responseB), true);
        // Templates take blanks from the end of what is said.
        var said = asked.Opening.TrimEnd();
        var parts = Dialogue.Render(_takesSystem.Value
            ? [new(Role.System, asked.System), new(Role.User, asked.Question), new(Role.Assistant, said)]
            : [new(Role.User, $"{asked.System}\n\n{asked.Question}"), new(Role.Assistant, said)], _names).ToList();
        var last = parts.FindLastIndex(p => !p.IsControl && p.Text.Contains(said, StringComparison.Ordinal));
        if (last < 0)
            throw new InvalidDataException(
                $"{Dialogue.Name}: the template changes what the assistant says, so it cannot format a judge prompt");
        var until = parts[last].Text.LastIndexOf(said, StringComparison.Ordinal);
        return ([.. parts.Take(last), new TemplatePart(parts[last].Text[..until] + asked.Opening, false)], !Dialogue.WritesBegin);
    }

    private EncodedJudgePrompt EncodeWhole(JudgeTemplate template, string[] contents)
    {
        var (parts, begin) = JudgeParts(template, contents[0], contents[1], contents[2]);
        var withA = Encode([.. parts, new TemplatePart(JudgeTemplate.TokenA, true)], begin);
        var withB = Encode([.. parts, new TemplatePart(JudgeTemplate.TokenB, true)], begin);
        var shared = withA.AsSpan().CommonPrefixLength(withB);
        if (withA.Length == shared + 1 && withB.Length == shared + 1)
            return new EncodedJudgePrompt(withA[..shared], withA[shared], withB[shared]);
        var spelled = withA.Length >= withB.Length ? withA : withB;
        return Tokenizer.IdOf(JudgeTemplate.TokenA) is { } a && Tokenizer.IdOf(JudgeTemplate.TokenB) is { } b
            && spelled[^1] == (spelled == withA ? a : b)
            ? new EncodedJudgePrompt(spelled[..^1], a, b)
            : throw new ArgumentException(
                $"judge template '{template.Name}': this tokenizer's vocabulary has no single token for {JudgeTemplate.TokenA} and "
                + $"{JudgeTemplate.TokenB}");
    }

    // Cuts characters, not tokens: half a character decodes to something that may take more tokens than it did.
    private void Shorten(string[] contents, int excess, JudgeTemplate template)
    {
        var longest = contents.Index().MaxBy(c => c.Item.Length).Index;
        var text = contents[longest];
        if (text.Length == 0)
            throw new ArgumentException($"judge template '{template.Name}' alone is longer than the model's {MaxLength} tokens");
        var tokens = Math.Max(1, Tokenizer.Encode(text).Length);
        var cut = Math.Clamp((int)((long)text.Length * excess / tokens), 1, (text.Length + 1) / 2);
        // The end of a dialogue and the beginning of a response say most. Whole words go, where there are words.
        if (longest == 0)
        {
            var space = text.IndexOf(' ', cut);
            var from = space >= 0 ? space + 1 : cut;
            contents[longest] = text[(from < text.Length && char.IsLowSurrogate(text[from]) ? from + 1 : from)..];
        }
        else
        {
            var space = text.LastIndexOf(' ', text.Length - cut);
            var to = space > 0 ? space : text.Length - cut;
            contents[longest] = text[..(to > 0 && to < text.Length && char.IsLowSurrogate(text[to]) ? to - 1 : to)];
        }
    }

    /// <summary>The ids of a text and of what follows it, without a template.</summary>
    public (int[] Prompt, int[] Response) EncodeVerbatim(string prompt, string response)
    {
        var (ids, isLearned) = PartEncoder.Encode(Tokenizer, _names, [new(prompt, false), new(response, false, true)], begin: true);
        var start = Array.LastIndexOf(isLearned, false) + 1;
        return (ids[..start], ids[start..]);
    }

    /// <summary>Ids of rendered parts.</summary>
    /// <param name="begin">Whether to begin with the tokenizer's begin token, where it has one.</param>
    public int[] Encode(IReadOnlyList<TemplatePart> parts, bool begin) => PartEncoder.Encode(Tokenizer, _names, parts, begin).Ids;

    private bool TakesSystem()
    {
        try
        {
            return Dialogue.Render([new Turn(Role.System, "Be brief."), Question], _names)
                .Any(p => !p.IsControl && p.Text.Contains("Be brief.", StringComparison.Ordinal));
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
