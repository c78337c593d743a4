using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using SelfJudge.Answering;

namespace SelfJudge.Hosting;

/// <summary>Logs the <see cref="Notes"/> of a silo, which has no console to print them.</summary>
internal sealed partial class NotesLog(ILogger<NotesLog> logger) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        Notes.Said += Say;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Notes.Said -= Say;
        return Task.CompletedTask;
    }

    private void Say(string note)
    {
        var level = note.StartsWith("warning", StringComparison.Ordinal) ? LogLevel.Warning : LogLevel.Information;
        Log(level, note);
    }

    [LoggerMessage(Message = "{Note}")]
    private partial void Log(LogLevel level, string note);
}
