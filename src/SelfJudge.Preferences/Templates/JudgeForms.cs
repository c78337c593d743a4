namespace SelfJudge.Preferences.Templates;

/// <summary>
/// What sets the forms of judge apart. Other code asks for a trait here, so a new form is one more row.
/// </summary>
internal static class JudgeForms
{
    private const string Paper = "where the paper's judge compares two";

    private static readonly Dictionary<JudgeForm, (int Responses, bool HasTemplate, string? Departure)> Traits = new()
    {
        [JudgeForm.Pairwise] = (2, true, null),
        [JudgeForm.Pointwise] = (1, true, "its judge grades one response at a time, where the paper's compares two"),
        [JudgeForm.Probe] = (1, false, $"a probe on hidden states scores one response at a time, {Paper}"),
        [JudgeForm.Faithfulness] = (1, false, $"each response is checked against its record, {Paper}"),
    };

    /// <summary>As options and recipes write it.</summary>
    public static string Name(this JudgeForm form) => $"{form}".ToLowerInvariant();

    /// <summary>How many responses it reads at once.</summary>
    public static int Responses(this JudgeForm form) => Traits[form].Responses;

    /// <summary>Whether it gives each response a score of its own.</summary>
    public static bool GivesScores(this JudgeForm form) => form.Responses() == 1;

    /// <summary>Whether the model is asked a question. The other forms are fitted on top of it.</summary>
    public static bool HasTemplate(this JudgeForm form) => Traits[form].HasTemplate;

    /// <summary>How it differs from the paper's; null if it does not.</summary>
    public static string? Departure(this JudgeForm form) => Traits[form].Departure;
}
