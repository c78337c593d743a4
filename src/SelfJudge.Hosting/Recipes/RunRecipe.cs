using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Answering.Models;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.World;

namespace SelfJudge.Hosting.Recipes;

/// <summary>A recipe as it is to be run: settings applied, names resolved, and everything that it names looked at before there is a
/// run.</summary>
internal static class RunRecipe
{
    /// <summary>The recipe with its settings. Paths are absolute, since a run may be resumed from anywhere.</summary>
    /// <param name="model">In place of the recipe's model: a Hugging Face folder, or a run, whose result is meant.</param>
    /// <param name="data">In place of the recipe's data: files or folders of pairs.</param>
    /// <param name="judgeTemplates">In place of the recipe's.</param>
    /// <exception cref="UserError">A file or folder that it names is not there, or cannot be started from.</exception>
    /// <exception cref="DataException">A file of prompts or pairs has a row that cannot be read, or lacks what a stage learns
    /// from.</exception>
    /// <exception cref="InvalidDataException">The model folder is not one that can be used.</exception>
    public static (Recipe Recipe, FileTrainingData? Data) Load(string path, string? model, IReadOnlyList<string> data,
        IReadOnlyList<string> judgeTemplates, RecipeOverrides settings)
    {
        data = FindData(data);
        foreach (var template in judgeTemplates)
            _ = NamedTemplates.ParseJudgeTemplate(template, "--judge-template");
        var loaded = Checked(Read(path, model, data, judgeTemplates, settings));
        WorldRecipes.WarnOfOwnModel(path, loaded.Recipe);
        return loaded;
    }

    /// <summary>The same for a recipe that has been read.</summary>
    public static (Recipe Recipe, FileTrainingData? Data) Checked(Recipe recipe)
    {
        recipe = Resolve(recipe, isPlan: false);
        AdapterLayers.Check(recipe);
        var folder = recipe.Model.Path;
        if (recipe.Evaluation is { Judge: { } judge } evaluation && JudgeRef.Parse(judge, recipe) is JudgeRef.Folder elsewhere)
        {
            recipe = recipe with { Evaluation = evaluation with { Judge = Existing(elsewhere.Path, "evaluation.judge") } };
            CheckJudge("evaluation.judge", recipe.Evaluation.Judge!, recipe.Model.DialogueTemplate, recipe.Judge.Templates);
        }
        else if (recipe is { Evaluation: not null, Data.WorldPairs: 0, Model.Path: { } start } && recipe.EvaluationJudge().Kind is null)
            CheckJudge("model.path", start, recipe.Model.DialogueTemplate, recipe.Judge.Templates);
        if (recipe.Task is not null)
            return (EpochSteps.Resolve(recipe, TaskFit.Read(recipe)), null);
        var read = recipe.Data.WorldPairs > 0 ? null : new FileTrainingData(recipe.Data, recipe.Seed, recipe.Revision, recipe.HasGraders());
        if (read is not null)
        {
            Notes.Tell($"data: {read.Report.Read} rows read, {read.Report.Kept} kept");
            DataNotes.PrintSkipped(read.Report);
            GraderSet.CheckRows(recipe.Judge.Graders.IntersectBy(recipe.TrainingGraders(), grader => grader.Name),
                Enumerable.Range(0, read.PromptCount ?? 0).Select(n => read.Prompt(n)));
            GraderSet.CheckRows(recipe.Judge.Graders.Where(grader => recipe.Evaluation is not null
                && GraderSum.Parse(recipe.EvaluationJudge().Name)?.Terms.Any(t => t.Name == grader.Name) == true), read.HeldOutPrompts);
        }
        read?.Check(recipe);
        foreach (var used in JudgeFolders(recipe).Concat(folder is null ? [] : [folder]).Distinct())
        {
            ModelFolder.Check(used, recipe.Model.DialogueTemplate);
            CheckWorld(recipe.Data, used);
        }
        DataNotes.Print(recipe, read);
        TaughtJudge.NoteIfDropped(recipe);
        return (recipe.Stages.All(s => s.Epochs == 0) ? recipe
            : EpochSteps.Resolve(recipe, read ?? RecipeData.Load(recipe.Data, recipe.Seed)), read);
    }

    /// <summary>The recipe as <see cref="Load"/> has it, of which model and data may be at hand in part only: what is not is planned
    /// without. The data is null where it is not there.</summary>
    /// <exception cref="UserError">There is no model folder, or a name means nothing.</exception>
    /// <exception cref="DataException">A row cannot be read.</exception>
    public static (Recipe Recipe, TrainingData? Data) LoadForPlan(string path, string? model, IReadOnlyList<string> data,
        RecipeOverrides settings, IReadOnlyList<string>? judgeTemplates = null)
    {
        data = FindData(data);
        var recipe = Resolve(Read(path, model, data, judgeTemplates ?? [], settings), isPlan: true);
        AdapterLayers.Check(recipe);
        foreach (var used in JudgeFolders(recipe).Where(ModelFolder.HasTokenizer))
            _ = ModelFolder.ReadTokenizer(used, ModelFolder.ReadConfig(used));
        foreach (var used in JudgeFolders(recipe).Append(recipe.Model.Path).OfType<string>().Where(ModelFolder.HasTokenizer))
            CheckWorld(recipe.Data, used);
        WorldRecipes.WarnOfOwnModel(path, recipe);
        var named = new[] { recipe.Data.Pairs, recipe.Data.Prompts,
            recipe.Data.ExtraAnswers }.Concat(recipe.Data.Sources.Select(s => s.Path)).OfType<string>();
        if (named.Any(p => !Path.Exists(p)))
            return (recipe, null);
        var read = recipe.Task is not null ? new ExampleData(recipe, TaskLogs.Inherited(recipe))
            : RecipeData.Load(recipe.Data, recipe.Seed, revision: recipe.Revision);
        return (EpochSteps.Resolve(recipe, read), read);
    }

    /// <summary>The recipe with a model, data and judge templates in place of its own, and with its settings; nothing that it names is
    /// looked at.</summary>
    /// <exception cref="RecipeException">The file or a setting is wrong.</exception>
    public static Recipe Read(string path, string? model, IReadOnlyList<string> data, IReadOnlyList<string> judgeTemplates,
        RecipeOverrides settings)
    {
        var named = RecipeOverrides.IfGiven("model.path", model);
        var files = DataOf(data);
        if (data.Count > 0)
            named.AddRange([new("data.pairs", files.Pairs), new("data.sources", files.Sources),
                new("data.prompts", null), new("data.world_pairs", 0), new("data.world", files.World)]);
        if (judgeTemplates.Count > 0)
            named.Add(new("judge.templates", judgeTemplates));
        return ShippedRecipes.Read(path, [.. named, .. settings]);
    }

    public static DataRecipe DataOf(IReadOnlyList<string> files) => files is [var only] ? new() { Pairs = only }
        : new() { Sources = [.. files.Select(file => new DataSource { Path = file })] };

    /// <summary>Tells the user what is odd in a recipe.</summary>
    public static void Warn(string warning) => Notes.Say($"warning: {warning}");

    public static List<string> FindData(IReadOnlyList<string> data) => [.. data.Select(PairSources.PathOf)
        .Select(path => Path.Exists(path) ? path : throw new UserError($"--data: there is no {Path.GetFullPath(path)}"))];

    // A model of one built-in world has no word for most of another.
    private static void CheckWorld(DataRecipe data, string folder)
    {
        if (data.WorldPairs > 0 && WorldTokenizer.WorldOf(ModelFolder.ReadTokenizer(folder)) is { } known && known.Name != data.World)
            throw new UserError($"{folder} knows only the words of the built-in world {known}, but the recipe uses "
                + $"{BuiltInWorld.Of(data.World)}: name the world with --set data.world={known}, or another model");
    }

    private static void CheckAdapters(Recipe recipe, string folder)
    {
        if (recipe.Stages.FirstOrDefault(stage => recipe.AdapterOf(stage) is null) is { } whole
            && ModelFolder.FindQuantized(folder, ModelFolder.ReadConfig(folder)) is not null)
            throw new UserError($"stage {whole.Name} trains all weights, but the model is quantized: train an adapter, with --set "
                + $"'stages.{whole.Name}.adapter={{r: 16, alpha: 32, targets: all-linear}}'");
    }

    // The models of others by which stages judge and reward.
    private static IEnumerable<string> JudgeFolders(Recipe recipe) =>
        recipe.Stages.Select(recipe.JudgeOf).Append(recipe.ProbeReader).OfType<JudgeRef.Folder>().Select(f => f.Path).Distinct();

    /// <summary>Names become what they mean, and paths absolute.</summary>
    public static Recipe Resolve(Recipe recipe, bool isPlan)
    {
        if (recipe.Batch is not null)
            throw new UserError("batch: this recipe is that of a learning batch, which 'submit --learn' starts");
        var folder = recipe.Model.Path is { } named ? ModelFolderOf(LocalPaths.OfModel(named, withWeights: !isPlan)) : null;
        // What cannot be read is said here, before there is a run; a configuration is enough to plan one.
        if (folder is not null)
        {
            _ = ModelFolder.ReadConfig(folder);
            if (!isPlan)
                _ = ModelFolder.ReadTokenizer(folder);
            CheckAdapters(recipe, folder);
        }
        var template = recipe.Model.DialogueTemplate;
        if (template == DialogueTemplate.Auto)
            template = folder is null ? DialogueTemplate.World.Name
                : isPlan && !ModelFolder.HasTokenizer(folder) ? DialogueTemplate.Paper.Name
                : DialogueTemplates.Of(folder, "in a recipe: model.dialogue_template");
        string? There(string? path, string key) => path is null ? null
            : isPlan ? RecipePaths.Absolute(path) : Existing(LocalPaths.OfData(path), key);
        recipe = recipe with
        {
            Model = recipe.Model with { Path = folder, DialogueTemplate = DialogueTemplate.Absolute(template) },
            Continues = recipe.Continues is { } earlier ? earlier with { Run = RunNames.Find(earlier.Run).Path } : null,
            Data = recipe.Data with
            {
                Pairs = There(recipe.Data.Pairs, "data.pairs"),
                Prompts = There(recipe.Data.Prompts, "data.prompts"),
                ExtraAnswers = There(recipe.Data.ExtraAnswers, "data.extra_answers"),
                Sources = [.. recipe.Data.Sources.Select(s => s with { Path = There(s.Path, "data.sources")! })]
            },
            Stages = [.. recipe.Stages.Select(s =>
                s with { Judge = NamedModel(recipe, s.Judge, "judge"), Reward = NamedModel(recipe, s.Reward, "reward"),
                    JudgeTemplates = s.JudgeTemplates is { } own ? TemplatesOf(own) : null })],
            Judge = recipe.Judge with
            {
                Templates = TemplatesOf(recipe.Judge.Templates),
                Probe = recipe.Judge.Probe with
                {
                    From = Existing(recipe.Judge.Probe.From, "judge.probe.from"),
                    Reader = recipe.Judge.Probe.Reader is { } reader
                        ? ModelFolderOf(LocalPaths.OfModel(reader, withWeights: !isPlan), "judge.probe.reader") : null,
                },
                Endpoints = [.. recipe.Judge.Endpoints.Select(e => e with { Templates = TemplatesOf(e.Templates) })],
                Graders = [.. recipe.Judge.Graders.Select(GraderFactory.Rooted)],
            },
        };
        recipe = recipe.Task is null ? TaughtForms.Adopt(TaughtJudge.Adopt(recipe)) : recipe;
        // Figures go by the templates' names: two of one name would be one.
        var templates = recipe.Judge.Templates.Concat(recipe.Judge.Endpoints.SelectMany(e => e.Templates))
            .Concat(recipe.Stages.SelectMany(s => s.JudgeTemplates ?? [])).Distinct().ToList();
        if (templates.GroupBy(t => JudgeTemplate.ByName(NamedTemplates.ParseJudgeTemplate(t, null)).Name)
            .FirstOrDefault(g => g.Count() > 1) is { } same)
            throw new UserError($"judge.templates: {string.Join(" and ", same)} have the same name, '{same.Key}'; "
                + "give one of them another");
        TaughtForms.Check(recipe);
        return recipe;
    }

    // It is asked at the end of the run only: whether it can judge at all is found out before.
    private static void CheckJudge(string key, string folder, string dialogueTemplate, IReadOnlyList<string> templates)
    {
        if (AdapterFolder.IsAdapter(folder))
            folder = LocalPaths.OfBaseModel(folder) is { } named && Directory.Exists(named) ? named
                : throw new UserError(
                $"{key}: the adapter in {folder} names no base model that is here; correct base_model_name_or_path in its "
                + $"adapter_config.json");
        var encoder = ModelFolder.ReadEncoder(folder, dialogueTemplate);
        foreach (var template in templates.Select(t => JudgeTemplate.ByName(NamedTemplates.ParseJudgeTemplate(t, null))))
            try
            {
                _ = encoder.EncodeJudge(template, "x", "x", "y");
            }
            catch (ArgumentException e)
            {
                throw new UserError($"{key} {folder} cannot judge: {e.Message}");
            }
    }

    private static List<string> TemplatesOf(IReadOnlyList<string> named) =>
        [.. named.Select(t => JudgeTemplate.IsFile(t) ? Existing(t, "judge.templates")! : t)];

    private static string? Existing(string? named, string key) => named is null ? null
        : Path.Exists(named) ? RecipePaths.Absolute(named) : throw new UserError($"{key}: there is no {Path.GetFullPath(named)}");

    private static string? NamedModel(Recipe recipe, string? named, string key) =>
        named is not null && JudgeRef.Parse(named, recipe) is JudgeRef.Folder folder ? ModelFolderOf(LocalPaths.OfFile(folder.Path), key)
            : named;

    // Training starts from whole weights: an adapter on top of them has to be merged first.
    private static string ModelFolderOf(string named, string key = "model.path")
    {
        var folder = named;
        var canContinue = false;
        if (!File.Exists(Path.Combine(named, "config.json")) && RunNames.TryFind(named) is { } run)
        {
            var recipe = run.LoadRecipe();
            folder = HandedOverModel.FolderOf(run, recipe);
            canContinue = Continuation.CanFollow(recipe) || recipe.Task is not null;
            if (!Directory.Exists(folder))
                throw new UserError($"{key}: the run in {run.Path} has no model yet: {folder} is not there; "
                    + HandedOverModel.WayOn(run));
        }
        if (AdapterFolder.IsAdapter(folder))
            throw new UserError($"{key}: {folder} is an adapter, and a run starts from whole weights; merge it first: convert --model "
                + $"{named} --merge --out DIR" + (!canContinue ? "" : $"; or continue it: align --model {named}"));
        return Existing(folder, key)!;
    }
}
