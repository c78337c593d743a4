namespace SelfJudge.Tests.Shared;

/// <summary>What published chat templates do besides writing one turn after the other.</summary>
[Flags]
public enum TemplateTraits
{
    None = 0,
    GenerationMarks = 1,
    LastEnding = 2,
    EmptyThought = 4,
    OpenThought = 8,
    DropsThoughts = 16,
    RefusesEmpty = 32,
    All = 63,
}

internal static class TraitTemplates
{
    /// <summary>A template for the tokenizer of the tiny families.</summary>
    public static string Source(this TemplateTraits traits)
    {
        string If(TemplateTraits trait, string text, string otherwise = "") => traits.HasFlag(trait) ? text : otherwise;
        return "{% for m in messages %}<s>{{ m.role }}:{% if m.role != 'assistant' %}{{ m.content }}</s>;{% else %}"
            + If(TemplateTraits.RefusesEmpty, "{{ '' if m.content else raise_exception('an answer needs content') }}")
            + If(TemplateTraits.GenerationMarks, "{% generation %}")
            + If(TemplateTraits.DropsThoughts, "{{ m.content.split('</think>')[-1] }}", "{{ m.content }}") + "</s>;"
            + If(TemplateTraits.GenerationMarks, "{% endgeneration %}")
            + "{% endif %}{% endfor %}{% if add_generation_prompt %}<s>assistant:"
            + If(TemplateTraits.OpenThought, "{# </think> #}<think>", If(TemplateTraits.EmptyThought, "<think></think>"))
            + "{% else %}" + If(TemplateTraits.LastEnding, "<pad>") + "{% endif %}";
    }
}
