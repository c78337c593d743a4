using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Drafts the recipe of a run that learns a task from examples, and tells the user what it will do.</summary>
internal sealed class TaskPlanner(AlignOptions options, RecipeOverrides settings, List<string> files,
    ClusterAddress? cluster)
{
    private const int EpochsOfTexts = 3, EpochsOfOthers = 10, EnoughSteps = 400;
    private const int MostUntimedSteps = 64, MostPasses = 3, ShownCharacters = 300;

    private RevisionRules Rules => settings.Rules ?? new(Revisions.Seventh);

    public PlanDraft Draft()
    {
        CheckOptions();
        var columns = new TaskColumns(options, files);
        var (task, leftOut) = columns.Choose(Rules);
        var draft = Outline(task);
        var rows = TaskRows.Read(draft.Task!.Under(Rules), draft.Data, columns.Sheets);
        // Until the answers are known to be texts, each of them counts.
        var data = new ExampleData(draft with { Task = draft.Task with { Answers = AnswerKind.Value } }, null, rows);
        if (Corrections.Describe(data.Rows) is { } found)
            Notes.Tell($"found: {found}");
        CheckCount(data);
        draft = ForExamples(RunRecipe.Resolve(draft, isPlan: false), data.Examples, columns.RepeatsTexts);
        data = new ExampleData(draft, null, rows);
        AnnounceData(draft.Task!, data, leftOut);
        CheckCount(data);
        var learned = ExampleSets.Distinct(data.Learned);
        var grounding = Rules.ReadsCells && draft.Task!.Answers == AnswerKind.Text
            ? new TaskGrounding(draft.Task, learned) : null;
        draft = WithJudge(draft, ExampleSets.Distinct(data.Examples), grounding);
        draft = WithStages(WithRewriting(draft, TaskJudge.Trimmed(draft.Task!, learned, learned)), data);
        var recipe = RunRecipe.Resolve(RecipeFile.With(draft, "align", settings), isPlan: false);
        AdapterLayers.Check(recipe);
        if (!recipe.Task!.From.SequenceEqual(task.From))
            rows = TaskRows.Read(recipe.Task.Under(Rules), recipe.Data, columns.Sheets);
        data = TaskFit.Read(recipe, rows);
        Announce(recipe, data);
        grounding?.Announce(recipe.Task!, learned, files[0]);
        return new(recipe, data);
    }

    /// <summary>The first given option that means nothing for a task; null if there is none.</summary>
    public static string? OptionOfPreferences(AlignOptions options) => options switch
    {
        { Teachers: [_, ..] } or { Labels: not null } => "--teacher with --labels",
        { Kl: not null } => "--kl",
        { Recipe: not null } => "--recipe",
        { JudgeForm: not (null or JudgeForm.Faithfulness) } => "--judge-form",
        _ => null,
    };

    private void CheckOptions()
    {
        var unused = options switch
        {
            { Data: [] } => throw new UserError("--fill needs a sheet: name it with --data"),
            { Fill: null, From: [_, ..] } => throw new UserError("--from goes with --fill COLUMN"),
            { Fill: not null, Columns: not null } => "--columns",
            _ => OptionOfPreferences(options),
        };
        if (unused is not null)
            throw new UserError($"{unused} is for preferences, and {files[0]} holds examples: leave it out");
    }

    private void CheckCount(ExampleData data) => TaskColumns.CheckCount(files[0],
        data.Examples.DistinctBy(example => example.Key).Take(TaskColumns.FewestExamples).Count());

    // Enough of the recipe to read its data and its model.
    private Recipe Outline(TaskRecipe task) => RecipeFile.With(new Recipe
    {
        Name = "examples",
        Revision = Revisions.Seventh,
        Task = task with { ExactRecords = Rules.ReadsCells && task.From.Count > 1 },
        Data = RunRecipe.DataOf(files),
        Model = new() { Path = options.Model, DialogueTemplate = DialogueTemplate.Auto, Thinking = false },
        Judge = new()
        {
            Templates = [JudgeTemplate.HhHelpful.Name],
            Graders = ClusterGraders.Resolve(options.Graders, "--grader", cluster),
        },
        Rollout = new() { Shards = 0 },
        Stages = [TaskStages.Sft with { Steps = 1 }],
    }, "align", [.. settings.Where(setting => setting.Keys[0] is not ("stages" or "control"))]);

    private Recipe ForExamples(Recipe recipe, List<TaskExample> examples, bool repeatsTexts)
    {
        // Copies of a row would make its answer look like a label, and like the answer to another row.
        var distinct = ExampleSets.Distinct(examples);
        var kind = settings.Has("task.answers") ? recipe.Task!.Answers
            : repeatsTexts ? AnswerKind.Text : AnswerShapes.KindOf(distinct.ConvertAll(example => example.Answer));
        var systems = examples.Select(e => e.Prompt[0] is { Role: Role.System } first ? first.Content : null);
        var common = systems.Distinct().ToList() is [var only] ? only : null;
        var longest = Rules.SurveysSheets && kind == AnswerKind.Text && !settings.Has("task.longest_answer")
            ? TaskFit.LongestAnswer(recipe, distinct) : recipe.Task!.LongestAnswer;
        var tokens = TaskFit.TokensFor(recipe, examples.FindAll(example => !(example.Answer.Length > longest)));
        return recipe with
        {
            Task = recipe.Task! with { Answers = kind, System = recipe.Task.System ?? common, LongestAnswer = longest },
            Sampling = new(Temperature: 0.7, TopP: 1, TopK: 40, MaxNewTokens: tokens) { GreedyFirst = true },
        };
    }

    private Recipe WithJudge(Recipe recipe, List<TaskExample> examples, TaskGrounding? grounding)
    {
        var task = recipe.Task!;
        if (grounding is not null && !options.WholeTexts && !settings.Has("task.unsupported"))
            task = task with { Unsupported = grounding.Choose(recipe) };
        var isGrounded = grounding?.IsMuchOutside != true || task.Unsupported == UnsupportedText.Drop;
        var isChecked = settings.Has("judge.form") ? recipe.ChecksFaithfulness
            : task.Answers == AnswerKind.Text && isGrounded
                && TaskJudge.Suits(recipe, TaskJudge.Trimmed(task, examples, examples));
        var judge = recipe.Judge with { Form = isChecked ? JudgeForm.Faithfulness : null };
        return recipe with { Task = task, Judge = judge };
    }

    private Recipe WithRewriting(Recipe recipe, List<TaskExample> learned)
    {
        if (!recipe.ChecksFaithfulness || !Rules.ReadsCells)
            return recipe;
        recipe = recipe with { Judge = recipe.Judge with { Faithfulness = FaithfulnessRecipe.Strict } };
        if (settings.Has("task.rewrite") || recipe.Judge.Graders.Count > 0)
            return recipe;
        var rewriting = recipe with { Task = recipe.Task! with { Rewrite = true } };
        if (TaskJudge.Fit(rewriting, learned).Cells!.Sentences is not { } patterns)
            return recipe;
        // The model learns to follow its record, so that gets the order of the texts.
        var ordered = rewriting.Task with { From = [.. recipe.Task.From.OrderBy(patterns.RankOf)] };
        return options.From.Count > 0 ? rewriting : rewriting with { Task = ordered };
    }

    private Recipe WithStages(Recipe recipe, ExampleData data)
    {
        var epoch = (data.Learned.Count + TaskStages.Sft.PolicyExamples - 1) / TaskStages.Sft.PolicyExamples;
        var epochs = recipe.Task!.Answers == AnswerKind.Text ? EpochsOfTexts : EpochsOfOthers;
        var steps = recipe.Task.Rewrite ? epoch + Curriculum.Size / TaskStages.Sft.PolicyExamples
            : Math.Clamp(EnoughSteps, epoch, epochs * epoch);
        List<StageRecipe> stages = [TaskStages.Sft with { Steps = steps }];
        var isGraded = recipe.Judge.Graders.Count > 0;
        if (isGraded && data.PromptCount == 0)
            throw new UserError("--grader judges the model's own answers: add rows without an answer, or --prompts");
        if (data.PromptCount is > 0 and var prompts && (isGraded || recipe.ChecksFaithfulness))
            stages.Add(isGraded ? Graded(SelfPlay(recipe.Task, prompts)) : SelfPlay(recipe.Task, prompts));
        recipe = recipe with { Stages = stages, Control = stages.Count > 1 ? stages[0].Name : null };
        return recipe.WithEach(s => settings.Touches(recipe, s.Name, "epochs") ? s with { Steps = 0 } : s);
    }

    // A grader's scores may be of any size, so likelihood could outweigh them.
    private static StageRecipe Graded(StageRecipe stage) => stage with { Judge = GraderRecipe.All, Prior = new() };

    private StageRecipe SelfPlay(TaskRecipe task, int prompts)
    {
        var stage = TaskStages.SelfJudge(TaskStages.Sft, task);
        var pass = (prompts + stage.Prompts - 1) / stage.Prompts;
        var steps = Math.Clamp(stage.Steps, pass, MostPasses * pass);
        return stage with { Steps = options.Time is null ? Math.Min(steps, MostUntimedSteps) : steps };
    }

    // This comes before the judge is fitted, which takes a while.
    private static void AnnounceData(TaskRecipe task, ExampleData data, Dictionary<string, string?> leftOut)
    {
        Notes.Tell($"data: {data.Examples.Count:N0} examples, {data.HeldOut.Count} of them held out for the check, and "
            + $"{Amounts.Count(data.PromptCount ?? 0, "other row")}");
        DataNotes.PrintSkipped(data.Report);
        if (task.VariantKey is not null)
            Notes.Tell("  note: to learn and fill variants too, add --set task.variant_key=null");
        if (task.Needs.Count > 0)
            Notes.Tell($"  note: to fill rows without {task.Needs[0]} too, add --set \"task.needs=[]\"");
        if (task.Placeholders.Count > 0)
            Notes.Tell("  note: if the placeholders are answers, add --set \"task.placeholders=[]\"");
        if (task.Fill is not null)
            Notes.Tell($"writes: {task.Fill}\nfrom: {string.Join(", ", task.From)}");
        TaskColumns.Announce(leftOut);
    }

    private void Announce(Recipe recipe, ExampleData data)
    {
        var task = recipe.Task!;
        if (task.System is { } system)
            Notes.Tell($"system message: {Shortened(system)}");
        Notes.Tell($"the model sees: {Shortened(data.Examples[0].Prompt[^1].Content)}");
        var answers = task.Answers switch
        {
            AnswerKind.Label => $"one of {data.Card.Labels!.Length} labels",
            AnswerKind.Json => "JSON",
            AnswerKind.Value => "short values",
            _ => "texts",
        };
        Notes.Tell(recipe.HasGraders() ? $"answers: {answers}, which your grader judges"
            : recipe.ChecksFaithfulness ? $"answers: {answers}, which are judged by their faithfulness to the row"
            : $"answers: {answers}. These cannot be checked against their rows, so only the examples are learned; "
                + "self-play needs a --grader");
        if (data.Card.Judge.Rewrites)
            Notes.Tell("a faulty answer is written again, sentence by sentence");
        else if (data.Card.Judge.Cells is not null && !recipe.HasGraders()
            && (task.Rewrite || !settings.Has("task.rewrite")))
            Notes.Tell("note: too few examples can be cut into sentences, so a faulty answer is not written again");
    }

    public static string Shortened(string text) =>
        text.Length > ShownCharacters ? $"{text[..ShownCharacters]}…" : text;
}
