using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Fits the recipe of <c>align</c> to the model, the machine and the time. What the user has set stays.</summary>
internal sealed class AlignPlanner(TrainingData data, PlanMachine machine, RecipeOverrides settings)
{
    // The recipe's learning rates were chosen at this hidden size. Wider models need lower ones, about in proportion.
    private const double TunedWidth = 576;

    private const double TimingShare = 0.004;

    private const int ManyPasses = 10;

    private readonly PlanTarget _target = machine.Target;

    /// <summary>Whether it may leave out the control, and add JSFT.</summary>
    public bool ChoosesStages { get; init; }

    /// <summary>Whether it may enlarge batches and steps for a GPU.</summary>
    public bool ChoosesSizes { get; init; }

    private bool Enlarges => ChoosesSizes && !_target.IsCpu;

    /// <summary>The recipe without the work that its labels or its distance would make pointless.</summary>
    public Recipe ForLabels(Recipe recipe)
    {
        var last = recipe.Stages[^1];
        var pairs = ChoosesStages ? PairCensus.Of(data.Pairs).Distinct : 0;
        var isFew = pairs < AlignRecipes.FewestForControl;
        if (ChoosesStages && (isFew || last.Kl == 0) && recipe.Control is { } control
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

    /// <summary>The recipe with learning rates for its model's width and its adapted layers.</summary>
    public Recipe WithRates(Recipe recipe)
    {
        var model = ModelFolder.ReadConfig(recipe.Model.Path!);
        double Scale(StageRecipe stage) => Math.Min(1, TunedWidth / model.HiddenSize)
            * AdapterLayers.RateFactor(recipe.AdapterOf(stage), model.NumHiddenLayers);
        return recipe with
        {
            Stages = [.. recipe.Stages.Select(s => settings.Touches(recipe, s.Name, "learning_rate") ? s
                : s with { LearningRate = Math.Round(Scale(s) * s.LearningRate, 7) })],
        };
    }

    /// <summary>The recipe with batches for the device's memory, and gradient checkpointing where needed.</summary>
    /// <exception cref="UserError">A stage does not fit even then.</exception>
    public async Task<Recipe> WithinMemory(Recipe recipe, CancellationToken cancellation)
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
        recipe = recipe with { Stages = [.. recipe.Stages.Select(s => tight.Contains(s.Name) ? Saving(s) : s)] };
        recipe = _target.IsCpu ? recipe : await Card(cancellation).WithFewerSequences(recipe);
        var plan = await Memory(recipe, cancellation);
        return plan.Stages.FirstOrDefault(s => s.Fits == false) is not { } stage ? recipe : throw new UserError(
            $"stage {stage.Name} needs {stage.DeviceBytes / 1e9:0.0} GB, and {RunPreflight.NameOf(_target)} has "
            + $"{plan.Memory / 1e9:0.0}: try a {(_target.IsCpu ? "quantized or " : "")}smaller model, "
            + (!_target.IsCpu && _target.FrozenBytes > 2 ? "--dtype bfloat16, " : "")
            + "or --set model.max_length=512; 'plan --recipe align' shows where the memory goes");
    }

    /// <summary>Measures this machine, and sizes the recipe for what is left of the time.</summary>
    /// <exception cref="UserError">The time is too short.</exception>
    public async Task<Recipe> WithinTime(Recipe recipe, TimeSpan time, CancellationToken cancellation)
    {
        Notes.Say("measuring this machine's speed");
        var speeds = await machine.Measure(recipe, data, TimingShare * time, cancellation);
        (recipe, speeds) = WithJsft(recipe, speeds, time);
        var budget = Budget(speeds);
        recipe = budget.Fit(recipe, time, machine.Spent);
        if (Enlarges)
        {
            // JSFT may have been added since the memory was planned.
            recipe = await Shrunk(recipe, cancellation);
            (recipe, speeds) = await Card(cancellation).WithLargerSteps(recipe, speeds, data.PromptCount);
            budget = Budget(speeds);
        }
        var planned = Duration.Text(budget.Seconds(recipe));
        Notes.Say($"plan for {Duration.Text(time.TotalSeconds)} at most; it takes about {planned}:");
        foreach (var part in budget.Parts(recipe))
            Notes.Say(part);
        var last = recipe.Stages[^1];
        if (last.Spec.IsRollout && (long)last.Steps * last.Prompts / data.PromptCount is > ManyPasses and var passes)
            Notes.Say($"warning: that makes {passes:N0} passes over {data.PromptCount:N0} prompts, so the model may "
                + "learn only these: give more prompts, or less --time");
        return recipe;
    }

    // JSFT is tried beside the probe if it and the control can each go through all pairs, at about the same cost per pair.
    private (Recipe, RunSpeeds) WithJsft(Recipe recipe, RunSpeeds speeds, TimeSpan time)
    {
        if (!ChoosesStages || data.Pairs.Count < AlignRecipes.FewestForJsft || recipe.Stages is not [var control, { Teacher: null }]
            || settings.Has("stages.*.adapter"))
            return (recipe, speeds);
        var jsft = AlignRecipes.Jsft(data.Pairs.Count) with { Optimizer = control.Optimizer };
        jsft = jsft with { Adapter = jsft.Adapter! with { Layers = control.Adapter!.Layers } };
        jsft = WithRates(recipe with { Stages = [jsft] }).Stages[0];
        var step = speeds.Steps[control.Name] * jsft.JudgePairs / control.Prompts;
        return step * jsft.Steps > TimeBudget.ProbeControl * time.TotalSeconds ? (recipe, speeds)
            : (AlignRecipes.After(jsft, recipe), speeds with { Steps = speeds.Steps.Append(new(jsft.Name, step)).ToDictionary() });
    }

    private TimeBudget Budget(RunSpeeds speeds) =>
        new(speeds, data.HeldOutPairs.Count, data.HeldOutPrompts.Count, settings) { Pairs = data.Pairs.Count };

    private CardSizes Card(CancellationToken cancellation) => new(settings, recipe => Memory(recipe, cancellation));

    private Task<RunPlan> Memory(Recipe recipe, CancellationToken cancellation) =>
        new RunPlanner(recipe, data, _target).Plan(dryRun: false, _ => { }, cancellation);
}
