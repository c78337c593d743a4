using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Continuing;
using SelfJudge.World;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Chooses the recipe that a user's options ask for, and has it fitted to the machine and the time.</summary>
internal sealed class Alignment(AlignOptions options, ClusterAddress? cluster, PlanMachine machine)
{
    // For answers of the finished model. Training samples are shorter, to save time.
    private const int WholeAnswer = 512;

    private readonly RecipeOverrides _settings = options.ToOverrides();
    private readonly FeedbackChoice _feedback = options.Feedback;

    private Continuation? Earlier =>
        !File.Exists(Path.Combine(options.Model, "config.json")) && RunNames.TryFind(options.Model) is { } run
            ? new(run) : null;

    private bool HasPairs => options.Data.Count > 0;

    // Prompts that stand in for the data have a tenth held out too.
    private List<string> Files =>
        field ??= RunRecipe.FindData(HasPairs || options.Prompts is null ? options.Data : [options.Prompts]);

    /// <exception cref="UserError">The options contradict each other, or the run does not fit.</exception>
    public async Task<Recipe> Plan(CancellationToken cancellation)
    {
        var planner = new AlignPlanner(Draft(), options, _settings, machine) { IsForCluster = cluster is not null };
        try
        {
            return await planner.Fit(cancellation);
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message); // a template that this tokenizer or length has no room for
        }
    }

    private PlanDraft Draft()
    {
        if (Earlier is { Earlier.Task: not null } taught)
            return new CorrectionPlanner(taught, options, _settings, Files).Draft();
        RecipeOverrides written = [.. _settings.TakeLast(options.Settings.Count)];
        var hasOwnLayout = options.Recipe is not null || written.Has("data.columns");
        if (options.Fill is not null
            || HasPairs && !hasOwnLayout && Files.TrueForAll(f => TaskRows.HoldsExamples(f, options.Columns)))
            return new TaskPlanner(options, _settings, Files, cluster).Draft();
        if (HasPairs && !hasOwnLayout && options.Columns is null
            && TaskRows.ColumnsOfUnknownTable(Files[0]) is [_, _, ..] columns)
            throw new UserError($"{Files[0]} has the columns {string.Join(", ", columns)}. For examples, name the "
                + "answers' column with --fill. For pairs, write --columns prompt=…,chosen=…,rejected=…");
        if (options.From.Count > 0 || options.System is not null)
            throw new UserError("--from and --system go with examples: name a sheet with --data and --fill COLUMN");
        var continued = FindContinued();
        if (continued is not null && options.TopLayers)
            throw new UserError("--top-layers: a continued run keeps its own layers, so leave this option out");
        var draft = continued is null ? New() : Continue(continued);
        return HasPairs && draft.Data.Pairs.Count == 0 ? throw NoPairs() : draft;
    }

    private ContinuedRecipe? FindContinued()
    {
        if (Earlier is not { HasJudge: true, Run: var run } earlier)
            return null;
        var continued = new ContinuedRecipe(earlier, HasPairs, _feedback.HasTeacher, _feedback.HasGraders);
        var obstacle = options.Recipe is null ? continued.FindObstacle(_settings) : "--recipe names another recipe";
        if (obstacle is null)
            return continued;
        if (earlier.Earlier.AdapterOf(earlier.Last) is not null)
            throw new UserError($"{run.Name} cannot be continued, because {obstacle}. For a new run with a new judge, "
                + $"merge it first: convert --model {options.Model} --merge --out DIR");
        RunRecipe.Warn($"{run.Name} is not continued, because {obstacle}. A new run with a new judge starts from its "
            + "weights");
        return null;
    }

    private PlanDraft Continue(ContinuedRecipe continued)
    {
        ContinuedRecipe.CheckCanWait(continued.Earlier.Run, cluster);
        var read = continued.Read(Files, _feedback.Before(_settings, cluster, some => continued.Read(Files, some)));
        continued.Announce(read);
        var (recipe, data) = RunRecipe.Checked(read);
        return new(recipe, data ?? RecipeData.Load(recipe.Data, recipe.Seed));
    }

    private PlanDraft New()
    {
        var isShipped = options.Recipe is null;
        var hasLabels = HasPairs || _feedback.HasGraders || _feedback.HasTeacher;
        var shipped = AlignRecipes.Choose(HasPairs, isGraded: _feedback.HasGraders && !_feedback.HasTeacher, _settings);
        RecipeOverrides given = isShipped ? [.. shipped.Settings, new("rollout.shards", 0), .. _settings] : _settings;
        var rules = isShipped ? given.Rules.GetValueOrDefault() : default;
        var keepsProbe = rules.ContinuesRuns && shipped.Name == "probe" && !hasLabels && !given.Has("judge.probe.from");
        var ofProbe = keepsProbe ? TaughtJudge.Settings(options.Model) : [];
        if (Files.Count == 0 || !hasLabels && ofProbe.Count == 0 && options.JudgeForm != JudgeForm.Probe)
            throw new UserError("Option '--data' is required, unless you give --prompts with --grader, --teacher or "
                + "--judge-form probe.");
        if (isShipped && shipped.DecidedBy is { } key)
            Notes.Say($"note: {key} chooses the recipe {shipped.Name}, which has no probe");
        if (rules.GivesWholeAnswers && !given.Has("sampling.max_new_tokens"))
            given = [new("answer_tokens", WholeAnswer), .. given];
        var path = options.Recipe ?? ShippedRecipes.PathOf(shipped.Name);
        var settings = _feedback.Before([.. ofProbe, .. given], cluster,
            some => RunRecipe.Read(path, options.Model, Files, [], some));
        var (recipe, data) = RunRecipe.Load(path, options.Model, Files, [], settings);
        return data is null || recipe.Model.Path is null ? throw NoPairs()
            : new(recipe, data, HasOptionalStages: isShipped && shipped.Name == "align-probe");
    }

    private static UserError NoPairs() =>
        new("align needs a model and pairs of a chosen and a rejected answer: 'data inspect' shows what --data holds. "
            + "For a sheet of examples, name the answers' column with --fill");
}
