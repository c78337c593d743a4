namespace SelfJudge.Hosting;

/// <summary>The answer to one row of a batch.</summary>
/// <param name="Index">The row's place in its file, from 0.</param>
/// <param name="Prompt">The last message of its dialogue.</param>
/// <param name="Error">Why the row has no answer; null if it has one.</param>
public sealed record BatchAnswer(int Index, string Prompt, string Answer, string? Error)
{
    /// <summary>From 0 to 100; null unless a model that has learned a task wrote the answer.</summary>
    public int? Doubt { get; init; }

    /// <summary>What a person should look at; null if the doubt is low.</summary>
    public string? Check { get; init; }

    /// <summary>Whether a person has written or confirmed the answer. Its check then says so.</summary>
    public bool IsByPerson { get; init; }

    /// <summary>The hash of input and answer, by which a later run tells whether a person has corrected it.</summary>
    public string? Hash { get; init; }
}
