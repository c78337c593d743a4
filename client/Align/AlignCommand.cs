using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Align;

/// <summary>The whole method on a user's model in one run: a judge, DPO as the control, and Self-Judge.</summary>
internal sealed class AlignCommand
{
    private readonly Option<string> _model = new("--model")
    {
        Description = "The model to align: a Hugging Face folder or name. A run with a judge or a task is continued.",
        Required = true,
    };
    private readonly Option<string[]> _data = new("--data")
    {
        Description =
            "Examples or preference pairs: files or folders. Without it, give --prompts with --teacher, --grader "
            + "or --judge-form probe.",
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<string?> _fill = new("--fill")
    {
        Description =
            "The column that the model is to write. Filled rows are examples, and it practises on the others.",
    };

    private readonly Option<string[]> _from = new("--from")
    {
        Description = "With --fill, the columns to write from, as in name,price. By default the plan chooses.",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<bool> _wholeTexts = new("--whole-texts")
    {
        Description = "With --fill, also learn the words that the rows do not give, as for replies or translations.",
    };

    private readonly Option<string?> _system = new("--system")
    {
        Description = "With examples, the system message. The default is the one that all of them have.",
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
        var command = new Command("align", "Teach your model from examples or preferences, run Self-Judge beside a "
            + "control, and keep the better model.")
        {
            own._model, own._data, own._prompts, own._time, own._form.Option, own._columns, own._recipe, own._settings, own._print,
            own._output, own._detach, own._topLayers, own._fill, own._from, own._wholeTexts, own._system,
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
        var options = OptionsOf(parse);
        // With --print, the standard output must be the recipe alone.
        if (parse.GetValue(_print))
            Notes.RedirectTo(ConsoleNotes.Say);
        else
            SelfJudgeClient.CheckOutput(options.Output);
        var cluster = parse.GetValue(_detach) ? _cluster.OrLocal(parse) : _cluster.Resolve(parse);
        var verbose = parse.GetValue(CommandLineProgram.Verbose);
        await using var client = new SelfJudgeClient(cluster, _device.Resolve(parse, cluster), verbose);
        var recipe = await client.PlanAsync(options, progress: null, cancellation);
        if (parse.GetValue(_print))
        {
            await Terminal.Data.WriteAsync(RecipeFile.RenderChosen(recipe));
            return RunExecutor.Succeeded;
        }
        var folder = RunNames.New(options.Output, recipe.Name);
        return await _pages.Serve(parse,
            pages => RunExecutor.Execute(client, recipe, folder, parse.GetValue(_detach), pages, cancellation),
            cancellation);
    }

    private AlignOptions OptionsOf(ParseResult parse)
    {
        var time = Duration.Parse(parse.GetValue(_time)!) ?? throw new UserError(
            $"--time {parse.GetValue(_time)}: write a number with a unit, such as 30m, 2h or 1h30m");
        var feedback = _feedback.Resolve(parse);
        return new AlignOptions
        {
            Model = parse.GetValue(_model)!,
            Data = parse.GetValue(_data) ?? [],
            Fill = parse.GetValue(_fill),
            From = parse.GetValue(_from) ?? [],
            WholeTexts = parse.GetValue(_wholeTexts),
            System = parse.GetValue(_system),
            Prompts = parse.GetValue(_prompts),
            Columns = parse.GetValue(_columns),
            Output = parse.GetValue(_output),
            Time = parse.GetResult(_time)!.Implicit ? null : time,
            Graders = feedback.Graders,
            Teachers = feedback.Teachers,
            Labels = feedback.Labels,
            Kl = feedback.Kl,
            JudgeForm = parse.GetValue(_form.Option) is { } form ? Enum.Parse<JudgeForm>(form, ignoreCase: true) : null,
            Thinking = ThinkingOption.Of(parse),
            TopLayers = parse.GetValue(_topLayers),
            Recipe = parse.GetValue(_recipe),
            Settings = parse.GetValue(_settings) ?? [],
        };
    }
}
