using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>Finds the model that an option or an argument names.</summary>
internal static class NamedModel
{
    /// <summary>A run's result, or a model or adapter folder. Of a run, templates and sampling are its recipe's unless named
    /// here.</summary>
    /// <param name="named">A run or a folder; the newest completed run where null.</param>
    /// <param name="adapter">The folder of an adapter to put onto it.</param>
    /// <param name="option">Where it is named; null for an argument.</param>
    /// <exception cref="UserError">There is no such model or adapter, or a template has no such name.</exception>
    /// <exception cref="InvalidDataException">A model or adapter folder is damaged, is not supported, or the two do not fit each
    /// other.</exception>
    public static SubmittedModel Resolve(string? named, string? dialogueTemplate, string? judgeTemplate, string? adapter = null,
        string? option = "--model")
    {
        var model = ResolveModel(named, dialogueTemplate, judgeTemplate, option);
        if (adapter is not null)
        {
            if (model.Chain[^1].BaseId is not null)
                throw new UserError($"--model {named ?? model.Name} has an adapter already: "
                    + $"name its base model to use --adapter {adapter}");
            var folder = RecipePaths.Absolute(LocalPaths.OfAdapter(adapter, model.Chain[0].Folder));
            model = model with
            {
                Name = folder,
                JudgeTemplates = judgeTemplate is null && JudgeCard.Read(folder) is { } taught ? taught : model.JudgeTemplates,
                Chain =
                [.. model.Chain, new ModelReference($"submit/{folder}", folder, null, model.Id, model.Chain[^1].DialogueTemplate)]
            };
        }
        // What cannot be loaded is said here, before a silo is started.
        foreach (var part in model.Chain)
            if (part.Folder is { } folder)
                if (part.BaseId is null)
                    ModelFolder.Check(folder, part.DialogueTemplate);
                else if (model.Chain.FirstOrDefault(p => p.BaseId is null)?.Folder is { } baseFolder)
                    AdapterFolder.Check(folder, ModelFolder.ReadConfig(baseFolder));
        var card = TaskFile.Find(model.Name);
        return model with
        {
            Card = card,
            Sampling = card?.Sampling ?? model.Sampling,
            PrefersTemplates = judgeTemplate is not null,
            Chain = ModelIds.WithContent(model.Chain),
            Reference = ModelIds.WithContent(model.Reference),
            Probe = judgeTemplate is null ? ProbeFile.Find(model.Name) ?? model.Probe : null,
        };
    }

    /// <summary>Whether a model on this disk has learned a task from examples. This downloads nothing.</summary>
    public static bool HasTask(string? named) => (named ?? FindNewestRun()) is { } path
        && (File.Exists(Path.Combine(CheckpointExport.FolderOf(path) ?? LocalPaths.OfFile(path), TaskFile.Name))
            || File.Exists(RunNames.TryFind(path)?.Examples));

    /// <exception cref="UserError">There is no completed run.</exception>
    public static string NewestRun() => FindNewestRun()
        ?? throw new UserError("there is no completed run under runs/: name a model with --model RUN or --model DIR");

    /// <summary>The last part of a model's path or name.</summary>
    public static string ShortName(string named) => Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(named)));

    /// <summary>What is said of a name that is neither a run's nor a folder's of a model or an adapter.</summary>
    public static UserError Unknown(string named, string? option) =>
        new($"{(option is null ? "" : $"{option} ")}{named}: " + (Directory.Exists(named)
        ? "the folder holds no model (config.json), no adapter (adapter_config.json) and no run (recipe.yaml)"
        : $"{(File.Exists(named) ? "is a file" : "there is no such folder or run")}; name the folder of a model, of an adapter or of a "
            + $"run, or a run under {RunNames.Root}/, which 'runs' lists"));

    private static string? FindNewestRun() => RunNames.All().LastOrDefault(r => File.Exists(new RunFolder(r).Result));

    private static SubmittedModel ResolveModel(string? named, string? dialogueTemplate, string? judgeTemplate, string? option)
    {
        dialogueTemplate = dialogueTemplate == ModelFolder.IdsOnly ? dialogueTemplate : NamedTemplates.ParseTemplate(dialogueTemplate);
        judgeTemplate = judgeTemplate is null ? null : NamedTemplates.ParseJudgeTemplate(judgeTemplate, "--judge-template");
        var path = LocalPaths.OfModel(named ?? NewestRun(), needsTokenizer: dialogueTemplate != ModelFolder.IdsOnly);
        return File.Exists(Path.Combine(path, "config.json")) || AdapterFolder.IsAdapter(path)
            ? OfFolder(RecipePaths.Absolute(path), dialogueTemplate, judgeTemplate)
            : OfRun(RunNames.TryFind(path) ?? throw Unknown(path, option), dialogueTemplate, judgeTemplate);
    }

    private static SubmittedModel OfRun(RunFolder folder, string? dialogueTemplate, string? judgeTemplate)
    {
        var recipe = folder.LoadRecipe();
        if (dialogueTemplate is not null)
            recipe = recipe with { Model = recipe.Model with { DialogueTemplate = dialogueTemplate } };
        var result = HandedOverModel.StageOf(folder, recipe);
        var output = HandedOverModel.FolderOf(folder, recipe);
        if (!Directory.Exists(output))
            throw new UserError($"run {folder.Name} has no model yet: {output} is not there; "
                + HandedOverModel.WayOn(folder));
        // A template that asks for the date is told today's, and not the run's.
        IReadOnlyList<ModelReference> Chain(string? stage) =>
            [.. RunModels.Chain($"submit/{folder.Path}", recipe, folder, stage).Select(m => m with { Date = null })];
        if (Chain(result?.Name)[0].Folder is { } weights && !Directory.Exists(weights))
            throw new UserError($"run {folder.Name} needs the model {weights}, which is gone: put it back, or write "
                + $"its new place as model.path in {folder.Recipe}");
        return new SubmittedModel(output, Chain(result?.Name),
            judgeTemplate is null ? TaughtForms.OfResult(recipe, result, output) : [judgeTemplate], recipe.Answering)
        {
            Prior = recipe.Evaluation?.Prior ?? new(),
            Reference = Chain(recipe.Continues is null ? result?.From : recipe.Stages[^1].From),
            TaughtSystem = result is { Spec.OnlyImitates: true } && File.Exists(folder.Result)
                ? RunResult.Load(folder.Result).Supervised?.System : null,
            Probe = result is null ? ProbeFile.Find(folder.Path) : null,
        };
    }

    private static SubmittedModel OfFolder(string folder, string? dialogueTemplate, string? judgeTemplate)
    {
        var baseModel = AdapterFolder.IsAdapter(folder) ? LocalPaths.OfBaseModel(folder) : null;
        if (AdapterFolder.IsAdapter(folder) && (baseModel is null || !Directory.Exists(baseModel)))
            throw new UserError($"the adapter in {folder} is based on {baseModel ?? "a model that it does not name"}, which is not a "
                + $"folder here; correct base_model_name_or_path in its adapter_config.json");
        var template = dialogueTemplate ?? DialogueTemplates.Of(folder, "--template", baseModel);
        List<ModelReference> chain = [];
        if (baseModel is not null)
            chain.Add(new ModelReference($"submit/{RecipePaths.Absolute(baseModel)}", RecipePaths.Absolute(baseModel), null, null,
                template));
        chain.Add(new ModelReference($"submit/{folder}", folder, null, baseModel is null ? null : chain[0].Id, template));
        if (DialogueTemplates.OfRun(folder) is { } run)
            chain = chain.ConvertAll(part => part with { Thinking = run.Model.Thinking });
        if (judgeTemplate is null && JudgeCard.Read(folder) is { } taught)
            return new SubmittedModel(folder, chain, taught, new SamplingOptions());
        return new SubmittedModel(folder, chain,
            [judgeTemplate ?? (template != ModelFolder.IdsOnly && ModelFolder.ReadTokenizer(baseModel ?? folder) is WordLevelTokenizer
                ? JudgeTemplate.World : JudgeTemplate.HhHelpful).Name], new SamplingOptions());
    }
}
