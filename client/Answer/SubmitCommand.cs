using System.CommandLine;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Jobs;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.Sessions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Answer;

/// <summary>A batch of prompts: each is sampled N times and answered by the winner of its tournament (section 3.3).</summary>
internal sealed class SubmitCommand
{
    private const int CutsNamed = 5, CheckedAtOnce = 10_000;

    private readonly Argument<string> _prompts = new("prompts")
    {
        Description =
            "A JSON Lines file. Each row has a \"prompt\": a string, or a list of {role, content}. An \"id\" is copied to the result.",
    };
    private readonly Option<int> _samples = CommonOptions.Samples("Completions per prompt.", 16);
    private readonly Option<string?> _model =
        new("--model") { Description = "A run, a model folder or an adapter folder. The default is the newest completed run." };
    private readonly Option<string?> _output = new("--out")
    {
        Description = "The results file, with one JSON line per prompt. An unfinished file is continued. It is required without --detach.",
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
    private readonly ProbeOptions _probe = new();
    private readonly SteeringOptions _steering = new();
    private readonly SamplingChoices _sampling = new();
    private readonly PriorChoices _prior = new();
    private readonly ClusterChoice _cluster = new();
    private readonly DeviceOptions _device = new();

    public static Command Create()
    {
        var own = new SubmitCommand();
        var command = new Command("submit", "Answer a batch of prompts, each by a tournament among the model's own completions.")
        {
            own._prompts, own._samples, own._model, own._output, own._detach, own._template, own._judgeTemplate, own._graders.Option,
        };
        own._probe.AddTo(command);
        own._cluster.AddTo(command);
        own._device.AddTo(command);
        own._sampling.AddTo(command);
        command.Add(own._stop);
        own._steering.AddTo(command);
        own._prior.AddTo(command);
        command.SetAction((parse, cancellation) => (parse.GetValue(own._detach), parse.GetValue(own._output)) switch
        {
            (false, null) => throw new UserError("Option '--out' is required."),
            (false, { } output) => own.Answer(parse, output, cancellation),
            (true, null) => own.HandOver(parse, cancellation),
            _ => throw new UserError("--detach and --out contradict each other: 'results ID --out FILE' fetches the answers later"),
        });
        return command;
    }

    private async Task<int> Answer(ParseResult parse, string output, CancellationToken cancellation)
    {
        var cluster = _cluster.Resolve(parse);
        var graders = _graders.Resolve(parse, cluster);
        var device = GraderOption.Register(_device.Resolve(parse, cluster), graders);
        var file = OutputFile.Check(output, parse.GetValue(_prompts));
        var report = new DataReport();
        var rows = Read(parse, report).ToList();
        Say(report);
        var prompts = rows.Select(r => r.Prompt).ToList();
        var model = ModelOf(parse, graders);
        Check(model, prompts);
        var submission = new Submission(prompts, model, model.Sampling, parse.GetValue(_samples), parse.GetValue(_sampling.Seed),
            model.Prior, file)
        {
            Ids = [.. rows.Select(r => r.Id)],
        };
        return await SubmissionView.Run(submission, prompts.Count, file, model.Name,
            () => Session.Open(cluster, device, parse.GetValue(CommandLineProgram.Verbose)), cancellation);
    }

    // The file is read twice, to check it and to send it, so that it need not fit into memory.
    private async Task<int> HandOver(ParseResult parse, CancellationToken cancellation)
    {
        var cluster = _cluster.OrLocal(parse);
        _ = _device.Resolve(parse, cluster);
        var path = parse.GetValue(_prompts)!;
        var model = ModelOf(parse, _graders.Resolve(parse, cluster));
        var report = new DataReport();
        var count = Check(model, Read(parse, report).Select(row => row.Prompt));
        Say(report);
        var samples = parse.GetValue(_samples);
        var name = NamedModel.ShortName(parse.GetValue(_model) ?? NamedModel.NewestRun());
        var plan = BatchPlan.Of(new BatchModel(name, model, samples)) with { Seed = parse.GetValue(_sampling.Seed) };
        await using var session = await Session.Connect(cluster);
        var lines = Read(parse, new DataReport())
            .Select(row => new BatchPrompt(PromptTurn.Of(row.Prompt), row.Id) { Row = row.Prompt[^1].Row }.ToJson());
        var input = await session.Grains.Upload(NamedModel.ShortName(path), "", DateTimeOffset.UtcNow, lines.ToAsyncEnumerable(),
            cancellation);
        var id = JobIds.NewBatch();
        try
        {
            if (input.Lines != count)
                throw new UserError($"{path} changed while it was read, or is a pipe: --detach needs a file");
            await session.Grains.GetGrain<IBatchGrain>(id).Start(new BatchRequest(input, $"best of {samples} by {name}", plan.ToJson()));
        }
        catch (Exception e) when (e is UserError or UnauthorizedAccessException)
        {
            await session.Grains.GetGrain<IStoredFileGrain>(input.Id).Delete();
            throw;
        }
        // The id alone is the output, for scripts.
        await Terminal.Data.WriteLineAsync(id);
        Notes.Say($"{count} prompts go to {name}; follow them with: {BatchCommands.Pasted(cluster, "watch", id)}");
        return RunExecutor.Succeeded;
    }

    private IEnumerable<(IReadOnlyList<Turn> Prompt, JsonElement? Id)> Read(ParseResult parse, DataReport report) =>
        parse.GetValue(_graders.Option) is [_, ..] ? PreferenceFiles.StreamPromptsWithRows(parse.GetValue(_prompts)!, report)
            : PreferenceFiles.StreamPromptsWithIds(parse.GetValue(_prompts)!, report);

    private SubmittedModel ModelOf(ParseResult parse, IReadOnlyList<GraderRecipe> graders)
    {
        var model = NamedModel.Resolve(parse.GetValue(_model), parse.GetValue(_template), parse.GetValue(_judgeTemplate));
        model = _probe.Resolve(parse).AppliedTo(_steering.Configured(parse, model).GradedBy(graders), parse.GetValue(_samples) > 1);
        var stop = parse.GetValue(_stop) ?? [];
        return model with
        {
            Sampling = _sampling.Resolve(parse, model.Sampling),
            Prior = _prior.Resolve(parse, model),
            Steering = _steering.Resolve(parse, model),
            Stop = stop.Contains("") ? throw new UserError("--stop: write at least one character") : stop,
        };
    }

    private static void Say(DataReport report)
    {
        foreach (var note in report.Notes)
            Notes.Say($"note: {note}");
    }

    // Returns the number of prompts.
    private static int Check(SubmittedModel model, IEnumerable<IReadOnlyList<Turn>> prompts)
    {
        var count = 0;
        var cut = new List<int>();
        foreach (var some in prompts.Chunk(CheckedAtOnce))
        {
            model.CheckRoles(some);
            cut.AddRange(model.CutPrompts(some, model.Sampling.MaxNewTokens).Select(place => count + place));
            count += some.Length;
        }
        if (cut.Count > 0)
            Notes.Say($"warning: {cut.Count} prompts are too long for the model and lose their beginning: "
                + $"index {string.Join(", ", cut.Take(CutsNamed))}{(cut.Count > CutsNamed ? ", …" : "")}");
        return count;
    }
}
