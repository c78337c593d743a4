namespace SelfJudge.Preferences.Templates;

/// <summary>How a model is asked to judge.</summary>
public enum JudgeForm
{
    /// <summary>It reads two responses, in both orders, and names the better one. This is the paper's form.</summary>
    Pairwise,

    /// <summary>It reads one response and then a short question. The log-odds of Yes against No are the response's grade.</summary>
    Pointwise,

    /// <summary>Linear heads on its hidden states score one response. The model itself is not trained for this.</summary>
    Probe,

    /// <summary>It checks one response against its prompt's record, by its likelihood and by counted words.</summary>
    Faithfulness,
}

/// <summary>The question that a pointwise judge is asked after a response.</summary>
/// <param name="Yes">How the answer "yes" continues the question, with its leading space.</param>
/// <param name="No">The same for "no".</param>
public sealed record GradeQuestion(string Text, string Yes = " Yes", string No = " No");
