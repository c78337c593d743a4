namespace SelfJudge.Abstractions;

// Deliberate refusals have types of their own, because the runtime throws their base types for bugs and disk errors.

/// <summary>The caller named something that does not exist.</summary>
internal sealed class NotFoundException(string message) : KeyNotFoundException(message);

/// <summary>The caller may not do this.</summary>
internal sealed class ForbiddenException(string message) : UnauthorizedAccessException(message);

/// <summary>The request does not fit the state of a job or a file.</summary>
internal sealed class RefusedException(string message) : IOException(message);
