using System.CommandLine;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Files;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Demo;

/// <summary><c>demo --model</c>: the method on a published chat model, which learns to keep instructions.</summary>
internal sealed class ModelDemoOptions
{
    private readonly Option<string?> _model = new("--model")
    {
        Description = "The Hugging Face folder of a chat model, which is taught to keep instructions from its own answers. It takes "
            + "hours; the same command with the same --out goes on where it stopped.",
    };
    private readonly Option<bool> _align = new("--align")
    {
        Description = "With --model: train as 'align' does, with a pointwise judge and a control that has the same labels.",
    };
    private readonly Option<string?> _questions =
        new("--questions") { Description = "With --model: IFEval's input_data.jsonl, to measure every stage on it too." };
    private readonly Option<bool> _validation =
        new("--validation") { Description = "With --model: measure on validation prompts, to choose settings, and not on test prompts." };
    private readonly Option<string[]> _settings =
        new("--set") { Description = "With --model: a key of the stage JSFT, DPO, Judge or Self-Judge, as stages.DPO.steps=50." };

    private Option[] All => [_model, _align, _questions, _validation, _settings];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <summary>Whether a model is named.</summary>
    /// <param name="ofWorld">Options of the demo on the built-in world alone.</param>
    /// <exception cref="UserError">An option of the other demo is given.</exception>
    public bool IsChosen(ParseResult parse, params Option[] ofWorld)
    {
        var isChosen = parse.GetValue(_model) is not null;
        return (isChosen ? ofWorld : All).FirstOrDefault(o => parse.GetResult(o) is { Implicit: false }) is not { } stray ? isChosen
            : throw new UserError($"{stray.Name} {(isChosen ? "does not go with --model: leave it out" : "needs --model FOLDER")}");
    }

    public async Task<int> Run(ParseResult parse, ulong seed, bool isQuick, string? output, DeviceChoice device,
        PagesServer pages, CancellationToken cancellation)
    {
        if (NamedModel.Resolve(parse.GetValue(_model), null, null).Chain is not [{ Folder: { } model }])
            throw new UserError($"--model {parse.GetValue(_model)} has an adapter: merge it first, with convert --merge");
        var plan = new DemoPlan(model, seed, isQuick, parse.GetValue(_settings) ?? []) { Aligns = parse.GetValue(_align) };
        var aligning = plan.Aligns ? new AlignDemoPlan(seed, isQuick, plan.Settings) : null;
        if (aligning is null)
            plan.Check();
        else
            aligning.Check();
        var ifeval = parse.GetValue(_questions) is { } file ? Ifeval.ReadQuestions(file) : null;
        var root = RunNames.New(output, "instructions", RunMarker.Runs);
        using var held = FolderLock.Take(root, RunMarker.Runs);
        var verbose = parse.GetValue(CommandLineProgram.Verbose);
        var folder = new DemoFolder(root.Path, plan, device, verbose, new DemoView(device, verbose, pages), cancellation);
        folder.Open();
        Console.WriteLine($"demo on {model} in {root.Path}");
        try
        {
            var split = parse.GetValue(_validation) ? ExerciseSplit.Validation : ExerciseSplit.Test;
            var maker = await folder.Draft(ExerciseSplit.Train, plan.Drafts);
            var outcome = aligning is null ? DemoReport.Of(await new DemoTraining(folder, maker).Run(split, ifeval), folder)
                : AlignDemoReport.Of(await new AlignDemo(folder, aligning).Run(maker, split, ifeval));
            AtomicFolder.WriteFile(folder.In("figures.json"), JsonSerializer.Serialize(outcome.Figures, PromptResult.IndentedJson));
            AtomicFolder.WriteFile(root.Report, outcome.Html(model));
            DemoView.Print(outcome);
            Console.WriteLine($"\nmodel:  {outcome.Result}\nreport: {root.Report}");
            return RunExecutor.Succeeded;
        }
        catch (OperationCanceledException)
        {
            Console.WriteLine($"stopped: the same command with --out {root.Path} goes on");
            return RunExecutor.Cancelled;
        }
    }
}
