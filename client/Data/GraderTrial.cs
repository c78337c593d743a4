using System.CommandLine;
using System.Diagnostics;
using SelfJudge.Answering.Graders;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Sessions;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Client.Data;

/// <summary><c>data inspect</c> for prompts. With graders, it samples answers to a few rows and shows their scores.</summary>
internal sealed class GraderTrial
{
    private readonly GraderOption _graders = new("A reward function to try on the model's answers to a few rows.");
    private readonly Option<int> _rows = Options.Number("--rows", new SettingAttribute("The rows that --grader tries.") { AtLeast = 1 }, 3);
    private readonly Option<int> _samples = CommonOptions.Samples("The answers to each of them.", 4);

    private readonly Option<int> _tokens =
        Options.Number("--max-new-tokens", new SettingAttribute("Their greatest length.") { AtLeast = 1, AtMost = 1 << 20 }, 128);

    private readonly DeviceOptions _device = new();

    public GraderTrial(Command inspect)
    {
        Array.ForEach<Option>([_graders.Option, _rows, _samples, _tokens], inspect.Add);
        _device.AddTo(inspect);
    }

    public bool IsAskedFor(ParseResult parse) => parse.GetValue(_graders.Option) is [_, ..];

    public async Task Run(ParseResult parse, string[] paths, ColumnPaths? columns, ulong seed, bool asJson, Func<SubmittedModel> model,
        CancellationToken cancellation)
    {
        var graders = _graders.Resolve(parse, null);
        var report = new DataReport();
        var prompts = SpilledRows.Prompts(
            paths.SelectMany(path => PreferenceFiles.StreamPrompts(path, report, 1, Revisions.Latest, withRows: true, columns)));
        report.Check(prompts.Count == 0 ? 0 : 1);
        GraderSet.CheckRows(graders, prompts);
        var chosen = CounterRandom.Permutation(prompts.Count, seed).Take(parse.GetValue(_rows)).Order().Select(i => prompts[i]).ToList();
        // A model that cannot be used is reported, even if no grader needs its answers.
        if (graders.Count == 0 && parse.GetResult("--model") is { Tokens.Count: > 0 })
            model().CheckRoles(chosen);
        var tried = graders.Count == 0 ? []
            : await Try(parse, graders, model().Thinking(ThinkingOption.Of(parse)), chosen, seed, cancellation);
        if (asJson)
        {
            var skipped = report.Skipped.ToDictionary(reason => reason.Key, reason => reason.Value.Count);
            JsonOption.Print(new { report.Read, report.Kept, skipped, report.Malformed, report.Problems, report.Notes, Pairs = 0, tried });
            return;
        }

        Console.WriteLine($"rows: {report.Read} read, {report.Kept} kept as prompts");
        DataNotes.PrintSkipped(report);
        Array.ForEach(tried, Print);
        Console.WriteLine(graders.Count == 0 ? "they have no pairs; --model and --grader try a reward function on them"
            : $"\nthe scores tell the answers apart in {tried.Count(row => row.Differs)} of {tried.Length} rows; only such rows teach");
    }

    private static void Print(TriedRow row)
    {
        Console.WriteLine($"\n--- {row.Prompt}\ngraded in {Amounts.Time(row.Seconds)}");
        foreach (var (text, isCut, scores) in row.Answers)
            Console.WriteLine($"  {string.Join(", ", scores.Select(score => $"{score.Key} {score.Value?.ToString("G4") ?? "no score"}"))}"
                + $"{(isCut ? " (cut off)" : "")}\n    {text.ReplaceLineEndings("\n    ")}");
    }

    private async Task<TriedRow[]> Try(ParseResult parse, List<GraderRecipe> graders, SubmittedModel model,
        List<IReadOnlyList<Turn>> prompts, ulong seed, CancellationToken cancellation)
    {
        using var set = new GraderSet(graders);
        await using var loaded = await ModelSession.Open(model with { Probe = null }, null, _device.Resolve(parse, null),
            parse.GetValue(CommandLineProgram.Verbose));
        var sampled = await Task.WhenAll(prompts.Select((prompt, i) => loaded.Client.Sample(prompt, parse.GetValue(_samples),
            Seeds.Derive(seed, i), model.Sampling with { MaxNewTokens = parse.GetValue(_tokens) }, cancellation)));
        var rows = new List<TriedRow>();
        foreach (var (prompt, answers) in prompts.Zip(sampled, (prompt, response) => (prompt, response.Completions)))
        {
            var clock = Stopwatch.StartNew();
            var scores = await set.Score(new Candidates(prompt, [.. answers.Select(answer => answer.GradedText())])
            {
                Ids = new SampledIds([], [.. answers.Select(answer => answer.Ids)]),
            }, cancellation);
            rows.Add(new TriedRow(prompt[^1].Content, clock.Elapsed.TotalSeconds, scores.Differ, [.. answers.Select((answer, i) =>
                new TriedAnswer(answer.Text, answer.Finish == Preferences.Sampling.FinishReason.Length, scores.Of(i)))]));
        }

        return [.. rows];
    }

    private sealed record TriedRow(string Prompt, double Seconds, bool Differs, TriedAnswer[] Answers);

    private sealed record TriedAnswer(string Text, bool IsCut, Dictionary<string, double?> Scores);
}
