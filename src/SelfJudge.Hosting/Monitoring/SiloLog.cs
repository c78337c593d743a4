using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace SelfJudge.Hosting;

/// <summary>Keeps the last warnings of our own code on this silo, for its page.</summary>
internal sealed class SiloLog(TimeProvider time) : ILoggerProvider, ILogger
{
    private const int LinesKept = 100, LongestLine = 500;

    private readonly ConcurrentQueue<(DateTimeOffset At, string Text)> _lines = [];

    public IEnumerable<(DateTimeOffset At, string Text)> Lines => _lines;

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith(nameof(SelfJudge), StringComparison.Ordinal) ? this : NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
            return;
        var text = formatter(state, exception) + (exception is null ? "" : $": {exception.Message}");
        _lines.Enqueue((time.GetUtcNow(), text[..Math.Min(text.Length, LongestLine)]));
        if (_lines.Count > LinesKept)
            _lines.TryDequeue(out _);
    }

    public void Dispose() => _lines.Clear();
}
