using System.Text.RegularExpressions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Models;

/// <summary>Lets <c>RUN/checkpoints/step-N</c> be named as an adapter or a model, by writing it to <c>RUN/exported/step-N</c>.</summary>
public static partial class CheckpointExport
{
    public const string Folder = "exported";

    /// <summary>Null where a path names no checkpoint file of a run.</summary>
    /// <exception cref="CheckpointException">The checkpoint is damaged, or its model cannot be determined.</exception>
    public static string? FolderOf(string path)
    {
        if (Directory.Exists(path) || Checkpoint().Match(path) is not { Success: true, Groups: var parts })
            return null;
        var (run, step) = (new RunFolder(Path.GetFullPath(parts["run"].Value + ".")), long.Parse(parts["step"].Value));
        var (file, target) = (Path.Combine(run.Checkpoints, $"step-{step}.safetensors"), Path.Combine(run.Path, Folder, $"step-{step}"));
        if (Directory.Exists(target) && Directory.GetLastWriteTimeUtc(target) > File.GetLastWriteTimeUtc(file))
            return target;
        if (!File.Exists(file))
            return null;
        var recipe = run.LoadRecipe();
        var stage = recipe.Stages.Where((_, i) => recipe.Stages.Take(i).Sum(s => (long)s.Steps) < step).LastOrDefault(recipe.Stages[0]);
        var first = recipe.Stages[0];
        var task = recipe.Task is null ? null : TaskFile.Find(run.OutputOf(recipe, first))
            ?? throw new CheckpointException($"{file} has no task until stage {first.Name} has ended: name it then");
        var snapshot = new CheckpointStore(run.Checkpoints, 0).Read(step);
        var start = RunModels.Chain(run.Id, recipe, run, stage.From)[0].Folder;
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        if (snapshot.Lora is { } adapter)
        {
            AdapterFolder.Write(target, adapter, start ?? run.Path, snapshot.Weights);
            WriteJudge();
            return target;
        }
        var like = Array.Find([run.OutputOf(recipe, stage), start], Directory.Exists)
            ?? throw new CheckpointException($"{file} has no configuration until stage {stage.Name} has ended: name it then");
        ModelFolder.Write(target, ModelFolder.ReadConfig(like), snapshot.Weights, ModelFolder.ReadTokenizer(like),
            chatTemplate: ModelFolder.FindChatTemplate(like)?.Source);
        WriteJudge();
        return target;

        void WriteJudge()
        {
            if (task is not null)
                TaskFile.Write(target, task);
            else if (!stage.Spec.TeachesJudging && ProbeFile.Find(run.Path) is { } probe)
                ProbeFile.Write(target, probe);
            else
                JudgeCard.Write(target, recipe.TemplatesOf(stage));
        }
    }

    [GeneratedRegex(@"^(?<run>(.*[/\\])?)checkpoints[/\\]step-(?<step>[0-9]{1,15})(\.safetensors|/)?$")]
    private static partial Regex Checkpoint();
}
