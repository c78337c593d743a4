namespace SelfJudge.Hosting;

/// <summary>The answer to one row of a batch.</summary>
/// <param name="Index">The row's place in its file, from 0.</param>
/// <param name="Prompt">The last message of its dialogue.</param>
/// <param name="Error">Why the row has no answer; null if it has one.</param>
public sealed record BatchAnswer(int Index, string Prompt, string Answer, string? Error);
