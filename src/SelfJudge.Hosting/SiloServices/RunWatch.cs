using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;

namespace SelfJudge.Hosting;

/// <summary>
/// Asks every run and batch that is under way how it is. One whose silo has died comes to life where it is asked, and goes on. Every silo
/// does so, and whichever is left finds it.
/// </summary>
internal sealed partial class RunWatch(IGrainFactory grains, RunGrainOptions options, TimeProvider time, ILogger<RunWatch> logger)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private RunStatus[] _heard = [];
    private Task _batches = Task.CompletedTask;

    /// <summary>What each run that waits is waiting for, by its id. Without the store, runs may not answer at all.</summary>
    public IReadOnlyDictionary<string, string> Waiting => _heard.Select(run => (run.RunId, For: options.WaitingForStore ?? run.Waiting))
        .Where(run => run.For is not null).ToDictionary(run => run.RunId, run => run.For!);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var ticks = new PeriodicTimer(Period, time);
        while (await ticks.WaitForNextTickAsync(stoppingToken))
            try
            {
                // Nobody waits for an answer when the silo is to end.
                if (_batches.IsCompleted)
                    (_batches = grains.RunningBatches()).Ignore();
                var runs = await grains.GetGrain<IRunningRunsGrain>(0).List().WaitAsync(stoppingToken);
                _heard = await Task.WhenAll(runs.Select(run => grains.GetGrain<IRunGrain>(run).GetStatus())).WaitAsync(stoppingToken);
            }
#pragma warning disable CA1031 // Whatever is wrong, a silo or the store that is away, is looked at again with the next tick.
            catch (Exception e)
#pragma warning restore CA1031
            {
                LogUnanswered(e);
            }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "not all runs that are under way answered")]
    private partial void LogUnanswered(Exception e);
}
