using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>The recipe of some kind of run, before it is fitted.</summary>
/// <param name="HasOptionalStages">Whether its control may be left out, and JSFT added.</param>
internal sealed record PlanDraft(Recipe Recipe, TrainingData Data, bool HasOptionalStages = false);

/// <summary>Fits a draft to the model, the machine and the time. What the user has set stays.</summary>
internal sealed class AlignPlanner(PlanDraft draft, AlignOptions options, RecipeOverrides settings, PlanMachine machine)
{
    // The recipe's learning rates were chosen at this hidden size. Wider models need lower ones, about in proportion.
    private const double TunedWidth = 576;

    private const double TimingShare = 0.004, TimingSecondsOfTask = 2;

    private const int ManyPasses = 10;

    // Fewer steps would not take a continued run to a new distance. More are fitted to the time.
    private const int FewestSteps = 12, MostUntimedSteps = 100;

    private readonly PlanTarget _target = machine.Target;
    private readonly TrainingData _data = draft.Data;

    public bool IsForCluster { get; init; }

    // A user's recipe and a continued run keep their rates and sizes.
    private bool IsBuiltIn => options.Recipe is null && draft.Recipe.Continues is null;

    private bool Enlarges => IsBuiltIn && draft.Recipe is { Task: null, Rules.SizesForCard: true } && !_target.IsCpu;

    /// <exception cref="UserError">The run does not fit the memory or the time.</exception>
    public async Task<Recipe> Fit(CancellationToken cancellation)
    {
        var recipe = EpochSteps.Resolve(draft.Recipe, _data);
        recipe = options.TopLayers ? AdapterLayers.AboveProbe(recipe) : recipe;
        recipe = IsBuiltIn ? WithRates(recipe) : recipe;
        recipe = options.Recipe is null ? ForLabels(recipe) : recipe;
        recipe = IsForCluster ? recipe : await WithinMemory(recipe, cancellation);
        if (_data is not ExampleData examples)
            return Untimed(recipe) ?? await WithinTime(recipe, options.Time ?? TimeSpan.FromHours(1), cancellation);
        var speeds = await machine.Measure(recipe, _data, TimeSpan.FromSeconds(TimingSecondsOfTask), cancellation);
        return new TaskTime(examples, settings, options.Time).Fit(recipe, speeds);
    }

    /// <summary>The recipe without the work that its labels or its distance would make pointless.</summary>
    public Recipe ForLabels(Recipe recipe)
    {
        var last = recipe.Stages[^1];
        var pairs = draft.HasOptionalStages ? PairCensus.Of(_data.Pairs).Distinct : 0;
        var isFew = pairs < AlignRecipes.FewestForControl;
        if (draft.HasOptionalStages && (isFew || last.Kl == 0) && recipe.Control is { } control
            && !settings.Touches(recipe, control) && !settings.RefersTo(control))
        {
            if (isFew && last.Teacher is null)
                Notes.Say($"note: {pairs} training pairs can teach a probe a clear style, but not facts. They are too few to "
                    + "measure it well or to train a control, so the run has none. About 100 pairs allow both");
            recipe = AlignRecipes.WithoutControl(recipe);
        }
        // A stage that trains nothing only has to wait for a person's labels.
        return last is not { Kl: 0, Teacher: null or { IsPerson: true } } || recipe.Evaluation is null ? recipe : recipe with
        {
            Stages = [.. recipe.Stages.SkipLast(1), last with { Steps = 2, Prompts = 1, Evaluate = false }],
        };
    }

    // For the model's width and its adapted layers.
    private Recipe WithRates(Recipe recipe)
    {
        var model = ModelFolder.ReadConfig(recipe.Model.Path!);
        double Scale(StageRecipe stage) => Math.Min(1, TunedWidth / model.HiddenSize)
            * AdapterLayers.RateFactor(recipe.AdapterOf(stage), model.NumHiddenLayers);
        return recipe.WithEach(stage => settings.Touches(recipe, stage.Name, "learning_rate") ? stage
            : stage with { LearningRate = Math.Round(Scale(stage) * stage.LearningRate, 7) });
    }

    private async Task<Recipe> WithinMemory(Recipe recipe, CancellationToken cancellation)
    {
        recipe = await Shrunk(recipe, cancellation);
        return Enlarges ? await Card(cancellation).WithLargerBatches(recipe) : recipe;
    }

    private async Task<Recipe> Shrunk(Recipe recipe, CancellationToken cancellation)
    {
        var tight = (await Memory(recipe, cancellation)).Stages.Where(s => s.Fits == false).Select(s => s.Name).ToList();
        if (tight.Count == 0)
            return recipe;
        static StageRecipe Saving(StageRecipe stage) => stage with { Optimizer = stage.Optimizer with { GradientCheckpointing = true } };
        recipe = recipe.WithEach(stage => tight.Contains(stage.Name) ? Saving(stage) : stage);
        recipe = _target.IsCpu ? recipe : await Card(cancellation).WithFewerSequences(recipe);
        var plan = await Memory(recipe, cancellation);
        return plan.Stages.FirstOrDefault(s => s.Fits == false) is not { } stage ? recipe : throw new UserError(
            $"stage {stage.Name} needs {stage.DeviceBytes / 1e9:0.0} GB, and {RunPreflight.NameOf(_target)} has "
            + $"{plan.Memory / 1e9:0.0}: try a {(_target.IsCpu ? "quantized or " : "")}smaller model, "
            + (!_target.IsCpu && _target.FrozenBytes > 2 ? "--dtype bfloat16, " : "")
            + "or --set model.max_length=512; 'plan --recipe align' shows where the memory goes");
    }

    // Null if the run needs a time to know its size.
    private Recipe? Untimed(Recipe recipe)
    {
        if (options.Time is not null)
            return null;
        var last = recipe.Stages[^1];
        if (recipe.Continues is not null && options.Recipe is null)
        {
            if (settings.SetsLength(recipe, last) || last.Kl == 0 || _data.PromptCount is not { } prompts)
                return recipe;
            var pass = Math.Max(FewestSteps, 1 + (prompts - 1) / last.Prompts);
            if (pass <= MostUntimedSteps)
                return recipe with { Stages = [last with { Steps = pass }] };
        }
        // A person should see the first pair at once, and takes a time of their own.
        var asksPerson = recipe.ProbeReader is not null && last.Teacher is { IsPerson: true };
        return asksPerson && options.Data.Count == 0 ? recipe : null;
    }

    private async Task<Recipe> WithinTime(Recipe recipe, TimeSpan time, CancellationToken cancellation)
    {
        if (IsForCluster)
            Notes.Say("the time is planned by this machine's speed; on faster model hosts the run ends sooner");
        Notes.Say("measuring this machine's speed");
        var speeds = await machine.Measure(recipe, _data, TimingShare * time, cancellation);
        (recipe, speeds) = WithJsft(recipe, speeds, time);
        var budget = Budget(speeds);
        recipe = budget.Fit(recipe, time, machine.Spent);
        if (Enlarges)
        {
            // JSFT may have been added since the memory was planned.
            recipe = await Shrunk(recipe, cancellation);
            (recipe, speeds) = await Card(cancellation).WithLargerSteps(recipe, speeds, _data.PromptCount);
            budget = Budget(speeds);
        }
        var planned = Duration.Text(budget.Seconds(recipe));
        Notes.Say($"plan for {Duration.Text(time.TotalSeconds)} at most; it takes about {planned}:");
        foreach (var part in budget.Parts(recipe))
            Notes.Say(part);
        var last = recipe.Stages[^1];
        if (last.Spec.IsRollout && (long)last.Steps * last.Prompts / _data.PromptCount is > ManyPasses and var passes)
            Notes.Say($"warning: that makes {passes:N0} passes over {_data.PromptCount:N0} prompts, so the model may "
                + "learn only these: give more prompts, or less --time");
        return recipe;
    }

    // JSFT is tried beside the probe if it and the control can each go through all pairs, at about the same cost per pair.
    private (Recipe, RunSpeeds) WithJsft(Recipe recipe, RunSpeeds speeds, TimeSpan time)
    {
        if (!draft.HasOptionalStages || _data.Pairs.Count < AlignRecipes.FewestForJsft
            || recipe.Stages is not [var control, { Teacher: null }] || settings.Has("stages.*.adapter"))
            return (recipe, speeds);
        var jsft = AlignRecipes.Jsft(_data.Pairs.Count) with { Optimizer = control.Optimizer };
        jsft = jsft with { Adapter = jsft.Adapter! with { Layers = control.Adapter!.Layers } };
        jsft = WithRates(recipe with { Stages = [jsft] }).Stages[0];
        var step = speeds.Steps[control.Name] * jsft.JudgePairs / control.Prompts;
        return step * jsft.Steps > TimeBudget.ProbeControl * time.TotalSeconds ? (recipe, speeds)
            : (AlignRecipes.After(jsft, recipe), speeds with { Steps = speeds.Steps.Append(new(jsft.Name, step)).ToDictionary() });
    }

    private TimeBudget Budget(RunSpeeds speeds) =>
        new(speeds, _data.HeldOutPairs.Count, _data.HeldOutPrompts.Count, settings) { Pairs = _data.Pairs.Count };

    private CardSizes Card(CancellationToken cancellation) => new(settings, recipe => Memory(recipe, cancellation));

    private Task<RunPlan> Memory(Recipe recipe, CancellationToken cancellation) =>
        new RunPlanner(recipe, _data, _target).Plan(dryRun: false, _ => { }, cancellation);
}
