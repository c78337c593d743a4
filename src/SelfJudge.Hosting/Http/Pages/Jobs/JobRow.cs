using SelfJudge.Abstractions;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>A run, a batch or a served model as the list of jobs shows it.</summary>
/// <param name="Bars">How far each stage is, with its colour.</param>
internal sealed record JobRow(JobKind Kind, string Id, string Name, string Link, string About, string State, DateTimeOffset? Began,
    IReadOnlyList<(double Share, string Tone)> Bars, string Progress)
{
    public const string Active = "Active", NeedsYou = "Needs you", Finished = "Finished";

    public string Result { get; init; } = "";
    public string? Remark { get; init; }
    public Bar? WinRate { get; init; }
    public RunEntry? Run { get; init; }

    /// <summary>The folder of the first run of its line; null if it is no run.</summary>
    public string? Line { get; init; }

    /// <summary>The names under which its model answers.</summary>
    public IReadOnlyList<string> ServedAs { get; init; } = [];

    /// <summary>The route and the name of the one thing that is most likely to be done with it; null if there is none.</summary>
    public (string Post, string Name)? Action { get; init; }

    public string Group => State switch
    {
        "running" or "cancelling" or "waiting" or "serving" or "in a cluster" => Active,
        "failed" or "damaged" or "doubtful" or "rejected" => NeedsYou,
        _ => Finished,
    };

    public static JobRow Of(RunEntry run, bool canResume)
    {
        var headline = run.Result is null ? null : Headline.Of(run.Result);
        var stages = run.Recipe?.Stages ?? [];
        var model = run.Recipe?.Model.Path is { } path ? ModelName(path) : "built-in";
        var left = run is { IsLive: true, Status.SecondsLeft: { } seconds } ? $" · {Amounts.Time(Math.Round(seconds))} left" : "";
        var batch = run.Recipe?.Batch;
        var about = batch is not null ? $"Learning batch · {batch.Name}"
            : stages.Count == 0 ? "Run" : $"Run · {stages[^1].Spec.Name} · {model}";
        var row = new JobRow(batch is null ? JobKind.Run : JobKind.Batch, run.Status.RunId, run.Folder.Name, run.Link,
            about, StateOf(run, headline), run.Began,
            [.. stages.Select((stage, place) => (ShareOf(run, place), Tones.Of(run.Recipe!, stage.Name)))],
            run.Result is { } result
                ? (batch is null ? Amounts.Count(stages.Count, "stage") : Amounts.Count(batch.Prompts, "prompt"))
                    + $" in {Amounts.Time(result.TotalSeconds)}"
                : run.Position + left)
        {
            Run = run,
            Line = run.Line?.Earlier[0].Folder ?? run.Folder.Path,
            Result = run.Result is null ? $"No result{(run.IsLive ? " yet" : "")}"
                : run.Result.Task is { Models: [var before, _] } ? $"Compared with {before.Model}" : "Not compared",
            Remark = run.Result is null ? run.Status.Message?.Split('\n')[0] : headline!.Outcome?.Split(": ")[0],
            WinRate = run.Final is { } policy ? new Bar(policy.Name, policy.WinRate, policy.WinRateCi95[0], policy.WinRateCi95[1],
                Tones.Of(run.Recipe!, policy.Name)) : null,
            Action = ActionOf(run.Link, run.IsLive, canResume && run is { Result: null, Recipe: not null, Status.CanResume: true }
                && run.State is not ("running" or "in a cluster")),
        };
        if (run.Result?.Yardstick is not { } measured)
            return row;
        var drifted = run.Result.Drift is null ? null : "drifted";
        return row with
        {
            WinRate = null,
            Result = $"Against {measured.Earlier}: {drifted ?? measured.Word}",
            Remark = run.Result.Drift ?? $"{measured.Measure} {measured.ChangeText}",
        };
    }

    public static JobRow Of(BatchStatus batch) => new(JobKind.Batch, batch.Id, batch.Name, LinkOf(batch), $"Batch · {batch.Description}",
        StateOf(batch), batch.Created, [((double)batch.Done / batch.Total, batch.IsActive ? "busy" : Tones.Neutral)],
        $"{batch.Done:N0} of {batch.Total:N0} prompts" + (batch.SecondsLeft is { } left ? $" · {Amounts.Time(Math.Round(left))} left" : ""))
    {
        Result = Amounts.Count(batch.Done - batch.Failed, "answer"),
        Remark = batch.Message ?? batch.Warning ?? (batch.Failed == 0 ? "None failed" : $"{batch.Failed:N0} refused"),
        Action = ActionOf(LinkOf(batch), batch.IsActive, batch.State != RunState.Completed),
    };

    public static JobRow Of(CallReport model) => new(JobKind.Served, model.Name, model.Name, "/play", "Served model", "serving", null, [],
        $"{Amounts.Count(model.Calls.Sum(), "request")} in the last minute")
    {
        Result = model.P95Seconds is null ? "No requests" : $"{Amounts.Time(model.P95Seconds)} p95 latency",
        Remark = Amounts.Count(model.Failures, "error"),
    };

    public static string StateOf(BatchStatus batch) =>
        batch is { State: RunState.Running, Message: not null } ? "waiting" : $"{batch.State}".ToLowerInvariant();

    // The hub's cache keeps a model in models--OWNER--NAME/snapshots/COMMIT.
    public static string ModelName(string path)
    {
        var folders = path.TrimEnd('/', '\\').Split('/', '\\');
        return folders is [.., var cached, "snapshots", _] && cached.Split("--") is ["models", .., var name]
            ? name
            : folders[^1];
    }

    private static string LinkOf(BatchStatus batch) => $"/batches/{batch.Id}";

    private static string StateOf(RunEntry run, Headline? headline)
    {
        if (run.Status.Waiting is not null)
            return "waiting";
        if (run.Result is { IsRejected: true })
            return "rejected";
        return headline is { IsJudgeDoubtful: true } ? "doubtful" : run.State;
    }

    private static double ShareOf(RunEntry run, int stage) => (stage - run.StagePlace) switch
    {
        < 0 => 1,
        0 => (double)run.Status.Step / Math.Max(1, run.Status.StageSteps),
        _ => 0,
    };

    private static (string, string)? ActionOf(string link, bool isLive, bool canResume)
    {
        if (isLive)
            return ($"{link}/cancel", "Cancel");
        return canResume ? ($"{link}/resume", "Resume") : null;
    }
}
