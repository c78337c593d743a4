using SelfJudge.Preferences.Judging;

namespace SelfJudge.Runs.Graders;

/// <summary>Names the row on which a grader failed, since the cause may be one of its cells.</summary>
internal static class FailedRow
{
    private const string Words = "the row with the prompt";
    private const int EachEnd = 100;

    public static bool IsNamedIn(string? message) => message?.Contains(Words, StringComparison.Ordinal) == true;

    /// <summary>A message that names a row already keeps it: prompts that waited behind a failure share it.</summary>
    public static string Named(string message, Candidates candidates)
    {
        if (IsNamedIn(message) || candidates.Prompt is not [.., { Row: not null, Content: var prompt }])
            return message;
        // Long prompts often begin alike.
        var shown = prompt.Length > 2 * EachEnd ? $"{prompt[..EachEnd]}…{prompt[^EachEnd..]}" : prompt;
        return $"{message}\nit was grading {Words} '{shown}'";
    }
}
