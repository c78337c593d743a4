using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Graders;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Evaluation.Comparisons;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.World;

namespace SelfJudge.Client.Evaluate;

/// <summary>Two policies answer the same prompts, and a named judge compares their answers in both orders.</summary>
internal static class CompareCommand
{
    private const string World = "world";
    private const double MostWithoutVerdict = 0.05;

    public static Command Create()
    {
        var a = new Argument<string>(
            "a")
        {
            Description =
            "A run, a model or adapter folder, or a file of answers: the output of 'submit', or rows of {\"prompt\", \"answer\"}."
        };
        var b = new Argument<string>("b") { Description = "The other side, in any of the same forms." };
        var prompts = new Option<string?>(
            "--prompts")
        {
            Description =
            "A data file whose rows have a \"prompt\", or 'world' for the built-in world's test prompts. The default "
                + "is the prompts "
            + "of the first file of answers."
        };
        var judge = new JudgeOptions(
            "A run, a model folder, an OpenAI-compatible endpoint (https://HOST/v1), or 'oracle' for prompts of the built-in world.",
            isRequired: false);
        var graders = new GraderOption("A reward function that judges, in place of --judge.");
        var template = CommonOptions.Template();
        var inconsistent = Options.Choice("--inconsistent",
            "How to count a pair when the judge's two orders disagree: as a tie, or by the mean over both orders.",
            Options.NamesOf<InconsistentPairs>(), "tie");
        var samples = CommonOptions.Samples("Samples per prompt. With several, the model answers with the winner of its own "
            + "tournament.", 1);
        var limit = Options.OptionalNumber<int>("--limit", new SettingAttribute("The maximum number of prompts.") { AtLeast = 1 });
        var output = new Option<string>(
            "--out")
        {
            Description =
            "The results file: one JSON line per prompt, then a summary. An unfinished file is continued.",
            Required = true
        };
        var json = new Option<bool>("--json") { Description = "Print the summary as JSON, and nothing else." };
        var strength = StrengthOption.Create(meaning: "Scale the adapter of each side that has one.");
        var strengthOfB = StrengthOption.Create("--strength-b", "Another strength for the second side.");
        var cluster = new ClusterChoice();
        var device = new DeviceOptions();
        var sampling = new SamplingChoices();
        var prior = new PriorChoices();
        var command = new Command("compare", "Compare two policies' answers to the same prompts by a judge.") { a, b, prompts };
        judge.AddTo(command);
        Array.ForEach<Option>([graders.Option, inconsistent, template, ThinkingOption.Create(), samples, limit, output, json], command.Add);
        command.Add(strength);
        command.Add(strengthOfB);
        cluster.AddTo(command);
        device.AddTo(command);
        sampling.AddTo(command);
        prior.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            var rule = Enum.Parse<InconsistentPairs>(parse.GetValue(inconsistent)!, ignoreCase: true);
            string?[] inputs = [parse.GetValue(a), parse.GetValue(b), parse.GetValue(prompts)];
            var file = OutputFile.CheckLines(parse.GetValue(output)!, inputs);
            var sides = new[] { ComparedPolicy.Resolve(parse.GetValue(a)!, parse.GetValue(template)),
                ComparedPolicy.Resolve(parse.GetValue(b)!, parse.GetValue(template)) };
            sides = ComparedPolicy.AtStrength(sides[0], sides[1], parse.GetValue(strength), parse.GetValue(strengthOfB));
            sides = Array.ConvertAll(sides, side => side with { Model = side.Model?.Thinking(ThinkingOption.Of(parse)) });
            foreach (var (i, _) in sides.Index().Where(s => s.Item.Model is not null))
                OutputFile.Check(ComparisonJob.AnswersOf(file, "ab"[i]), inputs);
            var called = cluster.Resolve(parse);
            var graded = graders.ResolveForRequests(parse, called);
            var named = (parse.GetValue(judge.Judge), graded) switch
            {
                (null, []) => throw new UserError("Option '--judge' is required."),
                (null, _) => judge.WithLimits(parse, NamedJudge.Of(graded)),
                (_, []) => judge.Resolve(parse, parse.GetValue(template)),
                _ => throw new UserError("--judge and --grader contradict each other: name one of them"),
            };
            var asked = Prompts(parse.GetValue(prompts), sides, withRows: graded.Count > 0)
                .Take(parse.GetValue(limit) ?? int.MaxValue).ToList();
            if (named.Source == JudgeSource.Oracle && asked.Find(p => OracleJudge.Find(p) is null) is { } foreign)
                throw new UserError($"--judge oracle: the oracle knows only the built-in world's prompts, and '{foreign[^1].Content}' is "
                    + $"not one of them; name a model or an endpoint as judge");
            GraderSet.CheckRows(graded, asked);
            var isSelection = parse.GetValue(prompts) is not null || parse.GetValue(limit) is not null;
            foreach (var warning in sides.SelectMany(side => side.Warnings(asked, isSelection)).ToList())
                await Console.Error.WriteLineAsync($"warning: {warning}");
            foreach (var side in sides)
                side.Model?.CheckRoles(asked);
            var options = sides.Select(s => s.Model is null ? null : sampling.Resolve(parse, s.Model.Sampling)).ToList();
            if (options is [{ } first, { } second] && first != second)
                await Console.Error.WriteLineAsync(
                    $"note: the two are sampled differently, as their recipes say (A: {Said(first)}; B: {Said(second)}); "
                    + "--temperature, --top-p, --top-k and --max-new-tokens set both");
            var priors = sides.Select(s => s.Model is null ? new MatchPrior() : prior.Resolve(parse, s.Model)).ToList();
            using var work = new ComparisonJob(sides, options, priors, named, rule, asked, parse.GetValue(samples),
                parse.GetValue(sampling.Seed), file, new ProgressLines(parse.GetValue(json) ? Console.Error : Console.Out));
            await using var session =
                new LazySession(called, ClusterGraders.Register(device.Resolve(parse, called), graded),
                parse.GetValue(CommandLineProgram.Verbose));
            var result = await work.Run(session.Grains, cancellation);
            if (result is null)
                return RunExecutor.Cancelled;
            if (result.Result.NoVerdicts > MostWithoutVerdict * result.Result.Prompts)
                await Console.Error.WriteLineAsync($"warning: {result.Result.NoVerdicts} of {result.Result.Prompts} pairs have no verdict, "
                    + $"more than {MostWithoutVerdict * 100:0} %: the win rate of the rest may be biased");
            if (parse.GetValue(json))
                Terminal.Data.WriteLine(result.ToJson());
            else
                ComparisonView.Print(result, file);
            // Identical answers tie without the judge.
            var isUnjudged = result.Result is { NoVerdicts: > 0 } all && all.NoVerdicts + all.Identical == all.Prompts;
            return !isUnjudged ? RunExecutor.Succeeded
                : throw new UserError($"the judge gave no verdict on any pair: read {file}, and name another judge and file");
        });
        return command;
    }

    private static string Said(SamplingOptions sampling) =>
        $"temperature {sampling.Temperature}, top-p {sampling.TopP}, top-k {sampling.TopK}, {sampling.MaxNewTokens} tokens";

    private static IEnumerable<IReadOnlyList<Turn>> Prompts(string? named, ComparedPolicy[] sides, bool withRows) => named switch
    {
        World => WorldOf(sides).Prompts.Test.Select(WorldTrainingData.ToTurns),
        not null when withRows => PreferenceFiles.StreamPromptsWithRows(named, new DataReport()).Select(row => row.Prompt).ToList(),
        not null => PreferenceFiles.ReadPrompts(named),
        null => sides.FirstOrDefault(s => s.Model is null)?.Answers.Select(x => x.Prompt)
            ?? throw new UserError("name the prompts that the two models are to answer with --prompts FILE, or --prompts world"),
    };

    // Models that know other words too, and files of answers, are asked about the first one.
    private static BuiltInWorld WorldOf(ComparedPolicy[] sides)
    {
        var known = sides.Select(s => s.Model?.FindWorld()).OfType<BuiltInWorld>().Distinct().ToList();
        return known.Count < 2 ? known.FirstOrDefault(BuiltInWorld.Meadow)
            : throw new UserError($"--prompts world: {sides[0].Name} knows the words of the built-in world {known[0]} alone, and "
                + $"{sides[1].Name} those of {known[1]}");
    }
}
