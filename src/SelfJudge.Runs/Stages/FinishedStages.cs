using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Stages;

/// <summary>A run's <c>stages.json</c>: the stages that are finished, and what each came to.</summary>
internal static class FinishedStages
{
    private static readonly JsonSerializerOptions Json = new(JsonStyle.Strict) { WriteIndented = true };

    public static void Write(RunFolder folder, List<StageSummary> finished) =>
        AtomicFolder.WriteFile(folder.StageResults, JsonSerializer.Serialize(finished, Json));

    /// <summary>Stages finish in order. The model of each finished stage must still exist and be unchanged.</summary>
    public static List<StageSummary> Read(RunFolder folder, Recipe recipe)
    {
        if (!File.Exists(folder.StageResults))
            return [];
        List<StageSummary?>? finished;
        try
        {
            var text = BusyFiles.ReadAllText(folder.StageResults);
            finished = JsonSerializer.Deserialize<List<StageSummary?>>(text, Json);
        }
        catch (JsonException e)
        {
            throw Damaged(e.Message);
        }
        if (finished is null || finished.Contains(null))
            throw Damaged("it is no list of stages");
        var kept = finished.OfType<StageSummary>().Zip(recipe.Stages)
            .TakeWhile(p => p.First.Name == p.Second.Name && Directory.Exists(folder.OutputOf(recipe, p.Second))).ToList();
        foreach (var (summary, stage) in kept)
            if (summary.Seal is not null && FolderSeal.HashOf(folder.OutputOf(recipe, stage)) != summary.Seal)
                throw new CheckpointException(
                    $"{folder.OutputOf(recipe, stage)} is not what stage {stage.Name} left, by its {FolderSeal.FileName} and "
                    + $"{folder.StageResults}: put it back, or delete it and {folder.Checkpoints}, and the run goes on from that stage");
        return [.. kept.Select(p => p.First)];

        CheckpointException Damaged(string how) =>
            new($"{folder.StageResults}, which says which stages are finished, is damaged: {how}; put it back from a copy, or delete it "
                + $"and {folder.Checkpoints}, and the run begins anew");
    }
}
