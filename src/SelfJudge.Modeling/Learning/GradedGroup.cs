using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Learning;

/// <summary>Responses to one prompt whose grades are trained against each other. Their shared prefix is computed once.</summary>
/// <param name="Graded">Each has one <see cref="TokenPart.JudgeToken"/>, at the place where its grade is read.</param>
/// <param name="Preferences">Pairs of indices, each of a better and a worse response.</param>
public sealed record GradedGroup(IReadOnlyList<SupervisedExample> Graded, IReadOnlyList<(int Better, int Worse)> Preferences, int Yes,
    int No)
{
    /// <summary>The dialogue whose answers are learned in the same pass; null if the group teaches only the judge.</summary>
    public SupervisedExample? Answer { get; init; }

    public IEnumerable<SupervisedExample> Examples => Answer is null ? Graded : Graded.Append(Answer);

    /// <summary>Responses with their scores: each is better than all that score lower. Null if the scores are all the same.</summary>
    public static GradedGroup? Of(PromptEncoder encoder, JudgeTemplate template, IReadOnlyList<Turn> prompt,
        IReadOnlyList<(string Text, double Score)> scored)
    {
        List<(int, int)> preferences = [.. from better in scored.Index()
                                           from worse in scored.Index()
                                           where better.Item.Score > worse.Item.Score
                                           select (better.Index, worse.Index)];
        if (preferences.Count == 0)
            return null;
        var question = GradePrompts.Question(encoder, template);
        // The loss reads both Yes and No at the last place, so either may stand there.
        var examples = scored.Select(response => GradePrompts.Of(encoder, question, prompt, response.Text).Ids).Select(ids =>
            new SupervisedExample([.. ids, question.Yes], [.. Enumerable.Repeat(TokenPart.JudgePrompt, ids.Length), TokenPart.JudgeToken]));
        return new GradedGroup([.. examples], preferences, question.Yes, question.No);
    }

    /// <summary>A pair, and a synthetic negative if there is one.</summary>
    /// <param name="rationale">Whether each response's rationale is learned after its Yes or No.</param>
    public static GradedGroup Of(PromptEncoder encoder, JudgeTemplate template, PreferenceExample pair, SyntheticNegative? negative,
        bool rationale)
    {
        var question = GradePrompts.Question(encoder, template);
        List<SupervisedExample> graded =
            [Example(pair.Chosen, question.Yes, pair.ChosenRationale), Example(pair.Rejected, question.No, pair.RejectedRationale)];
        List<(int, int)> preferences = [(0, 1)];
        if (negative is not null)
        {
            graded.Add(Example(negative.Text, question.No, null));
            preferences.Add((0, 2));
        }
        if (negative is { IsWorst: true })
            preferences.Add((1, 2));
        return new GradedGroup(graded, preferences, question.Yes, question.No);

        SupervisedExample Example(string response, int label, string? about)
        {
            int[] tail = rationale && about is not null ? [.. encoder.Tokenizer.Encode(about), encoder.EosToken] : [];
            var ids = GradePrompts.Of(encoder, question, pair.Prompt, response, 1 + Math.Min(tail.Length, encoder.MaxLength / 8)).Ids;
            tail = tail[..Math.Clamp(encoder.MaxLength - ids.Length - 1, 0, tail.Length)];
            return new SupervisedExample([.. ids, label, .. tail], [.. Enumerable.Repeat(TokenPart.JudgePrompt, ids.Length),
                TokenPart.JudgeToken, .. Enumerable.Repeat(TokenPart.Rationale, tail.Length)]);
        }
    }
}
