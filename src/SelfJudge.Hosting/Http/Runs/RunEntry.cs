using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Hosting;

/// <summary>A run as its grain and its folder tell it.</summary>
/// <param name="State">One of <see cref="RunState"/>, or by the folder alone: running, in a cluster, stopped, damaged.</param>
/// <param name="Recipe">Null where the folder cannot be read here.</param>
internal sealed record RunEntry(RunStatus Status, string State, Recipe? Recipe, RunResult? Result)
{
    /// <summary>Null unless it has taken over an earlier run.</summary>
    public Lineage? Line { get; init; }

    public RunFolder Folder => new(Status.Folder);

    public string Link => $"/runs/{Uri.EscapeDataString(Status.RunId)}";

    /// <summary>Whether grains that can be asked execute it.</summary>
    public bool IsLive => Status.State is RunState.Running or RunState.Cancelling;

    public StageRecipe? Stage => Recipe?.Stages.FirstOrDefault(s => s.Name == Status.Stage);

    public string Position => Status.Phase is { } phase ? $"{phase.Name} {phase.Done}/{phase.Count}"
        : Stage is null ? Status.Stage : $"{Status.Stage} {Status.Step}/{Status.StageSteps}";

    /// <summary>The place of the stage that it has reached; the number of stages once all are finished.</summary>
    public int StagePlace => Recipe is null || Result is null && Status.Stage.Length == 0 ? 0
        : Recipe.Stages.TakeWhile(stage => Result is not null || stage.Name != Status.Stage).Count();

    /// <summary>The figures of its last model that was compared with the baseline; null if none was.</summary>
    public PolicyResult? Final =>
        Result?.Policies.LastOrDefault(p => p.Name != Recipe?.Evaluation?.Baseline && Result.Stages.Any(stage => stage.Name == p.Name));

    public DateTime? Began => Recipe is null ? null : File.GetLastWriteTimeUtc(Folder.Recipe);

    /// <param name="known">By its grain; null where there is none.</param>
    public static RunEntry Read(RunFolder folder, RunStatus? known)
    {
        var status = known ?? new RunStatus { RunId = folder.Id, State = RunState.Created, Folder = folder.Path };
        var state = known?.State.ToString().ToLowerInvariant();
        try
        {
            var (recipe, last) = (folder.LoadRecipe(), known is null ? MetricsLog.ReadLast(folder.Metrics) : null);
            var result = File.Exists(folder.Result) ? RunResult.Load(folder.Result) : null;
            if (recipe.Stages.FirstOrDefault(s => s.Name == last?.Stage) is { } stage)
                status = status with { Stage = stage.Name, Step = last!.StageStep, StageSteps = stage.Steps, Metrics = last.Values };
            return new RunEntry(status, state ?? (result is not null ? "completed"
                : RunHolder.Of(folder) is not { } holder ? "stopped" : holder.IsCluster ? "in a cluster" : "running"),
                recipe, result)
            {
                Line = Lineage.Find(folder),
            };
        }
        catch (Exception e) when (e is RecipeException or InvalidDataException or IOException or UnauthorizedAccessException
            or JsonException)
        {
            return new RunEntry(known ?? status with { Message = e.Message }, state ?? "damaged", null, null);
        }
    }
}
