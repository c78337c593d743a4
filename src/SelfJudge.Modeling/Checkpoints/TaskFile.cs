using System.Text.Json;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>The file <c>task.json</c> of a model or an adapter that was taught by examples.</summary>
internal static class TaskFile
{
    public const string Name = "task.json";

    public static void Write(string folder, TaskCard card) =>
        AtomicFolder.WriteFile(Path.Combine(folder, Name), card.ToJson());

    /// <summary>Null if the folder has none.</summary>
    /// <exception cref="CheckpointException">It is damaged.</exception>
    public static TaskCard? Find(string folder)
    {
        var file = Path.Combine(folder, Name);
        try
        {
            return File.Exists(file) ? TaskCard.FromJson(File.ReadAllText(file)) : null;
        }
        catch (JsonException e)
        {
            throw new CheckpointException($"{file} is damaged: {e.Message.TrimEnd('.')}. Put it back from a copy");
        }
    }
}
