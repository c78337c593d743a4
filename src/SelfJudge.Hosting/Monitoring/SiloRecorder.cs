using System.Collections.Immutable;
using Microsoft.Extensions.Hosting;
using SelfJudge.Grains.Monitoring;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Hosting;

/// <summary>Notes every second what this silo and its device did, and when silos come and go.</summary>
internal sealed class SiloRecorder(GrainActivity activity, GrainMeters meters, IClusterMembershipService membership, TimeProvider time,
    SiloLog log, IModelHost? host = null, HostWatch? watch = null, ServedModels? served = null) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly DateTimeOffset _started = time.GetUtcNow();
    private readonly Dictionary<SiloAddress, SiloStatus> _members = [];
    private ImmutableList<SiloSecond> _seconds = [];

    public ActivityReport Report()
    {
        var device = host?.Status is not { } status ? null : new DeviceReport(host.Device, status.QueueLength, watch?.IsInDoubt == true,
            status.Totals.SampledTokens, status.Totals.JudgedTokens, status.Totals.TrainedTokens,
            new(StageReplica.VersionsOn(host, status.Models)));
        var silo = new SiloReport(_started, Environment.ProcessorCount, Environment.WorkingSet, SystemMemory.Total, device, [.. _seconds],
            meters.Report(), served?.Report(time) ?? []);
        return new ActivityReport(silo, activity.Prompts, activity.Rounds, activity.Rates(), activity.Events);
    }

    public GrainList Find(GrainQuery query)
    {
        var found = meters.Find(query);
        var lines = query.Silo == "" ? [] : log.Lines.Concat(activity.Events.Select(e => (e.At, Text: $"{e.Title}. {e.Detail}")));
        return GrainList.Of(found, found.Count,
            [.. lines.OrderByDescending(line => line.At).Select(line => $"{line.At:HH:mm:ss} {line.Text}")]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var ticks = new PeriodicTimer(Period, time);
        var before = Totals();
        while (await ticks.WaitForNextTickAsync(stoppingToken))
        {
            var now = Totals();
            var second = new SiloSecond(now.Length - before.Length, Math.Max(0, now.Sampling - before.Sampling),
                Math.Max(0, now.Judging - before.Judging), Math.Max(0, now.Training - before.Training), now.Processor - before.Processor,
                now.Tokens - before.Tokens);
            _seconds = (_seconds.Count < LastMinute.Seconds ? _seconds : _seconds.RemoveAt(0)).Add(second);
            before = now;
            NoteMembers();
        }
    }

    // Since the silo started. A host counts a batch when it ends, so the one under way is added here.
    private SiloSecond Totals()
    {
        var status = host?.Status;
        var now = time.GetUtcNow();
        var tokens = status is { Totals: var totals } ? totals.SampledTokens + totals.JudgedTokens + totals.TrainedTokens : 0;
        return new SiloSecond((now - _started).TotalSeconds, Spent(WorkKind.Sampling), Spent(WorkKind.Judging), Spent(WorkKind.Training),
            Environment.CpuUsage.TotalTime.TotalSeconds, tokens);

        double Spent(WorkKind kind) => status is null ? 0
            : status.Totals.SecondsOf(kind) + (status.Work == kind && status.BusySince is { } since ? (now - since).TotalSeconds : 0);
    }

    private static string HowItEnded(SiloAddress silo) =>
        LocalCluster.State?.Silos.FirstOrDefault(own => own.Address == $"{silo.Endpoint}")?.LastEnd is { } end ? $" ({end})" : "";

    private void NoteMembers()
    {
        foreach (var (address, member) in membership.CurrentSnapshot.Members)
        {
            var before = _members.GetValueOrDefault(address);
            _members[address] = member.Status;
            var name = SiloView.NameOf(member);
            if (member.Status == SiloStatus.Active && before != SiloStatus.Active)
                activity.Tell(EventLevel.Good, $"{name} joined", $"Its silo is at {address.Endpoint}.", $"{address} joined");
            else if (member.Status == SiloStatus.Dead && before == SiloStatus.Active)
                activity.Tell(EventLevel.Failure, $"{name} ended", $"Other silos take over its work{HowItEnded(address)}.",
                    $"{address} ended");
            else if (member.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping && before == SiloStatus.Active)
                activity.Tell(EventLevel.Note, $"{name} left", "It was told to stop.", $"{address} ended");
        }
    }
}
