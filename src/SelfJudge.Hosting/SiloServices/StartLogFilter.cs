using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting;

/// <summary>Orleans' watchdog takes a silo's slow start for a possible deadlock. This drops that warning in the first minute.</summary>
internal sealed class StartLogFilter(ILoggerProvider log, TimeProvider time) : ILoggerProvider
{
    private readonly long _began = time.GetTimestamp();

    public ILogger CreateLogger(string categoryName) => categoryName != "Orleans.Runtime.Watchdog" ? log.CreateLogger(categoryName)
        : new Filtered(log.CreateLogger(categoryName), () => time.GetElapsedTime(_began).TotalMinutes < 1);

    public void Dispose() => log.Dispose();

    private sealed class Filtered(ILogger logger, Func<bool> isStarting) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (!isStarting() || !formatter(state, exception).StartsWith("Participant check thread", StringComparison.Ordinal))
                logger.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
