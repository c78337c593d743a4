using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>Reads the last logged step of a run that is not advancing. 'show' reads the same log, which outlives the run's silo.</summary>
internal sealed class LoggedStep
{
    private (long Length, Recipe? Recipe, MetricsRow? Row) _read;

    /// <summary>Adds that step to the status. The status stays unchanged if this silo cannot read the log.</summary>
    public RunStatus Complete(RunStatus status)
    {
        var folder = new RunFolder(status.Folder);
        try
        {
            if (new FileInfo(folder.Metrics).Length is var length && length != _read.Length)
                _read = (length, folder.LoadRecipe(), MetricsLog.Read(folder.Metrics).LastOrDefault());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or RecipeException)
        {
            return status;
        }
        if (_read is not (_, { } recipe, { } row) || recipe.Stages.ToList().FindIndex(s => s.Name == row.Stage) is not (>= 0 and var index))
            return status;
        return status with
        {
            Name = recipe.Name,
            Stages = [.. recipe.Stages.Select(s => s.Name)],
            Stage = row.Stage,
            StageIndex = index,
            Step = row.StageStep,
            StageSteps = recipe.Stages[index].Steps,
            Metrics = new Dictionary<string, double>(row.Values),
            SecondsLeft = null,
        };
    }
}
