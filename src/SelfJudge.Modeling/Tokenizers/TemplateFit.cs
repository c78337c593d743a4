using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>Finds where a chat template keeps a model from being taught in the form in which it is asked.</summary>
internal static class TemplateFit
{
    /// <param name="hasDialogues">Whether the data has prompts with earlier answers.</param>
    public static IEnumerable<string> Notes(PromptEncoder encoder, bool hasDialogues)
    {
        if (encoder.Dialogue is not JinjaTemplate template)
            yield break;
        Turn asked = new(Role.User, "Hi"), answered = new(Role.Assistant, "Hello");
        var (prompt, answer) = encoder.EncodeAnswered([asked], answered.Content);
        var remedy = template.TeachesAsAsked ? "" : "; --set revision=4 may mend that";
        if (!prompt.SequenceEqual(encoder.EncodePrompt([asked])))
            yield return $"the template puts other tokens before a learned answer than before a sampled one{remedy}";
        else if (SampledAnswers.Of(encoder, [asked])?.AnswerOf(answer) is not null)
            yield return "answers without thoughts are learned behind an empty thought, which teaches the model not to think; "
                + "--thinking off makes that a part of the prompt";
        if (hasDialogues && !encoder.EncodeTaught([asked, answered, asked, answered]).IsLearned
            .Take(encoder.EncodePrompt([asked, answered, asked]).Length - 1).Contains(true))
            yield return $"only the last answer of a dialogue is learned, because the template writes earlier ones differently{remedy}";
    }
}
