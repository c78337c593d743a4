using System.Collections.Concurrent;
using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Monitoring;

/// <summary>What a prompt grain is doing.</summary>
internal enum PromptPhase { Sampling, Judging, Delivered }

/// <summary>A prompt grain at work.</summary>
/// <param name="Job">The id of its run or batch.</param>
/// <param name="Text">The beginning of the prompt's last turn.</param>
/// <param name="Round">The round of its bracket that is being judged, from 1; 0 if none is.</param>
[GenerateSerializer, Immutable, Alias("sj.PromptCell")]
internal sealed record PromptCell(string Key, string Job, int Index, string Host, int Samples, PromptPhase Phase, string Text, int Round);

/// <summary>What a job's grains get done in a second, over the last minute.</summary>
[GenerateSerializer, Immutable, Alias("sj.JobRates")]
internal sealed record JobRates(string Job, double Prompts, double Samples, double Matches, double Triplets, double Steps);

/// <summary>Something that happened in the cluster.</summary>
/// <param name="Id">The same on all silos that saw it.</param>
[GenerateSerializer, Immutable, Alias("sj.ClusterEvent")]
internal sealed record ClusterEvent(string Id, DateTimeOffset At, EventLevel Level, string Title, string Detail);

internal enum EventLevel { Note, Good, Warning, Failure }

/// <summary>What the grains of one silo are doing and did in the last minute, for the cluster's pages.</summary>
internal sealed class GrainActivity(TimeProvider time)
{
    private const int TextShown = 80, EventsKept = 50;

    private readonly ConcurrentDictionary<string, PromptCell> _prompts = [];
    private readonly ConcurrentDictionary<string, int> _rounds = [];
    private readonly ConcurrentDictionary<string, LastMinute> _jobs = [];
    private readonly ConcurrentQueue<ClusterEvent> _events = [];

    /// <summary>Gets a line for each event that only this silo has seen.</summary>
    public event Action<string>? Happened;

    public enum Made { Prompts, Samples, Matches, Triplets, Steps }

    public PromptCell[] Prompts => [.. _prompts.Values];

    /// <summary>The round that each tournament of this silo plays, by its prompt's key.</summary>
    public Dictionary<string, int> Rounds => new(_rounds);

    public ClusterEvent[] Events => [.. _events];

    /// <summary>The key of a prompt grain begins with the id of its job.</summary>
    public static string JobOf(string key) => key.Split('/', 2)[0];

    public void Begin(string key, PromptRequest request)
    {
        var text = request.Turns.Count == 0 ? "" : request.Turns[^1].Content;
        if (text.Length > TextShown)
            text = text[..(char.IsLowSurrogate(text[TextShown]) ? TextShown - 1 : TextShown)] + "…";
        _prompts[key] = new PromptCell(key, JobOf(key), request.Index, request.PolicyHost, request.Samples, PromptPhase.Sampling, text, 0);
        Count(JobOf(key), Made.Prompts, 0); // rates count from a job's first prompt
    }

    public void Enter(string key, PromptPhase phase)
    {
        if (_prompts.TryGetValue(key, out var cell))
            _prompts[key] = cell with { Phase = phase };
    }

    public void End(string key) => _prompts.TryRemove(key, out _);

    public void Play(string key, int round) => _rounds[key] = round;

    public void EndTournament(string key) => _rounds.TryRemove(key, out _);

    public void Count(string job, Made what, int count = 1) =>
        _jobs.GetOrAdd(job, static (_, time) => new LastMinute(Enum.GetValues<Made>().Length, time), time).Add((int)what, count);

    /// <summary>The rates of the jobs that are at work. The others are forgotten.</summary>
    public JobRates[] Rates()
    {
        var working = _prompts.Values.Select(p => p.Job).ToHashSet();
        foreach (var (job, counts) in _jobs)
            if (!working.Contains(job) && Enum.GetValues<Made>().All(what => counts.Sum((int)what) == 0))
                _jobs.TryRemove(job, out _);
        return [.. _jobs.Select(job => new JobRates(job.Key, job.Value.Rate((int)Made.Prompts), job.Value.Rate((int)Made.Samples),
            job.Value.Rate((int)Made.Matches), job.Value.Rate((int)Made.Triplets), job.Value.Rate((int)Made.Steps)))];
    }

    /// <param name="id">Needed only for what several silos see.</param>
    public void Tell(EventLevel level, string title, string detail, string? id = null)
    {
        _events.Enqueue(new ClusterEvent(id ?? $"{Guid.NewGuid():N}", time.GetUtcNow(), level, title, detail));
        if (id is null)
            Happened?.Invoke($"{title}{(detail.Length > 0 ? ": " : "")}{detail}".ReplaceLineEndings(" "));
        while (_events.Count > EventsKept)
            _events.TryDequeue(out _);
    }
}
