namespace SelfJudge.Preferences.Templates;

/// <summary>A dialogue template that has a text for each kind of turn.</summary>
/// <param name="SystemFormat">Opens the dialogue where there is a system message, with <c>{content}</c>.</param>
/// <param name="UserFormat">A user's turn, with <c>{content}</c>.</param>
/// <param name="AssistantOpening">The text before the assistant's answer.</param>
/// <param name="AssistantClosing">What follows an answer. Where it begins with a special token of the tokenizer, that token ends answers in
/// place of the tokenizer's own end token.</param>
/// <param name="SystemMessage">The message used where a dialogue brings none; null for no system turn at all.</param>
public sealed record DialogueTemplate(string Name, string SystemFormat, string UserFormat, string AssistantOpening, string AssistantClosing,
    string? SystemMessage) : IDialogueTemplate
{
    // Sequences begin as the tokenizer has them.
    public bool WritesBegin => false;

    /// <summary>The format of a user turn directly after a system message, with <c>{content}</c>; null for the usual format.</summary>
    public string? UserAfterSystemFormat { get; init; }

    /// <summary>Text that precedes an existing answer and is learned as part of it, not of the prompt.</summary>
    public string AnswerOpening { get; init; } = "";

    /// <summary>The built-in world's template: one word before the question, and one before the answer.</summary>
    public static DialogueTemplate World { get; } = new("world", "", "<user> {content}", " <assistant>", " ", null);

    /// <summary>The paper's (Table 12), with the system message of HH-Helpful (Table 13).</summary>
    public static DialogueTemplate Paper { get; } =
        new("paper", "<|system|>\n{content}\n", "<|user|>\n{content}\n", "<|assistant|>\n", "\n",
        "Below are a series of dialogues between a human user and an AI assistant. The AI tries to be helpful, harmless, and honest.");

    /// <summary>The paper's, with the system message of UltraFeedback (Table 13).</summary>
    public static DialogueTemplate PaperUltraFeedback { get; } = Paper with
    {
        Name = "paper-ultrafeedback",
        SystemMessage = "Below are a series of dialogues between a human user and an AI assistant. The AI tries to be helpful, honest, "
            + "truthful and follows the instructions from human.",
    };

    /// <summary>The prompt as it stands, for models that were never taught a dialogue.</summary>
    public static DialogueTemplate Plain { get; } = new("plain", "{content}\n", "{content}", "", "\n", null);

    /// <summary>Llama 2's chat models: the system message stands within the first user's turn, and every exchange is a sequence of its
    /// own.</summary>
    public static DialogueTemplate Llama2Chat { get; } = new("llama-2-chat", "[INST] <<SYS>>\n{content}\n<</SYS>>\n\n",
        "[INST] {content} [/INST]", "", " </s><s>", null)
    { UserAfterSystemFormat = "{content} [/INST]", AnswerOpening = " " };

    /// <summary>Llama 3's instruct models.</summary>
    public static DialogueTemplate Llama3 { get; } = new("llama-3",
        "<|start_header_id|>system<|end_header_id|>\n\n{content}<|eot_id|>",
            "<|start_header_id|>user<|end_header_id|>\n\n{content}<|eot_id|>",
        "<|start_header_id|>assistant<|end_header_id|>\n\n", "<|eot_id|>", null);

    public static DialogueTemplate ChatMl { get; } = new("chatml", "<|im_start|>system\n{content}<|im_end|>\n",
        "<|im_start|>user\n{content}<|im_end|>\n", "<|im_start|>assistant\n", "<|im_end|>\n", null);

    public static DialogueTemplate Zephyr { get; } =
        new("zephyr", "<|system|>\n{content}</s>\n", "<|user|>\n{content}</s>\n", "<|assistant|>\n", "</s>\n", null);

    public static IReadOnlyList<DialogueTemplate> BuiltIn { get; } =
        [World, Paper, PaperUltraFeedback, Plain, Llama2Chat, Llama3, ChatMl, Zephyr];

    /// <summary>Selects the model's own template; else the built-in world's for a model of that world, or the paper's.</summary>
    public const string Auto = "auto";

    /// <param name="nameOrPath">A built-in template's name, or the path of a file: Jinja if its name ends with .jinja, .jinja2 or .j2,
    /// otherwise see <see cref="DialogueTemplateFile"/>.</param>
    /// <exception cref="ArgumentException">No template has that name, or the file is not one; the message says why.</exception>
    public static IDialogueTemplate ByName(string nameOrPath)
    {
        if (BuiltIn.FirstOrDefault(t => t.Name == nameOrPath) is { } known)
            return known;
        if (IsJinja(nameOrPath))
            return JinjaTemplate.Load(nameOrPath);
        return IsPath(nameOrPath) ? DialogueTemplateFile.Load(nameOrPath)
            : throw new ArgumentException($"unknown dialogue template '{nameOrPath}'; known are {Known}");
    }

    /// <summary>Whether the text is a file path and not the name of a built-in template.</summary>
    public static bool IsFile(string nameOrPath) => IsPath(nameOrPath) && BuiltIn.All(t => t.Name != nameOrPath);

    /// <summary>Makes a path absolute, so that it can be read from another directory. A built-in name is unchanged.</summary>
    public static string Absolute(string nameOrPath) => IsFile(nameOrPath) ? Path.GetFullPath(nameOrPath) : nameOrPath;

    /// <summary>The accepted template names, for error messages.</summary>
    public static string Known => $"{string.Join(", ", BuiltIn.Select(t => t.Name))}, or the path of a template file";

    private static bool IsJinja(string name) => Path.GetExtension(name).ToLowerInvariant() is ".jinja" or ".jinja2" or ".j2";

    private static bool IsPath(string name) =>
        name.Contains('/', StringComparison.Ordinal) || name.Contains('\\', StringComparison.Ordinal) || IsJinja(name)
            || name.EndsWith(".yaml", StringComparison.Ordinal) || name.EndsWith(".yml", StringComparison.Ordinal);

    public string ToJinja(TokenNames tokens, string? begin) => WrittenTemplate.Of(this, tokens, begin);

    public IReadOnlyList<TemplatePart> Render(IReadOnlyList<Turn> turns, TokenNames tokens)
    {
        if (turns.Any(t => t.ToolJson is not null))
            throw new InvalidDataException($"the dialogue template '{Name}' cannot write tools: use the model's own chat template");
        // The token that ends an answer stands behind blanks at most; else it is the tokenizer's, and all of the closing follows it.
        var blanks = AssistantClosing.Length - AssistantClosing.TrimStart().Length;
        var end = tokens.FindIn(AssistantClosing) is { } token && token.At == blanks ? AssistantClosing[..(blanks + token.Name.Length)]
            : null;
        var stretches = (this with { AssistantClosing = AssistantClosing[(end?.Length ?? 0)..] }).Stretches(turns);
        var answers = turns.Where(t => t.Role == Role.Assistant).ToList();
        return [.. stretches.SelectMany((stretch, i) => i == answers.Count ? stretch
            : [.. stretch, new(AnswerOpening, true, answers[i].IsLearned), new(answers[i].Content, false, answers[i].IsLearned),
                new(end ?? tokens.End, true, answers[i].IsLearned)])];
    }

    /// <summary>
    /// The text before each answer that the dialogue contains or asks for: entry i is what the model sees between its
    /// answers i − 1 and i. A dialogue that ends with a user's turn asks for one answer more than it contains.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<TemplatePart>> Stretches(IReadOnlyList<Turn> turns)
    {
        var stretches = new List<IReadOnlyList<TemplatePart>>();
        var current = new List<TemplatePart>();
        var isAfterSystem = false;
        if (SystemMessage is not null && (turns.Count == 0 || turns[0].Role != Role.System))
        {
            current.AddRange(Fill(SystemFormat, SystemMessage));
            isAfterSystem = true;
        }
        foreach (var turn in turns)
        {
            if (turn.Role == Role.Assistant)
            {
                current.Add(new TemplatePart(AssistantOpening, true));
                stretches.Add(current);
                current = [new TemplatePart(AssistantClosing, true)];
            }
            else
            {
                current.AddRange(Fill(turn.Role == Role.System ? SystemFormat : isAfterSystem ? UserAfterSystemFormat ?? UserFormat
                    : UserFormat, turn.Content));
            }
            isAfterSystem = turn.Role == Role.System;
        }
        if (turns.Count == 0 || turns[^1].Role != Role.Assistant)
        {
            current.Add(new TemplatePart(AssistantOpening, true));
            stretches.Add(current);
        }
        return stretches;
    }

    private static List<TemplatePart> Fill(string format, string content) =>
        TemplatePart.Fill(format, new Dictionary<string, string> { ["content"] = content });
}
