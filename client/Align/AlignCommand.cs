using System.CommandLine;
using System.Diagnostics;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.Recipes;
using SelfJudge.Client.Sessions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Continuing;
using SelfJudge.World;

namespace SelfJudge.Client.Align;

/// <summary>The whole method on a user's model in one run: a judge, DPO as the control, and Self-Judge.</summary>
internal sealed class AlignCommand
{
    // For answers of the finished model. Training samples are shorter, to save time.
    private const int WholeAnswer = 512;

    private readonly Option<string> _model = new("--model")
    {
        Description = "The model to align: a Hugging Face folder or name. A run is continued, with its judge.",
        Required = true,
    };
    private readonly Option<string[]> _data = new("--data")
    {
        Description = "Preference data: files or folders. Without it, give --prompts with --teacher, --grader "
            + "or --judge-form probe.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<string?> _prompts =
        new("--prompts") { Description = "A file of prompts for Self-Judge. The default is the prompts of the pairs." };
    private readonly Option<string> _time = new("--time")
    {
        Description = "How long the run is to take, such as 30m, 2h or 1h30m. It fixes the numbers of steps once, at the start.",
        DefaultValueFactory = _ => "1h",
    };
    private readonly Option<string?> _recipe = new("--recipe")
    {
        Description = "A changed copy of the recipe align-probe or align. Its learning rates are taken as they are.",
    };
    private readonly Option<bool> _print =
        new("--print") { Description = "Print the planned recipe and train nothing. 'train --recipe' runs it." };
    private readonly Option<bool> _detach = new("--detach")
    {
        Description = "Hand the run to the cluster, by default the local one, print how to follow it, and exit.",
    };

    private readonly Option<bool> _topLayers = new("--top-layers")
    {
        Description = "Adapt only the top quarter of the layers. Steps are faster, and the style is milder.",
    };

    private readonly JudgeFormOption _form = new(hasProbe: true);
    private readonly FeedbackOptions _feedback = new();
    private readonly Option<ColumnPaths?> _columns = CommonOptions.Columns();
    private readonly Option<string[]> _settings = CommonOptions.Settings();
    private readonly Option<string?> _output = CommonOptions.Out();
    private readonly ClusterChoice _cluster = new();
    private readonly DeviceOptions _device = new();
    private readonly PagesOptions _pages = new();

    public static Command Create()
    {
        var own = new AlignCommand();
        var command = new Command("align", "Align your model in a given time: make a judge, train DPO as a control, run Self-Judge, "
            + "and keep the better model.")
        {
            own._model, own._data, own._prompts, own._time, own._form.Option, own._columns, own._recipe, own._settings, own._print,
            own._output, own._detach, own._topLayers,
        };
        own._feedback.AddTo(command);
        command.Add(ThinkingOption.Create());
        own._cluster.AddTo(command);
        own._device.AddTo(command);
        own._pages.AddTo(command);
        command.SetAction(own.Run);
        return command;
    }

    private async Task<int> Run(ParseResult parse, CancellationToken cancellation)
    {
        var spent = Stopwatch.StartNew();
        var time = Duration.Parse(parse.GetValue(_time)!)
            ?? throw new UserError($"--time {parse.GetValue(_time)}: write a number with a unit, such as 30m, 2h or 1h30m");
        var output = parse.GetValue(_output);
        if (!parse.GetValue(_print))
        {
            _ = OutputPlace.Folder(output ?? RunNames.Root);
            RunNames.CheckNew(output);
        }
        var cluster = parse.GetValue(_detach) ? _cluster.OrLocal(parse) : _cluster.Resolve(parse);
        var device = _device.Resolve(parse, cluster);
        var recipe = await Plan(parse, device, cluster, time, spent, cancellation);
        if (parse.GetValue(_print))
        {
            await Terminal.Data.WriteAsync(RecipeFile.RenderChosen(recipe));
            return RunExecutor.Succeeded;
        }
        return await _pages.Serve(parse, server => RunExecutor.Execute(recipe, RunNames.New(output, recipe.Name), cluster, device,
            parse.GetValue(CommandLineProgram.Verbose), cancellation, parse.GetValue(_detach), server), cancellation);
    }

    private async Task<Recipe> Plan(ParseResult parse, DeviceChoice device, ClusterAddress? cluster, TimeSpan time, Stopwatch spent,
        CancellationToken cancellation)
    {
        var pairs = RunRecipe.FindData(parse.GetValue(_data) ?? []);
        var prompts = parse.GetValue(_prompts);
        // Prompts that stand in for the data have a tenth held out too.
        var files = pairs.Count > 0 || prompts is null ? pairs : RunRecipe.FindData([prompts]);
        string[] ofPrompts = pairs.Count > 0 && prompts is not null ? [$"data.prompts={RunRecipe.Quoted(prompts)}"] : [];
        string[] settings =
            [.. ofPrompts, .. _form.Settings(parse), .. ThinkingOption.Settings(parse),
                .. CommonOptions.SettingsWith(parse.GetValue(_settings), parse.GetValue(_columns))];
        var overrides = new RecipeOverrides(settings);
        var continued = FindContinued(parse, overrides);
        if (continued is not null && parse.GetValue(_topLayers))
            throw new UserError("--top-layers: a continued run keeps its own layers, so leave this option out");
        var (recipe, data, shipped) = continued is null ? New(parse, cluster, files, settings)
            : Continue(parse, cluster, continued, files, settings);
        if (pairs.Count > 0 && data.Pairs.Count == 0)
            throw NoPairs();
        recipe = parse.GetValue(_topLayers) ? AdapterLayers.AboveProbe(recipe) : recipe;
        var planner = new AlignPlanner(data, device, overrides)
        {
            ChoosesStages = shipped == "align-probe",
            ChoosesSizes = shipped is not null && recipe.Rules.SizesForCard,
        };
        try
        {
            recipe = shipped is null ? recipe : planner.WithRates(recipe);
            recipe = parse.GetValue(_recipe) is null ? planner.ForLabels(recipe) : recipe;
            recipe = cluster is null ? await planner.WithinMemory(recipe, cancellation) : recipe;
            var isUntimed = parse.GetResult(_time)!.Implicit;
            if (isUntimed && continued is not null && ContinuedRecipe.WithOnePass(recipe, data, overrides) is { } once)
                return once;
            // A person should see the first pair at once, and takes a time of their own.
            if (isUntimed && pairs.Count == 0 && recipe is { ProbeReader: not null, Stages: [.., { Teacher.IsPerson: true }] })
                return recipe;
            if (cluster is not null)
                Notes.Say("the time is planned by this machine's speed; on faster model hosts the run ends sooner");
            return await planner.WithinTime(recipe, time, spent, cancellation);
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message); // a template that this tokenizer or length has no room for
        }
    }

    private ContinuedRecipe? FindContinued(ParseResult parse, RecipeOverrides settings)
    {
        var model = parse.GetValue(_model)!;
        if (File.Exists(Path.Combine(model, "config.json")) || RunNames.TryFind(model) is not { } run
            || new Continuation(run) is not { HasJudge: true } earlier)
            return null;
        var continued = new ContinuedRecipe(earlier, HasPairs(parse), _feedback.HasTeacher(parse), _feedback.HasGraders(parse));
        var obstacle = parse.GetValue(_recipe) is null ? continued.FindObstacle(settings) : "--recipe names another recipe";
        if (obstacle is null)
            return continued;
        if (earlier.Earlier.AdapterOf(earlier.Last) is not null)
            throw new UserError($"{run.Name} cannot be continued, because {obstacle}. For a new run with a new judge, "
                + $"merge it first: convert --model {model} --merge --out DIR");
        RunRecipe.Warn($"{run.Name} is not continued, because {obstacle}. A new run with a new judge starts from its weights");
        return null;
    }

    private (Recipe, TrainingData, string? Shipped) Continue(ParseResult parse, ClusterAddress? cluster,
        ContinuedRecipe continued, List<string> files, string[] settings)
    {
        ContinuedRecipe.CheckCanWait(continued.Earlier.Run, cluster);
        var feedback = _feedback.Settings(parse, cluster, settings, all => continued.Read(files, all));
        var read = continued.Read(files, [.. feedback, .. settings]);
        continued.Announce(read);
        var (recipe, data) = RunRecipe.Checked(read, Output(parse));
        return (recipe, data ?? RecipeData.Load(recipe.Data, recipe.Seed), null);
    }

    private (Recipe, TrainingData, string? Shipped) New(ParseResult parse, ClusterAddress? cluster, List<string> files,
        string[] settings)
    {
        var model = parse.GetValue(_model)!;
        var own = parse.GetValue(_recipe);
        var hasLabels = HasPairs(parse) || _feedback.HasGraders(parse) || _feedback.HasTeacher(parse);
        var isGraded = _feedback.HasGraders(parse) && !_feedback.HasTeacher(parse);
        var shipped = AlignRecipes.Choose(HasPairs(parse), isGraded, settings);
        var given = new RecipeOverrides([.. shipped.Settings, .. settings]);
        var rules = new RevisionRules(own is null && int.TryParse(given.Value("revision"), out var number) ? number : 0);
        var keepsProbe = rules.ContinuesRuns && shipped.Name == "probe" && !hasLabels && !given.Has("judge.probe.from");
        var ofProbe = keepsProbe ? TaughtJudge.Settings(model) : [];
        if (files.Count == 0 || !hasLabels && ofProbe.Length == 0 && parse.GetValue(_form.Option) != "probe")
            throw new UserError("Option '--data' is required, unless you give --prompts with --grader, --teacher or --judge-form probe.");
        if (own is null && shipped.DecidedBy is { } key)
            Notes.Say($"note: {key} chooses the recipe {shipped.Name}, which has no probe");
        string[] ofLength = rules.GivesWholeAnswers && !given.Has("sampling.max_new_tokens")
            ? [$"answer_tokens={WholeAnswer}"] : [];
        settings = own is null ? [.. shipped.Settings, "rollout.shards=0", .. ofProbe, .. ofLength, .. settings] : settings;
        var path = own ?? ShippedRecipes.PathOf(shipped.Name);
        var feedback = _feedback.Settings(parse, cluster, settings, all => RunRecipe.Read(path, model, files, [], all));
        var (recipe, data) = RunRecipe.Load(path, model, files, [], [.. feedback, .. settings], Output(parse));
        return data is null || recipe.Model.Path is null ? throw NoPairs() : (recipe, data, own is null ? shipped.Name : null);
    }

    private bool HasPairs(ParseResult parse) => parse.GetValue(_data) is [_, ..];

    // With --print, the standard output must be the recipe alone.
    private TextWriter Output(ParseResult parse) => parse.GetValue(_print) ? Console.Error : Console.Out;

    private static UserError NoPairs() =>
        new("align needs a model and pairs of a chosen and a rejected answer: 'data inspect' shows what --data holds");
}
