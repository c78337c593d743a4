using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Models;

namespace SelfJudge.Client.Models;

/// <summary>A run's model, or any other, as a Hugging Face folder or a GGUF file.</summary>
internal static class ConvertCommand
{
    public static Command Create()
    {
        var model = new Option<string>("--model") { Description = "A run, or the folder of a model or an adapter.", Required = true };
        var adapter = new Option<string?>("--adapter") { Description = "A PEFT adapter folder to load on top of the model." };
        var merge = new Option<bool>("--merge")
        {
            Description = "Merge the adapter into the weights. Otherwise it is written to adapter/ beside them.",
        };
        var adapterOnly = new Option<bool>("--adapter-only") { Description = "Write the adapter without its base." };
        var withExamples = new Option<bool>("--with-examples")
        {
            Description = "Keep a task's examples, their rare words and local paths. Do not share such a copy.",
        };
        var format = Options.Choice("--format", "A Hugging Face folder, or one GGUF file for llama.cpp with the adapter merged.",
            ["safetensors", "gguf"], "safetensors");
        var dtype = Options.Choice("--dtype", "The type of the weights that are written; q8_0 is for GGUF.", ["f32", "bf16", "q8_0"],
            "f32");
        var maxShardSize = Options.Size("--max-shard-size", "Split the weights into files of at most this size. The default is one file.",
            takesBytes: true);
        var output = new Option<string>("--out") { Description = "The folder or GGUF file to write; it must not exist.", Required = true };
        var strength = StrengthOption.Create();
        var command = new Command("convert", "Write a model as a Hugging Face folder or a GGUF file.")
        {
            model, adapter, strength, merge, adapterOnly, withExamples, format, dtype, maxShardSize, output,
        };
        command.SetAction(parse =>
        {
            var isGguf = parse.GetValue(format) == "gguf";
            var type = parse.GetValue(dtype);
            var shard = parse.GetValue(maxShardSize);
            var isAlone = parse.GetValue(adapterOnly);
            if (isAlone && (isGguf || parse.GetValue(merge) || type != "f32" || shard is not null))
                throw new UserError("--adapter-only writes no base model: leave out --merge, --format, --dtype and "
                    + "--max-shard-size");
            if (type == "q8_0" && !isGguf)
                throw new UserError("--dtype q8_0 is a type of GGUF: add --format gguf");
            if (isGguf && shard is not null)
                throw new UserError("--format gguf writes one file: leave out --max-shard-size");
            var target = Path.GetFullPath(parse.GetValue(output)!.TrimEnd(Path.DirectorySeparatorChar));
            if (Path.Exists(target))
                throw new UserError($"--out {target} exists already: name another {(isGguf ? "file" : "folder")}");
            if (isGguf)
                OutputPlace.TryFile(target);
            else
                _ = OutputPlace.Folder(target);
            var (folder, onTop) = Resolve(LocalPaths.OfModel(parse.GetValue(model)!, needsTokenizer: isGguf));
            if (parse.GetValue(adapter) is { } given)
                onTop = onTop is null ? Path.GetFullPath(LocalPaths.OfAdapter(given, folder))
                    : throw new UserError(
                    $"--model {parse.GetValue(model)} has an adapter already: name its base model to use --adapter {given}");
            if (onTop is null && parse.GetValue(merge))
                throw new UserError("--merge: there is no adapter to merge; name one with --adapter DIR");
            if (onTop is null && isAlone)
                throw new UserError("--adapter-only: there is no adapter; name one with --adapter DIR");
            var task = TaskOf(onTop ?? folder, parse.GetValue(withExamples));
            var factor = parse.GetValue(strength) is { } asked ? AdapterStrength.Checked(asked, onTop is not null, folder) : 1;
            var ggufType = type switch { "q8_0" => GgufType.Q8, "bf16" => GgufType.Bf16, _ => GgufType.F32 };
            if (isGguf)
                GgufExport.Write(folder, onTop, ggufType, target, factor, task);
            else if (isAlone)
                ModelConversion.ConvertAdapter(folder, onTop!, target, factor, task);
            else
                ModelConversion.Convert(folder, onTop, parse.GetValue(merge), type == "bf16", target,
                    shard ?? long.MaxValue, factor, task);
            if (task is not null)
                TaskExportNotes.Say(task, TaskFile.Find(onTop ?? folder)!, target, isGguf);
            if (isAlone && AdapterFolder.BaseOf(target) is (var name, null))
                Notes.Say($"note: its base is the folder {name}. Where that lies elsewhere, correct "
                    + "base_model_name_or_path in adapter_config.json");
            foreach (var loss in isGguf ? GgufExport.Losses(folder) : [])
                Notes.Say($"note: {loss}");
            if (ProbeFile.Find(onTop ?? folder) is { } probe)
                Notes.Say($"note: its judge is a probe that reads {probe.ReaderPath}. For best of N, keep that model there or name a copy "
                    + $"with --reader{(isGguf ? $", and add --probe {Path.Combine(onTop ?? folder, ProbeFile.Name)}" : "")}");
            else if (factor != 1)
                Notes.Say("note: the copy also judges at this strength. For best of N, ask the original with --strength");
            var added = onTop is null ? "" : isGguf || parse.GetValue(merge) ? $" with {onTop} merged" : $" and, in adapter/, {onTop}";
            var written = isAlone ? onTop : folder + added;
            Console.WriteLine($"{written}{AdapterStrength.Suffix(factor)} in {target}, {type}");
        });
        return command;
    }

    private static TaskExport? TaskOf(string folder, bool withExamples)
    {
        if (TaskFile.Find(folder) is null || DialogueTemplates.RunOf(folder) is not { } run)
            return TaskExport.Of(folder, withExamples);
        var examples = TaskLogs.ReadExamples(run).ConvertAll(e => new DraftExample(e.Prompt[^1].Content, e.Answer));
        return TaskExport.Of(folder, withExamples, run.LoadRecipe(), examples);
    }

    private static (string Model, string? Adapter) Resolve(string named)
    {
        if (AdapterFolder.IsAdapter(named))
            return LocalPaths.OfBaseModel(named, needsTokenizer: false) is { } baseModel && Directory.Exists(baseModel)
                ? (Path.GetFullPath(baseModel), Path.GetFullPath(named))
                : throw new UserError($"the adapter in {named} is based on "
                    + $"{AdapterFolder.ReadConfig(named).BaseModel ?? "an unnamed model"}, which is not a folder here; write --model BASE "
                    + $"--adapter {named}");
        if (File.Exists(Path.Combine(named, "config.json")))
            return (Path.GetFullPath(named), null);
        var folder = RunNames.TryFind(named) ?? throw NamedModel.Unknown(named, "--model");
        var recipe = folder.LoadRecipe();
        if (HandedOverModel.FolderOf(folder, recipe) is var output && !Directory.Exists(output))
            throw new UserError($"run {folder.Name} has no model yet: {output} is not there; "
                + HandedOverModel.WayOn(folder));
        var chain = RunModels.Chain(folder.Id, recipe, folder, HandedOverModel.StageOf(folder, recipe)?.Name);
        var start = chain[0].Folder
            ?? throw new UserError($"the adapter of run {folder.Name} is based on random weights, which were not saved");
        return (start, chain[^1].BaseId is null ? null : chain[^1].Folder);
    }
}
