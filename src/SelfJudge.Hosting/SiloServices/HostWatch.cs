using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Hosting;

/// <summary>
/// Looks at this silo's model host every second, and has the cluster know how it is. A device that hangs does not keep its silo from
/// answering others.
/// </summary>
internal sealed partial class HostWatch(IModelHost host, IGrainFactory grains, ILocalSiloDetails silo, TimeProvider time,
    ILogger<HostWatch> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _hung = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DevicePulse _pulse = new();

    /// <summary>Whether the device hangs now.</summary>
    public bool Hangs => _pulse.Hangs;

    /// <summary>Whether the device has had work for some time without making progress.</summary>
    public bool IsInDoubt => _pulse.IsInDoubt;

    /// <summary>Ends when the device hangs for the first time.</summary>
    public Task Hung => _hung.Task;

    /// <summary>How the device has failed; null if it has not, and only makes no progress.</summary>
    public string? Failure => host.Status.Failure;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var looks = new PeriodicTimer(Period, time);
        var telling = Task.CompletedTask;
        while (await looks.WaitForNextTickAsync(stoppingToken))
        {
            var status = host.Status;
            _pulse.Look(status);
            if (_pulse.Hangs && _hung.TrySetResult())
                LogHung(status.Failure
                    ?? $"the device of model host {host.Name} hangs: it has work but has made no progress for {_pulse.Still} s");
            if (telling.IsCompleted)
                telling = Tell(status);
            if (_pulse.IsInDoubt)
                Compute();
        }
    }

    // More than a device does between two signs that it gets on. Where this process has next to no processor, or its machine next to no
    // memory, it takes long, so that looks are rarer: a device that cannot compute is not taken for one that hangs.
    private static void Compute()
    {
        var data = new byte[1 << 20];
        for (var i = 0; i < 200; i++)
            SHA256.HashData(data, data);
    }

    private async Task Tell(HostStatus status)
    {
        try
        {
            await grains.GetGrain<IHostBeatsGrain>(0).Hear(new HostBeat(host.Name, silo.SiloAddress, host.Device, status.QueueLength,
                _pulse.IsInDoubt, _pulse.Hangs, time.GetUtcNow() - status.LastBatchFinished, StageReplica.VersionsOn(host, status.Models)));
        }
#pragma warning disable CA1031 // Whoever should hear it is away; the next one comes in a second.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogUnheard(e, host.Name);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Reason}")]
    private partial void LogHung(string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "the state of model host {Host} could not be reported to the cluster")]
    private partial void LogUnheard(Exception e, string host);
}
