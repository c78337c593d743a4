using SelfJudge.Abstractions;
using SelfJudge.Grains.Monitoring;

namespace SelfJudge.Hosting;

/// <summary>The shares of all devices' last minute.</summary>
[GenerateSerializer, Immutable, Alias("sj.DeviceTime")]
internal sealed record DeviceTime(double Sampling, double Judging, double Training)
{
    public double Idle => Math.Max(0, 1 - Sampling - Judging - Training);

    public static DeviceTime Of(IReadOnlyList<SiloView> hosts, int seconds = int.MaxValue) => hosts.Count == 0 ? new(0, 0, 0) : new(
        hosts.Average(h => h.Mean(s => s.Sampling, seconds)), hosts.Average(h => h.Mean(s => s.Judging, seconds)),
        hosts.Average(h => h.Mean(s => s.Training, seconds)));
}

/// <summary>What takes most of the devices' time.</summary>
internal enum Bottleneck { None, Sampling, Judging, Training }

/// <summary>The cluster at one moment: what its page, <c>/api/cluster</c> and <c>cluster top</c> show.</summary>
/// <param name="Events">Newest first.</param>
[GenerateSerializer, Immutable, Alias("sj.ClusterView")]
internal sealed record ClusterView(DateTimeOffset At, string Version, DeviceTime DeviceTime, Bottleneck Bottleneck, SiloView[] Silos,
    JobSummary[] Jobs, JobRates[] Rates, PromptCell[] Prompts, CallReport[] Grains, CallReport[] Served, ClusterEvent[] Events)
{
    private const int EventsShown = 50, RecentSeconds = 5;
    private const double LeastBusy = 0.005, MostlyIdle = 0.5;

    /// <summary>What is wrong with the store; null if it takes writes.</summary>
    [Id(0)]
    public string? StoreProblem { get; init; }

    /// <summary>A sentence for each name that several answering model hosts have.</summary>
    public string[] NameClashes => [.. Silos.Where(silo => silo is { HasModelHost: true, Report: not null })
        .GroupBy(silo => silo.Name, silo => silo.Address).Where(named => named.Count() > 1)
        .Select(named => $"the silos at {string.Join(" and ", named)} share the name {named.Key}, so only the newest "
            + "gets work: give each its own --model-host")];

    /// <summary>The state of the cluster in one sentence.</summary>
    public string Conclusion => Bottleneck switch
    {
        _ when StoreProblem is not null => $"The store needs attention: {StoreProblem}.",
        _ when NameClashes is [var clash, ..] => $"A device is unused: {clash}.",
        _ when !Silos.Any(s => s is { HasModelHost: true, Report: not null }) => "No model host answers: nothing can be sampled or judged.",
        Bottleneck.None when Prompts.Length > 0 || Jobs.Any(job => job.IsActive) => "The devices are mostly idle: jobs load or wait.",
        Bottleneck.None => "The cluster is idle: no device has work.",
        Bottleneck.Sampling => $"Sampling is the bottleneck: {Waiting(PromptPhase.Sampling, "samples", DeviceTime.Sampling)}.",
        Bottleneck.Judging => $"Judging is the bottleneck: {Waiting(PromptPhase.Judging, "a verdict", DeviceTime.Judging)}.",
        _ => $"Training is the bottleneck: it takes {100 * DeviceTime.Training:0} % of the devices' time.",
    };

    public static ClusterView Of(DateTimeOffset at, SiloView[] silos, IReadOnlyList<ActivityReport> reports, JobSummary[] jobs)
    {
        var hosts = silos.Where(s => s.Report?.Host is not null).ToList();
        var spent = DeviceTime.Of(hosts);
        // What the devices have stopped doing holds nothing up, however much of the minute it took.
        var recent = DeviceTime.Of(hosts, RecentSeconds);
        (double Share, double Lately, Bottleneck Work)[] works =
        [
            (0, 1, Bottleneck.None), (spent.Sampling, recent.Sampling, Bottleneck.Sampling),
            (spent.Judging, recent.Judging, Bottleneck.Judging), (spent.Training, recent.Training, Bottleneck.Training),
        ];
        var isIdle = hosts.TrueForAll(host => DeviceTime.Of([host], RecentSeconds).Idle > MostlyIdle);
        // But in a run's steps the kinds of work take turns, and a turn can last longer than those seconds.
        var takeTurns = reports.SelectMany(report => report.Rates).Any(rate => rate.Steps > 0
            && jobs.Any(job => job.Id == rate.Job && job is { IsActive: true, Waiting: null }));
        var current = works.Where(work => takeTurns || work.Lately >= LeastBusy);
        var bottleneck = isIdle ? Bottleneck.None : current.MaxBy(work => work.Share).Work;
        // A prompt's tournament may be on another silo.
        var rounds = reports.SelectMany(r => r.Rounds).DistinctBy(round => round.Key).ToDictionary();
        PromptCell[] prompts = [.. reports.SelectMany(r => r.Prompts).DistinctBy(p => p.Key)
            .Select(p => p with { Round = p.Phase == PromptPhase.Judging ? rounds.GetValueOrDefault(p.Key) : 0 })
            .OrderBy(p => p.Job, StringComparer.Ordinal).ThenBy(p => p.Index)];
        JobRates[] rates = [.. reports.SelectMany(r => r.Rates).GroupBy(r => r.Job, (job, all) => new JobRates(job, all.Sum(r => r.Prompts),
            all.Sum(r => r.Samples), all.Sum(r => r.Matches), all.Sum(r => r.Triplets), all.Sum(r => r.Steps)))];
        return new ClusterView(at, SelfJudgeCluster.Version, spent, bottleneck, silos, jobs, rates, prompts,
            [.. CallReport.Merge(reports.SelectMany(r => r.Silo.Grains)).OrderByDescending(k => k.CallsPerSecond).ThenBy(k => k.Name)],
            CallReport.Merge(reports.SelectMany(r => r.Silo.Served)),
            [.. reports.SelectMany(r => r.Events).OrderBy(e => e.At).DistinctBy(e => e.Id).Reverse().Take(EventsShown)]);
    }

    /// <summary>Whether the devices also work for other jobs. Their time is not recorded by job.</summary>
    public bool IsShared(string? job) =>
        Prompts.Any(p => p.Job != job) || Jobs.Any(j => j.Id != job && j is { IsActive: true, Waiting: null });

    /// <summary>What holds up one job, and the sentence that says so.</summary>
    public (Bottleneck Work, string Sentence) About(string? job)
    {
        if (StoreProblem is not null)
            return (Bottleneck.None, Conclusion);
        if (Array.Find(Jobs, known => known.Id == job)?.Waiting is { } waiting)
            return (Bottleneck.None, $"This job stands still: it is {waiting.Split(" at the page ")[0]}.");
        if (!IsShared(job) || Bottleneck == Bottleneck.None)
            return (Bottleneck, Conclusion);
        var own = Array.FindAll(Prompts, prompt => prompt.Job == job);
        if (own.Where(prompt => prompt.Phase != PromptPhase.Delivered).GroupBy(p => p.Phase).MaxBy(phase => phase.Count()) is not { } most)
            return (Bottleneck.None, "This job shares the devices: none of its prompts waits for samples or verdicts.");
        var work = most.Key == PromptPhase.Sampling ? Bottleneck.Sampling : Bottleneck.Judging;
        return (work, (this with { Prompts = own, Bottleneck = work }).Conclusion);
    }

    private string Waiting(PromptPhase phase, string awaited, double share) => Prompts.Count(p => p.Phase == phase) is > 0 and var count
        ? $"{count:N0} of {Prompts.Length:N0} prompts {(count == 1 ? "waits" : "wait")} for {awaited}"
        : $"it takes {100 * share:0} % of the devices' time";
}
