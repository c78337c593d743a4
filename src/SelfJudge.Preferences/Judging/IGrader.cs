namespace SelfJudge.Preferences.Judging;

/// <summary>A user-supplied reward function. It may be called for many prompts concurrently.</summary>
public interface IGrader
{
    /// <summary>One score for each completion, in their order. Higher is better, and null means that the grader does not apply.</summary>
    /// <param name="candidates">If its prompt is from a file, the last turn has the <see cref="Templates.Turn.Row"/>.</param>
    /// <exception cref="GraderException">It cannot give scores.</exception>
    Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation);
}

/// <summary>A grader cannot give scores. The message says what happened.</summary>
public sealed class GraderException(string message) : Exception(message);
