using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Evaluation.Comparisons;

/// <summary>One side of a comparison: a model that is to answer, or a file of answers.</summary>
internal sealed record ComparedPolicy(string Name, SubmittedModel? Model, IReadOnlyList<GivenAnswer> Answers)
{
    /// <param name="named">A run, a model or adapter folder, or a file of answers.</param>
    /// <exception cref="UserError">There is none such.</exception>
    /// <exception cref="DataException">A row of the file is no answer.</exception>
    public static ComparedPolicy Resolve(string named, string? template)
    {
        if (File.Exists(named))
            return new ComparedPolicy(Path.GetFullPath(named), null, PreferenceFiles.ReadAnswers(named));
        var model = NamedModel.Resolve(named, template, null, option: null);
        return new ComparedPolicy(model.Name, model, []);
    }

    /// <summary>Both sides, of which each that has an adapter gets the strength.</summary>
    /// <param name="ofB">The second side's own strength, if it has one.</param>
    /// <exception cref="UserError">A strength would scale nothing.</exception>
    public static ComparedPolicy[] AtStrength(ComparedPolicy a, ComparedPolicy b, double? strength, double? ofB)
    {
        if (ofB is not null || b.Model?.HasAdapter() != true)
            return [a.At(strength), b.At(ofB)];
        return [a.Model?.HasAdapter() == true ? a.At(strength) : a, b.At(strength)];
    }

    /// <summary>The file's answers to the given prompts. Of several rows with one prompt, each is taken once, in their order, and then the
    /// last again.</summary>
    /// <exception cref="UserError">It has no answer to one of them.</exception>
    public IReadOnlyList<GivenAnswer> AnswersTo(IReadOnlyList<IReadOnlyList<Turn>> prompts)
    {
        var byPrompt = Answers.GroupBy(a => Key(a.Prompt)).ToDictionary(g => g.Key, g => new Queue<GivenAnswer>(g));
        return [.. prompts.Select((prompt, i) =>
            !byPrompt.TryGetValue(Key(prompt), out var rows)
                ? throw new UserError(
                $"{Name} has no answer to prompt {i + 1}, '{Shortened(prompt[^1].Content)}': both sides must answer the same prompts")
            : rows.Count > 1 ? rows.Dequeue() : rows.Peek())];
    }

    /// <summary>What is odd in a file of answers, to be said before anything is judged.</summary>
    /// <param name="isSelection">Whether the user chose the prompts, so that answers to others are no surprise.</param>
    /// <exception cref="UserError">It has no answer to one of the prompts.</exception>
    public IEnumerable<string> Warnings(IReadOnlyList<IReadOnlyList<Turn>> prompts, bool isSelection)
    {
        if (Model is not null)
            return [];
        var asked = prompts.Select(Key).ToHashSet();
        (string What, List<GivenAnswer> Rows)[] findings =
        [
            ("prompts that occur more than once",
                [.. Answers.GroupBy(a => Key(a.Prompt)).Where(g => asked.Contains(g.Key) && g.Count() > 1).Select(g => g.First())]),
            ("prompts that the other side lacks, left out", [.. Answers.Where(a => !isSelection && !asked.Contains(Key(a.Prompt)))]),
            ("empty prompts or answers",
                [.. AnswersTo(prompts).Where(a => string.IsNullOrWhiteSpace(a.Answer) || string.IsNullOrWhiteSpace(a.Prompt[^1].Content))]),
        ];
        return findings.Where(f => f.Rows.Count > 0).Select(f => $"{Name}: {f.What} ({f.Rows.Count}): "
            + string.Join(", ", f.Rows.Take(3).Select(a => $"'{Shortened(a.Prompt[^1].Content)}'")) + (f.Rows.Count > 3 ? ", …" : ""));
    }

    private ComparedPolicy At(double? strength)
    {
        if (strength is null)
            return this;
        var scaled = Model?.AtStrength(strength)
            ?? throw new UserError($"--strength scales an adapter, and {Name} is a file of answers: name a run");
        return this with { Name = Name + scaled.StrengthText(), Model = scaled };
    }

    private static string Key(IReadOnlyList<Turn> prompt) => string.Join('\0', prompt.Select(t => $"{t.Role}\0{t.Content}"));

    private static string Shortened(string text) => text.Length <= 60 ? text : text[..60] + "…";
}

/// <summary>What the answers of one side are like.</summary>
/// <param name="MeanTokens">Null where a file does not say how many there are.</param>
/// <param name="Repetition">Mean share of three-word sequences that occurred earlier in the same answer.</param>
internal sealed record AnswerStyle(string Name, double MeanWords, double? MeanTokens, double Repetition)
{
    public static AnswerStyle Of(string name, IReadOnlyList<string> answers, IReadOnlyList<int?> tokens) => new(
        name, answers.Average(a => a.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length),
            tokens.All(t => t is not null) ? tokens.Average(t => (double)t!) : null,
            answers.Average(a => Preferences.Statistics.Repetition.Of(a)));
}
