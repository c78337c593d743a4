using Microsoft.Extensions.Logging;

namespace SelfJudge.Hosting.Clustering;

/// <summary>
/// Keeps out of a log what Orleans says because the store is away. A message is held back until that is known, but the thread that
/// logs it never waits: a flood of warnings would use up the thread pool.
/// </summary>
/// <param name="watch">Gives null until the silo is built, and where it has no store.</param>
internal sealed class OutageLogFilter(ILoggerProvider log, Func<StoreWatch?> watch) : ILoggerProvider
{
    // Orleans logs the failures of a storage under that storage's name.
    private static readonly string[] Categories =
        ["Orleans", "Polly", $"{typeof(RedisStates)}", $"{typeof(PostgresTables)}"];

    public ILogger CreateLogger(string categoryName) =>
        Categories.Any(start => categoryName.StartsWith(start, StringComparison.Ordinal))
            ? new Filtered(log.CreateLogger(categoryName), watch) : log.CreateLogger(categoryName);

    public void Dispose() => log.Dispose();

    private sealed class Filtered(ILogger logger, Func<StoreWatch?> watch) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => _ = Pass(logLevel, eventId, formatter(state, exception), exception);

        private async Task Pass(LogLevel level, EventId id, string message, Exception? exception)
        {
            if (watch() is not { } store || !await store.Explains().ConfigureAwait(false))
                logger.Log(level, id, message, exception, (text, _) => text);
        }
    }
}
