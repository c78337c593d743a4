using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Graders;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Jobs;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Answer;

/// <summary>A batch of prompts: each is sampled N times and answered by the winner of its tournament (section 3.3).</summary>
internal sealed class SubmitCommand
{
    private readonly Argument<string> _prompts = new("prompts")
    {
        Description = "JSON Lines, JSON, CSV, TSV, .xlsx or Parquet with a column \"prompt\" or \"messages\", or a .txt file with a "
            + "prompt in each line. - reads standard input. An \"id\" is copied to the result. "
            + "For a model that fills a sheet, give a sheet with its columns.",
    };

    private readonly Option<ColumnPaths?> _columns = CommonOptions.Columns();
    private readonly Option<bool> _short = CommonOptions.Short();
    private readonly Option<int> _samples =
        CommonOptions.Samples("Completions per prompt. With --learn, as in its run. "
        + "A model taught by examples draws five where its first is doubtful, and may then rewrite.", 16);
    private readonly Option<string?> _model =
        new("--model") { Description = "A run, a model folder or an adapter folder. The default is the newest completed run." };
    private readonly Option<string?> _output = new("--out")
    {
        Description = "The results file, with one JSON line per prompt, or a table if it ends with .csv, .tsv, .xlsx or .parquet. "
            + "- prints the results. An unfinished file is continued. It is required without --detach or --learn.",
    };
    private readonly Option<bool> _detach = new("--detach")
    {
        Description = "Hand the batch to the cluster, by default the local one, print its id and return. 'results' fetches the answers.",
    };
    private readonly Option<string?> _template = CommonOptions.Template();
    private readonly Option<string?> _judgeTemplate = new("--judge-template")
    {
        Description = "The name or .yaml file of a judge template. The default is the run's own, or hh-helpful for a model folder.",
    };
    private readonly GraderOption _graders = new("A reward function that chooses among the completions, in place of the model.");
    private readonly Option<string[]> _stop = new("--stop") { Description = "A completion ends before this text. It may be repeated." };
    private readonly LearnOption _learn = new();
    private readonly ProbeOptions _probe = new();
    private readonly SteeringOptions _steering = new();
    private readonly SamplingChoices _sampling = new();
    private readonly PriorChoices _prior = new();
    private readonly ClusterChoice _cluster = new();
    private readonly DeviceOptions _device = new();

    public static Command Create()
    {
        var own = new SubmitCommand();
        var command = new Command("submit", "Answer a batch of prompts, with tournaments among the model's samples.")
        {
            own._prompts, own._columns, own._samples, own._model, own._output, own._short, own._detach, own._template,
            SeparatorOption.Create(), ThinkingOption.Create(), own._judgeTemplate, own._graders.Option,
            RecallOption.Create(),
        };
        ImportOptions.AddTo(command);
        own._learn.AddTo(command);
        own._probe.AddTo(command);
        own._cluster.AddTo(command);
        own._device.AddTo(command);
        own._sampling.AddTo(command);
        command.Add(own._stop);
        own._steering.AddTo(command);
        own._prior.AddTo(command);
        command.SetAction((parse, cancellation) => (parse.GetValue(own._detach), parse.GetValue(own._output)) switch
        {
            (false, _) when own._learn.IsGiven(parse) => own.Learn(parse, cancellation),
            (false, null) => throw new UserError("Option '--out' is required."),
            (false, { } output) => own.Answer(parse, output, cancellation),
            (true, null) when parse.GetValue(own._short) => throw new UserError("with --detach, give --short to 'results'"),
            (true, null) when SeparatorOption.Of(parse) is not null =>
                throw new UserError("with --detach, give --separator to 'results'"),
            (true, null) when ImportOptions.AreGiven(parse) =>
                throw new UserError("with --detach, give --for-import to 'results'"),
            (true, null) when own._learn.IsGiven(parse) => own.Learn(parse, cancellation),
            (true, null) => own.HandOver(parse, cancellation),
            _ => throw new UserError("--detach and --out contradict each other: 'results ID --out FILE' fetches the answers later"),
        });
        return command;
    }

    private async Task<int> Answer(ParseResult parse, string output, CancellationToken cancellation)
    {
        var cluster = _cluster.Resolve(parse);
        var graders = _graders.ResolveForRequests(parse, cluster);
        var device = ClusterGraders.Register(_device.Resolve(parse, cluster), graders);
        var file = OutputFile.CheckUnlessPrinted(output, parse.GetValue(_prompts));
        var import = ImportOptions.Of(parse, file);
        // A file to import can neither be continued nor show what is doubtful, so the whole results lie beside it.
        file = import is null ? file : $"{file}.answers.jsonl";
        var form = AnswerFile.FormOf(file, parse.GetValue(_short));
        using var prompts = await PromptFile.Open(parse.GetValue(_prompts)!, parse.GetValue(_columns), cancellation);
        var resolved = new Lazy<SubmittedModel>(() => ModelOf(parse, graders));
        if (parse.GetValue(_model) is { } named && LocalPaths.IsMissing(named))
            throw NamedModel.Unknown(named, _model.Name);
        // A task's model knows the columns. Any other model is fetched only for a file that can be read.
        if (NamedModel.HasTask(parse.GetValue(_model)))
            prompts.Taught = resolved.Value.Taught();
        prompts.Check(() => resolved.Value);
        var model = resolved.Value;
        prompts.Taught ??= model.Taught();
        var rows = prompts.Read(model).ToList();
        GraderSet.CheckRows(graders, BatchPrompt.Asked(rows));
        if (import is not null)
            await import.Check(rows.ToAsyncEnumerable(), prompts.Location);
        var submission = new Submission(rows.ConvertAll(row => row.ToTurns()), model, model.Sampling,
            SamplesOf(parse, model), parse.GetValue(_sampling.Seed), model.Prior, file ?? output)
        {
            Rows = rows,
            Answers = await AnswerFile.Of(file, form, rows.ToAsyncEnumerable(), SeparatorOption.Of(parse)),
            Stream = file is null ? Terminal.Data : null,
        };
        var code = await new SubmissionView(submission, file, model.Name)
            .Run(() => Session.Open(cluster, device, parse.GetValue(CommandLineProgram.Verbose)), cancellation);
        var results = rows.Zip(submission.StreamDone()).ToAsyncEnumerable();
        if (import is not null && code == RunExecutor.Succeeded)
            Console.WriteLine(await import.Write(results, prompts.Location));
        return code;
    }

    // The file is read twice, to check it and to send it, so that it need not fit into memory.
    private async Task<int> HandOver(ParseResult parse, CancellationToken cancellation)
    {
        var cluster = _cluster.OrLocal(parse);
        _ = _device.Resolve(parse, cluster);
        var graders = _graders.ResolveForRequests(parse, cluster);
        var model = ModelOf(parse, graders);
        using var prompts = await PromptFile.Open(parse.GetValue(_prompts)!, parse.GetValue(_columns), cancellation);
        prompts.Taught = model.Taught();
        var count = prompts.Check(() => model);
        GraderSet.CheckRows(graders, BatchPrompt.Asked(prompts.Read(model)));
        var name = NamedModel.ShortName(parse.GetValue(_model) ?? NamedModel.NewestRun());
        var answering = new BatchModel(name, model, SamplesOf(parse, model));
        var plan = BatchPlan.Of(answering) with { Seed = parse.GetValue(_sampling.Seed) };
        await using var session = await Session.Connect(cluster);
        var id = await session.Grains.StartBatch(prompts, count, plan, "", DateTimeOffset.UtcNow, cancellation);
        // The id alone is the output, for scripts.
        await Terminal.Data.WriteLineAsync(id);
        Notes.Say($"{SubmissionView.Counted(count, "prompt")} for {name}; follow with: {BatchCommands.Pasted(cluster, "watch", id)}");
        if (cluster.PageOf($"/batches/{id}") is { } page)
            Notes.Say($"its page: {page}");
        return RunExecutor.Succeeded;
    }

    private async Task<int> Learn(ParseResult parse, CancellationToken cancellation)
    {
        var detach = parse.GetValue(_detach);
        var cluster = detach ? _cluster.OrLocal(parse) : _cluster.Resolve(parse);
        var device = _device.Resolve(parse, cluster);
        var file = parse.GetValue(_output) is not { } output ? null
            : OutputFile.CheckUnlessPrinted(output, parse.GetValue(_prompts)) is { } path && !File.Exists(path) ? path
            : throw new UserError($"--out {output}: with --learn, name a file that is not there yet");
        var form = AnswerFile.FormOf(file, parse.GetValue(_short));
        var import = ImportOptions.Of(parse, file);
        if (import is not null && TaskRows.HoldsResults(parse.GetValue(_prompts)!))
            throw ImportFile.OfResults();
        await using var client = new SelfJudgeClient(cluster, device, parse.GetValue(CommandLineProgram.Verbose));
        var options = _learn.Complete(parse, new LearnOptions
        {
            Prompts = parse.GetValue(_prompts)!,
            Output = _learn.Resolve(parse),
            Columns = parse.GetValue(_columns),
            Samples = Given(_samples),
            Sampling = _sampling.Overrides(parse),
            Recall = RecallOption.Recalls(parse),
            Seed = Given(_sampling.Seed),
        });
        var run = await client.StartBatch(parse.GetValue(_model) ?? NamedModel.NewestRun(), options, cancellation);
        var folder = run.Folder;
        var results = new RunResults(folder, run.Recipe);
        var code = await RunExecutor.Attend(run, detach, pages: null, cancellation);
        var written = new ResultOutput(file, form, SeparatorOption.Of(parse), cancellation) { Import = import };
        if (file is not null && code == RunExecutor.Succeeded)
            return await results.Fetch(written, false, cancellation);
        file ??= $"{folder.Name}-answers.csv";
        Notes.Say($"its answers: {PastedCommand.Of("results", folder.Name, "--wait", "--out", file)}");
        return code;

        T? Given<T>(Option<T> option)
            where T : struct => parse.GetResult(option) is { Implicit: false } ? parse.GetValue(option) : null;
    }

    private int SamplesOf(ParseResult parse, SubmittedModel model) =>
        parse.GetResult(_samples) is { Implicit: true } && model is { Card: { } card, Graders: null } ? card.Samples
            : parse.GetValue(_samples);

    private SubmittedModel ModelOf(ParseResult parse, IReadOnlyList<GraderRecipe> graders)
    {
        var model = NamedModel.Resolve(parse.GetValue(_model), parse.GetValue(_template), parse.GetValue(_judgeTemplate))
            .Thinking(ThinkingOption.Of(parse));
        model = _probe.Resolve(parse).AppliedTo(_steering.Configured(parse, model).GradedBy(graders), parse.GetValue(_samples) > 1);
        var stop = parse.GetValue(_stop) ?? [];
        model = parse.GetResult(_samples) is { Implicit: true } ? model.ByDoubt(RecallOption.Recalls(parse)) : model;
        return model with
        {
            Sampling = _sampling.Resolve(parse, model.Sampling),
            Prior = _prior.Resolve(parse, model),
            Steering = _steering.Resolve(parse, model),
            Stop = stop.Contains("") ? throw new UserError("--stop: write at least one character") : stop,
        };
    }
}
