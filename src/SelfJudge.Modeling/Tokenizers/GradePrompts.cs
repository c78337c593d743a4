using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Tokenizers;

/// <summary>The ids of a pointwise judge's question, and of the two tokens whose log-odds are the grade.</summary>
public sealed record EncodedQuestion(int[] Ids, int Yes, int No);

/// <summary>A response in its dialogue, followed by its end token and a question.</summary>
/// <param name="Scored">The tokens whose log-probability is wanted too; empty if there are none.</param>
public sealed record GradePrompt(int[] Ids, int Yes, int No, Range Scored = default);

/// <summary>
/// Encodes what a pointwise judge reads. The dialogue has the form in which the model answers, so that one pass can serve both roles.
/// </summary>
public static class GradePrompts
{
    /// <summary>Encodes a template's question. If Yes or No has several tokens, the first token where they differ is used.</summary>
    /// <exception cref="ArgumentException">The template is pairwise or too long, or the tokenizer cannot tell Yes from No.</exception>
    public static EncodedQuestion Question(PromptEncoder encoder, JudgeTemplate template)
    {
        var question = template.Question ?? throw new ArgumentException($"judge template '{template.Name}' is not pointwise");
        var yes = encoder.Encode([new TemplatePart(question.Text + question.Yes, true)], begin: false);
        var no = encoder.Encode([new TemplatePart(question.Text + question.No, true)], begin: false);
        var shared = yes.AsSpan().CommonPrefixLength(no);
        if (shared == Math.Min(yes.Length, no.Length))
            throw new ArgumentException($"judge template '{template.Name}': this tokenizer cannot tell '{question.Yes}' from "
                + $"'{question.No}'; write a template file with other words under the keys yes and no");
        if (shared >= encoder.MaxLength / 2 - 2)
            throw new ArgumentException($"judge template '{template.Name}' takes {shared} of the model's {encoder.MaxLength} tokens, "
                + "and may take less than half: shorten its question, or raise model.max_length");
        return new EncodedQuestion(yes[..shared], yes[shared], no[shared]);
    }

    /// <summary>
    /// Encodes a response given as text. If the sequence is too long, the prompt is truncated on the left, down to half the maximum length,
    /// and then the response is truncated on the right.
    /// </summary>
    /// <param name="room">The number of tokens to reserve after the question.</param>
    public static GradePrompt Of(PromptEncoder encoder, EncodedQuestion question, IReadOnlyList<Turn> turns, string response, int room = 1)
    {
        var (prompt, answer) = Cut(encoder, turns, response, following: 1 + question.Ids.Length + room);
        return new GradePrompt([.. prompt, .. answer, encoder.EosToken, .. question.Ids], question.Yes, question.No);
    }

    /// <summary>The ids of a dialogue and its response, cut as by <see cref="Of"/> to leave room for the tokens that follow.</summary>
    internal static (int[] Prompt, int[] Answer) Cut(PromptEncoder encoder, IReadOnlyList<Turn> turns, string response, int following)
    {
        var (prompt, answer) = encoder.EncodeAnswered(turns, encoder.Beginning(response), isComplete: false);
        prompt = encoder.Fit(prompt, answer.Length + following);
        return (prompt, answer[..Math.Clamp(encoder.MaxLength - prompt.Length - following, 0, answer.Length)]);
    }

    /// <summary>Encodes a sampled response and requests its log-probability; null if the question does not fit after it.</summary>
    public static GradePrompt? OfSampled(PromptEncoder encoder, EncodedQuestion question, int[] prompt, int[] response)
    {
        int[] end = response is [.., var last] && last == encoder.EosToken ? [] : [encoder.EosToken];
        int[] ids = [.. prompt, .. response, .. end, .. question.Ids];
        return ids.Length > encoder.MaxLength ? null
            : new GradePrompt(ids, question.Yes, question.No, prompt.Length..(prompt.Length + response.Length));
    }
}
