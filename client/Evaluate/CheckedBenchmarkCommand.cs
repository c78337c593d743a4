using System.CommandLine;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Evaluation.Benchmarks;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Evaluate;

/// <summary><c>evaluate</c> for the benchmarks that a program checks, on a model or on a file of answers.</summary>
internal sealed class CheckedBenchmarkCommand(CheckedBenchmark benchmark)
{
    private const string AnswersFile = "answers.jsonl", VerdictsFile = "verdicts.jsonl";

    private readonly Option<string> _questions =
        new("--questions")
        {
            Description = $"A file of questions in {benchmark.Title}'s format. The default is "
                + $"{benchmark.Source[..benchmark.Source.LastIndexOf('/')]} from the Hugging Face hub."
        };
    private readonly Option<string?> _answers =
        new("--answers")
        {
            Description = "Score these answers without loading a model. Each row has \"response\", and \"prompt\" or \"key\"."
        };
    private readonly Option<string?> _baseline =
        new("--baseline") { Description = "Other answers to the same questions. The command prints the gain over them." };
    private readonly Option<string?> _output = new("--out")
    {
        Description = "The folder for answers, verdicts and figures. An unfinished folder is continued. The default is under evaluations/, "
            + "or none with --answers.",
    };
    private readonly Option<int> _samples =
        CommonOptions.Samples("With 1 the model answers greedily, as for model cards. More samples are drawn at temperature 0.7 and play a "
            + "tournament.", 1);
    private readonly Option<string?> _judgeTemplate = CommonOptions.JudgeTemplate();
    private readonly ModelOptions _model = new();
    private readonly SamplingChoices _sampling = new();
    private readonly PriorChoices _prior = new();

    private Option[] OfScoring => [_questions, _answers, _baseline, _output];

    private string ScoreFile => $"{benchmark.Name}.json";

    public static Command Create(CheckedBenchmark benchmark)
    {
        var own = new CheckedBenchmarkCommand(benchmark);
        var command = new Command(benchmark.Name, benchmark.About);
        foreach (var option in own.OfScoring.Concat([own._samples, own._judgeTemplate]))
            command.Add(option);
        own._model.AddTo(command);
        own._sampling.AddTo(command);
        own._prior.AddTo(command);
        command.SetAction(own.Run);
        return command;
    }

    private async Task<int> Run(ParseResult parse, CancellationToken cancellation)
    {
        var questions = benchmark.ReadQuestions(LocalPaths.OfData(parse.GetValue(_questions) ?? benchmark.Source));
        InstructionScore? ScoreOf(string? file) => file is null ? null : new(questions, Ifeval.ReadResponses(file, questions));
        if (parse.GetValue(_answers) is not null && parse.CommandResult.Command.Options.Except(OfScoring)
            .FirstOrDefault(o => parse.GetResult(o) is { Implicit: false }) is { } unused)
            throw new UserError($"--answers and {unused.Name} contradict each other: given answers are scored without a model");
        var answerer = parse.GetValue(_answers) is null ? AnswererOf(parse) : null;
        var baseline = ScoreOf(parse.GetValue(_baseline));
        var asked = string.Join('\n', questions.Select(q => (q.Key, q.Prompt)));
        string FolderOf(Answerer of) =>
            Path.Combine("evaluations", $"{benchmark.Name}-{Answerer.HashOf(of.Job + asked)[..8]}");
        var folder = parse.GetValue(_output) ?? (answerer is null ? null
            : FolderOf(Directory.Exists(FolderOf(answerer.Earlier)) ? answerer.Earlier : answerer));
        if (folder is not null)
            Prepare(folder, parse);
        var score = ScoreOf(parse.GetValue(_answers)) ?? await Ask(parse, questions, answerer!, folder!, cancellation);
        if (score is null)
            return RunExecutor.Cancelled;
        Print(score, baseline);
        if (folder is null)
            return RunExecutor.Succeeded;
        AtomicFolder.WriteFile(Path.GetFullPath(Path.Combine(folder, VerdictsFile)),
            string.Concat(score.Verdicts.Select(v => JsonSerializer.Serialize(v, PromptResult.Json) + "\n")));
        AtomicFolder.WriteFile(Path.GetFullPath(Path.Combine(folder, ScoreFile)),
            JsonSerializer.Serialize(score, PromptResult.IndentedJson));
        Console.WriteLine($"{(answerer is null ? "" : "answers, ")}verdicts and figures are in {folder}");
        return RunExecutor.Succeeded;
    }

    private Answerer AnswererOf(ParseResult parse)
    {
        var (model, samples) = (_model.Resolve(parse, parse.GetValue(_judgeTemplate)), parse.GetValue(_samples));
        var sampling = _sampling.Resolve(parse, benchmark.Sampling(samples));
        if (samples > 1 && sampling.Temperature == 0)
            throw new UserError($"--samples {samples} at --temperature 0 would all be the same: leave one of the two out");
        Console.WriteLine($"model: {model.Name}");
        Console.WriteLine($"{(sampling.Temperature == 0 ? "greedy" : $"temperature {sampling.Temperature}")}, at most "
            + $"{sampling.MaxNewTokens} new tokens{(samples > 1 ? $", tournament of {samples}" : "")}");
        return new Answerer(model.Uncut(), sampling, samples, parse.GetValue(_sampling.Seed), _prior.Resolve(parse, model));
    }

    private void Prepare(string folder, ParseResult parse)
    {
        _ = OutputPlace.Folder(folder);
        Directory.CreateDirectory(folder);
        foreach (var name in new[] { VerdictsFile, ScoreFile })
            _ = OutputFile.Check(Path.Combine(folder, name), parse.GetValue(_questions), parse.GetValue(_answers),
                parse.GetValue(_baseline));
    }

    // Null where it was stopped.
    private async Task<InstructionScore?> Ask(ParseResult parse, IReadOnlyList<Question> questions, Answerer answerer, string folder,
        CancellationToken cancellation)
    {
        var (file, cluster) = (Path.Combine(folder, AnswersFile), _model.Cluster.Resolve(parse));
        if (answerer.CutPrompts(questions.Select(q => new Turn[] { new(Role.User, q.Prompt) })) is [var first, ..] cut)
            await Console.Error.WriteLineAsync($"warning: {cut.Count} prompts, such as key {questions[first].Key}, are too long for the "
                + "model and lose their beginning");
        try
        {
            var sheet = new AnswerSheet([.. questions.Select(q => (q.Key, q.Prompt))], answerer, file);
            var answers = await SheetView.Complete(benchmark.Title, sheet,
                () => Session.Open(cluster, _model.Device.Resolve(parse, cluster), parse.GetValue(CommandLineProgram.Verbose)),
                    cancellation);
            return new InstructionScore(questions, SheetAnswer.FinalsOf(answers));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            Console.WriteLine($"stopped: the answers so far are in {file}; the same command goes on");
            return null;
        }
    }

    private static void Print(InstructionScore score, InstructionScore? baseline)
    {
        Console.WriteLine($"\n{"kind of instruction",-46}{"count",6}{"strict",8}{"95 %",11}{"loose",7}");
        foreach (var (kind, count, strict, loose) in score.Kinds)
            Console.WriteLine($"{kind,-46}{count,6}{strict.Mean,8:0.00}  {strict.Low:0.00}–{strict.High:0.00}{loose.Mean,7:0.00}");
        Console.WriteLine($"\n{$"{score.Prompts} prompts, {score.Instructions} instructions",-34}{"accuracy",8}{"95 %",15}");
        foreach (var (name, accuracy) in new[]
        {
            ("prompt-level strict", score.PromptStrict), ("instruction-level strict", score.InstructionStrict),
            ("prompt-level loose", score.PromptLoose), ("instruction-level loose", score.InstructionLoose),
            ("strict mean, as on model cards", score.StrictMean),
        })
            Console.WriteLine($"{name,-34}{accuracy.Mean,8:0.0000}  {accuracy.Low:0.0000}–{accuracy.High:0.0000}");
        if (baseline is not null && score.GainOver(baseline) is var gain)
            Console.WriteLine($"{"its gain over the baseline",-34}{gain.Mean,8:0.0000}  {gain.Low:0.0000} to {gain.High:0.0000}");
        Console.WriteLine($"\nanswers have {score.MeanWords:0} words on average; {score.Looping.Mean * 100:0} % repeat themselves");
        Console.WriteLine($"{score.Echoing.Mean * 100:0.0} % are echoes: they copy the prompt and add almost nothing");
    }
}
