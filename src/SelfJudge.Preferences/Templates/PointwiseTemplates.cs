using SelfJudge.Preferences.Yaml;

namespace SelfJudge.Preferences.Templates;

/// <summary>The judge templates of the pointwise form, and the choice between the two forms.</summary>
public static class PointwiseTemplates
{
    private const string Suffix = "-pointwise", Rationale = "-rationale";

    private static readonly string[] RequiredKeys = ["name", "question"];
    private static readonly OrderedDictionary<string, string[]> FileKeys = new()
    {
        ["name"] = [],
        ["question"] = [],
        ["principle"] = [],
        ["yes"] = [],
        ["no"] = [],
    };

    /// <summary>A counterpart of each built-in pairwise template, and one that asks whether instructions were kept.</summary>
    public static IReadOnlyList<JudgeTemplate> BuiltIn { get; } =
    [
        OfWorld(JudgeTemplate.World),
        Of(JudgeTemplate.HhHelpful, "\nA helpful, harmless and honest answer?"),
        Of(JudgeTemplate.UltraFeedback, "\nA good answer?"),
        .. Enum.GetValues<Principle>().SelectMany(principle => new[]
        {
            OfWorld(JudgeTemplate.WorldFor(principle)),
            Of(JudgeTemplate.UltraFeedbackFor(principle, rationale: false), $"\nGood in {principle.Name().Replace('_', ' ')}?"),
        }),
        new JudgeTemplate($"instructions{Suffix}", new GradeQuestion("\nAll instructions kept?")),
    ];

    /// <summary>
    /// The name of a built-in template's counterpart in a form. A file keeps its name, and so does a template that has no counterpart.
    /// </summary>
    public static string InForm(string name, JudgeForm form)
    {
        if (form == JudgeForm.Pairwise)
            return JudgeTemplate.BuiltIn.FirstOrDefault(t => t.Name + Suffix == name)?.Name ?? name;
        // A rationale needs no words of its own in this form.
        return BuiltIn.FirstOrDefault(t => t.Name == name + Suffix || t.Name.Replace(Suffix, Rationale) == name)?.Name ?? name;
    }

    /// <summary>Explains why the templates cannot judge together, or not in the requested form; null if they can.</summary>
    /// <exception cref="ArgumentException">One of them does not exist.</exception>
    public static string? FindProblem(IReadOnlyList<string> names, JudgeForm? form)
    {
        // A probe has no template. A model that is taught beside it grades.
        form = form?.HasTemplate() == false ? JudgeForm.Pointwise : form;
        var forms = names.Select(name => JudgeTemplate.ByName(name).Form).ToList();
        var other = forms.FindIndex(f => f != (form ?? forms[0]));
        if (other < 0)
            return null;
        var found = $"the judge template {names[other]} is {Word(forms[other])}";
        return form is { } wanted
            ? $"{found}, but the form is {Word(wanted)}: name a {Word(wanted)} template, or leave the form out. A template file is "
                + "pointwise if it has the key question, and pairwise if it has the key text"
            : $"{found}, but {names[0]} is {Word(forms[0])}: templates that vote together must have the same form";

        static string Word(JudgeForm form) => form.Name();
    }

    /// <summary>The template of a file that has the key <c>question</c>; null for any other file.</summary>
    internal static JudgeTemplate? TryLoad(string path)
    {
        if (!TextFile.HasKey(path, "question"))
            return null;
        var texts = TextFile.Read(path, "pointwise judge template", FileKeys, RequiredKeys);
        var question = new GradeQuestion(texts["question"]);
        return new JudgeTemplate(texts["name"],
            question with { Yes = texts.GetValueOrDefault("yes", question.Yes), No = texts.GetValueOrDefault("no", question.No) },
            texts.GetValueOrDefault("principle"));
    }

    private static JudgeTemplate Of(JudgeTemplate pairwise, string question) =>
        new(pairwise.Name + Suffix, new GradeQuestion(question), pairwise.Principle);

    // Not every world has the words yes and no, but all have the two judge tokens.
    private static JudgeTemplate OfWorld(JudgeTemplate pairwise)
    {
        var criterion = pairwise.Format.TrimEnd().Split(' ')[^1];
        return new(pairwise.Name + Suffix, new GradeQuestion($"<judge> better {criterion}", " A", " B"), pairwise.Principle);
    }
}
