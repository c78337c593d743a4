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
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Align;

/// <summary>The whole method on a user's model in one run: a judge, DPO as the control, and Self-Judge.</summary>
internal sealed class AlignCommand
{
    private readonly Option<string> _model = new("--model")
    {
        Description = "The model to align: a Hugging Face folder or name, or a run.",
        Required = true,
    };
    private readonly Option<string[]> _data = new("--data")
    {
        Description = "Preference data: files or folders. With --prompts and a grader or teacher, it may be left out.",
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
            own._output,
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
        var cluster = _cluster.Resolve(parse);
        var device = _device.Resolve(parse, cluster);
        if (cluster is not null)
            Notes.Say("the time is planned by this machine's speed; on faster model hosts the run ends sooner");
        var recipe = await Plan(parse, device, cluster, time, spent, cancellation);
        if (parse.GetValue(_print))
        {
            await Terminal.Data.WriteAsync(RecipeFile.RenderChosen(recipe));
            return RunExecutor.Succeeded;
        }
        return await _pages.Serve(parse, server => RunExecutor.Execute(recipe, RunNames.New(output, recipe.Name), cluster, device,
            parse.GetValue(CommandLineProgram.Verbose), cancellation, pages: server), cancellation);
    }

    private async Task<Recipe> Plan(ParseResult parse, DeviceChoice device, ClusterAddress? cluster, TimeSpan time, Stopwatch spent,
        CancellationToken cancellation)
    {
        var pairs = parse.GetValue(_data) ?? [];
        var prompts = parse.GetValue(_prompts);
        if (pairs.Length == 0 && (prompts is null || !_feedback.HasGraders(parse) && !_feedback.HasTeacher(parse)
            && parse.GetValue(_form.Option) != "probe"))
            throw new UserError("Option '--data' is required, unless you give --prompts with --grader, --teacher or --judge-form probe.");
        // Prompts that stand in for the data have a tenth held out too.
        string[] files = pairs.Length > 0 ? pairs : [prompts!];
        string[] ofPrompts = pairs.Length > 0 && prompts is not null ? [$"data.prompts={RunRecipe.Quoted(prompts)}"] : [];
        string[] settings =
            [.. ofPrompts, .. _form.Settings(parse), .. ThinkingOption.Settings(parse),
                .. CommonOptions.SettingsWith(parse.GetValue(_settings), parse.GetValue(_columns))];
        var own = parse.GetValue(_recipe);
        var shipped = AlignRecipes.Choose(pairs.Length > 0, _feedback.HasGraders(parse) && !_feedback.HasTeacher(parse), settings);
        var path = own ?? ShippedRecipes.PathOf(shipped.Name);
        settings = own is null ? [.. shipped.Settings, .. settings] : settings;
        var feedback = _feedback.Settings(parse, cluster, settings, all => RunRecipe.Read(path, parse.GetValue(_model), files, [], all));
        // With --print, the standard output must be the recipe alone.
        var (recipe, data) = RunRecipe.Load(path, parse.GetValue(_model), files, [], [.. feedback, .. settings],
            parse.GetValue(_print) ? Console.Error : Console.Out);
        if (data is null || pairs.Length > 0 && data.Pairs.Count == 0 || recipe.Model.Path is null)
            throw new UserError("align needs a model and pairs of a chosen and a rejected answer: 'data inspect' shows what --data holds");
        var planner = new AlignPlanner(data, device, settings) { ChoosesStages = own is null && shipped.Name == "align-probe" };
        try
        {
            recipe = own is null ? planner.ForLabels(planner.WithRates(recipe)) : recipe;
            recipe = cluster is null ? await planner.WithinMemory(recipe, cancellation) : recipe;
            // A person should see the first pair at once, and takes a time of their own.
            if (pairs.Length == 0 && recipe.ProbeReader is not null && recipe.Stages[^1].Teacher is { IsPerson: true }
                && parse.GetResult(_time)!.Implicit)
                return recipe;
            return await planner.WithinTime(recipe, time, spent, cancellation);
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message); // a template that this tokenizer or length has no room for
        }
    }
}
