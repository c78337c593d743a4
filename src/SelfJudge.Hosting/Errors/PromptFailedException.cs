namespace SelfJudge.Hosting;

/// <summary>Names the prompt at which a batch failed.</summary>
internal sealed class PromptFailedException(int index, Exception cause)
    : Exception($"prompt {index} failed: {cause.Message}", cause);
