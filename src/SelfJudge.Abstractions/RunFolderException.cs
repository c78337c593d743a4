namespace SelfJudge.Abstractions;

/// <summary>A folder cannot hold a run, or has changed since the run left it. The message says what to do.</summary>
public sealed class RunFolderException(string message) : IOException(message);
