using System.CommandLine;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Evaluation.Benchmarks;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Settings;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Client.Evaluate;

/// <summary><c>evaluate</c> for the benchmarks that need a judge.</summary>
internal sealed class BenchmarkCommand(JudgedBenchmark benchmark)
{
    private readonly List<Option<string?>> _files = [.. benchmark.FileOptions.Select(o =>
        new Option<string?>(o.Key) { Description = o.Value })];
    private readonly Option<string[]> _models = new("--model") { Description = "A run or folder that is to answer. It may be repeated." };
    private readonly Option<string[]> _answers =
        new("--answers") { Description = "Existing answers to judge, in the benchmark's format. It may be repeated." };
    private readonly Option<string[]> _judgments =
        new("--judgments") { Description = "Existing judgments to score, in the benchmark's format. It may be repeated." };
    private readonly Option<string?> _baseline = new(JudgedBenchmark.BaselineOption)
    {
        Description = "What to compare with: a file of answers, or a run or folder that answers with one sample."
    };
    private readonly Option<int> _samples =
        CommonOptions.Samples("Samples per question, of which the model picks one by tournament. Greedy questions get one.", 1);
    private readonly Option<int?> _limit =
        Options.OptionalNumber<int>("--limit", new SettingAttribute("Use only the first questions.") { AtLeast = 1 });
    private readonly Option<string?> _output =
        new("--out") { Description = "The folder for answers, judgments and figures. An unfinished folder is continued." };
    private readonly Option<string?> _template = CommonOptions.Template();
    private readonly JudgeOptions _judge = new("A run, a model folder or an OpenAI-compatible endpoint (https://HOST/v1).",
        isRequired: false);
    private readonly ClusterChoice _cluster = new();
    private readonly DeviceOptions _device = new();
    private readonly SamplingChoices _sampling = new();
    private readonly PriorChoices _prior = new();

    public static Command Evaluate()
    {
        var command = new Command("evaluate", "Measure a model by a public benchmark.");
        foreach (var benchmark in CheckedBenchmark.All)
            command.Add(CheckedBenchmarkCommand.Create(benchmark));
        foreach (var benchmark in JudgedBenchmark.All)
            command.Add(new BenchmarkCommand(benchmark).Create());
        return command;
    }

    private Command Create()
    {
        var command = new Command(benchmark.Name, benchmark.About) { _models, _answers, _judgments, _samples, _limit, _output, _template };
        command.Add(ThinkingOption.Create());
        _files.ForEach(command.Add);
        if (benchmark.IsPairwise)
            command.Add(_baseline);
        _judge.AddTo(command);
        _cluster.AddTo(command);
        _device.AddTo(command);
        _sampling.AddTo(command);
        _prior.AddTo(command);
        command.SetAction(Run);
        return command;
    }

    private async Task<int> Run(ParseResult parse, CancellationToken cancellation)
    {
        foreach (var option in _files.Append(_baseline).Where(option => parse.GetValue(option) is not null))
            benchmark.Files[option.Name] = parse.GetValue(option)!;
        var folder = parse.GetValue(_output) is { } named ? OutputPlace.Folder(named) : null;
        var marks = (parse.GetValue(_judgments) ?? []).SelectMany(file => PreferenceFiles.ReadRows(file, benchmark.MarkOf)).ToList();
        try
        {
            if (marks.Count == 0 || parse.GetValue(_judge.Judge) is not null || parse.GetValue(_models) is [_, ..]
                || parse.GetValue(_answers) is [_, ..])
                marks.InsertRange(0, await Measure(parse, folder, [.. marks.Select(mark => mark.Model).Distinct()], cancellation));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            Console.WriteLine($"stopped: what is done is in {folder}; the same command goes on");
            return RunExecutor.Cancelled;
        }
        var scores = BenchmarkScore.Of(benchmark, marks);
        BenchmarkView.Print(scores);
        if (folder is not null)
        {
            AtomicFolder.WriteFile(Path.Combine(Directory.CreateDirectory(folder).FullName, $"{benchmark.Name}.json"),
                JsonSerializer.Serialize(scores, PromptResult.IndentedJson));
            Console.WriteLine($"\neverything is in {parse.GetValue(_output)}");
        }
        return scores.Find(score => score.Figures.Count == 0) is not { } unjudged ? RunExecutor.Succeeded
            : throw new UserError($"no judgment of {unjudged.Model} has a verdict or rating: read them, or name a stronger judge");
    }

    private async Task<IReadOnlyList<Mark>> Measure(ParseResult parse, string? folder, List<string> scored, CancellationToken cancellation)
    {
        if (parse.GetValue(_judge.Judge) is not { } judgeNamed || folder is null)
            throw new UserError("name the judge with --judge and a folder with --out, or score existing judgments with --judgments");
        var judge = _judge.Resolve(parse, null);
        if (judge.Source == JudgeSource.Oracle)
            throw new UserError("--judge oracle: the oracle knows only the built-in world's prompts; name a model or an endpoint as judge");
        List<OpenQuestion> questions = [.. benchmark.ReadQuestions().Take(parse.GetValue(_limit) ?? int.MaxValue)];
        var prepared = benchmark.Prepare(questions, isEndpoint: judge.Source.Endpoint is not null);
        if (prepared.Length > 0 && parse.GetValue(_judge.Templates) is [_, ..])
            throw new UserError("--judge-template: this judge is asked with FastChat's prompts; leave it out, or use --judge-prompts");
        var cluster = _cluster.Resolve(parse);
        await using var session = new LazySession(cluster, _device.Resolve(parse, cluster), parse.GetValue(CommandLineProgram.Verbose));
        Task? trial = null;
        async Task<IGrainFactory> Grains()
        {
            await (trial ??= BenchmarkJudge.Try(judge, cancellation));
            return await session.Grains();
        }
        var job = new BenchmarkJob(benchmark, questions, folder, Grains, new ProgressLines(Console.Out), cancellation);

        // Everything is found and checked before any model answers.
        string[] files = parse.GetValue(_answers) ?? [], models = parse.GetValue(_models) ?? [];
        List<Side> sides = [.. (files.Length + models.Length == 0 ? [NamedModel.NewestRun()] : models)
            .Select(model => Answering(parse, job, model, parse.GetValue(_samples))), .. files.Select(Given)];
        var baseline = !benchmark.IsPairwise ? null : (parse.GetValue(_baseline) ?? benchmark.UsualBaseline) switch
        {
            null => throw new UserError("name what to compare with by --baseline: a file of answers, a run or a model folder"),
            var path when File.Exists(path) => Given(path),
            var model => Answering(parse, job, model, samples: 1),
        };
        if (sides.Append(baseline).OfType<Side>().Select(side => side.Name).Concat(scored.Select(name => name.Split(" against ")[0]))
            .CountBy(JudgedBenchmark.FileName).FirstOrDefault(name => name.Value > 1).Key is { } twice)
            throw new UserError($"two models are called {twice}: give their folders or files different names");

        var contestants = new List<Contestant>();
        foreach (var side in sides)
            contestants.Add(await side.Answers());
        return await job.Judge(contestants, baseline is null ? null : await baseline.Answers(), judge,
            judge.Source.Endpoint?.Model ?? NamedModel.ShortName(judgeNamed), prepared);

        Side Given(string file)
        {
            var given = benchmark.ReadAnswers(file, questions);
            return new Side(given.Name, () => Task.FromResult(given));
        }
    }

    private Side Answering(ParseResult parse, BenchmarkJob job, string named, int samples)
    {
        var model = NamedModel.Resolve(named, parse.GetValue(_template), null).Uncut().Thinking(ThinkingOption.Of(parse));
        var (name, prior) = (NamedModel.ShortName(named) + (samples > 1 ? $"-best-of-{samples}" : ""), _prior.Resolve(parse, model));
        return new Side(name, () => job.Answer(name, usual =>
        {
            // A question that the benchmark decodes greedily stays greedy, and then has nothing to choose from (appendix A.4).
            var sampling = _sampling.Resolve(parse, usual);
            sampling = usual.Temperature == 0 ? sampling with { Temperature = 0 } : sampling;
            return new Answerer(model, sampling, sampling.Temperature == 0 ? 1 : samples, parse.GetValue(_sampling.Seed), prior);
        }));
    }

    private sealed record Side(string Name, Func<Task<Contestant>> Answers);
}
