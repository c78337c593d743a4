using SelfJudge.Answering.Models;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>What a judge read in a match. It is encoded again when it is asked for, because storing it would double a batch's size.
/// </summary>
internal static class JudgeInput
{
    /// <summary>The texts, each with its title. Special tokens are left out.</summary>
    public static IEnumerable<(string Title, string Text)> Of(SubmittedModel model, PromptResult result, MatchResult match)
    {
        var turns = new BatchPrompt(result.Prompt, null).ToTurns();
        (int A, int B)[] orders = [(match.First, match.Second), (match.Second, match.First)];
        var reader = model.Probe is not null ? "probe" : model.Graders is null ? "judge" : "grader";
        if (model.Graders is not null || model.Weights() is not null)
            return orders.Select(order => ($"The {reader} read sample {order.A} by itself",
                string.Join("\n\n", turns.Select(turn => turn.Content).Append(TextOf(order.A)))));
        var encoder = model.Encoder()!;
        return from template in model.JudgeTemplates.Select(JudgeTemplate.ByName)
               from order in orders
               let ids = template.Question is null
                   ? encoder.EncodeJudge(template, template.Context(turns), TextOf(order.A), TextOf(order.B)).Ids
                   : GradePrompts.Of(encoder, GradePrompts.Question(encoder, template), turns, TextOf(order.A)).Ids
               select ($"{template.Name}, sample {order.A}{(template.Question is null ? " as A" : "")}", encoder.Tokenizer.Decode(ids));

        string TextOf(int sample) => result.Completions[sample].Response ?? result.Completions[sample].Text;
    }
}
