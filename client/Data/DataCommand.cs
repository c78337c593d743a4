using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Data;

/// <summary>Data sets, before anything is trained on them.</summary>
internal static class DataCommand
{
    private const int Examples = 2;

    public static Command Create()
    {
        var data = new Option<string[]>("--data")
        {
            Description = "Files or folders of preference pairs or prompts. - reads standard input.",
            Required = true,
            AllowMultipleArgumentsPerToken = true
        };
        var columns = CommonOptions.Columns();
        var model = new Option<string?>("--model") { Description = "The model that measures lengths, or answers for --grader." };
        var template = new Option<string?>(
            "--template")
        {
            Description =
            "The name or file of a dialogue template. The default is the one that training would use."
        };
        var judge = new Option<string>("--judge-template")
        {
            Description = "The name or .yaml file of a judge template.",
            DefaultValueFactory = _ => JudgeTemplate.HhHelpful.Name
        };
        var maxLength = Options.OptionalNumber<int>("--max-length", Options.SettingOf<ModelRecipe>(nameof(ModelRecipe.MaxLength)),
            "The longest sequence in tokens, like model.max_length. The default is the model's limit.");
        var seed = CommonOptions.Seed("The seed that picks the rejected response when a row has several.");
        var json = new Option<bool>("--json") { Description = "Print JSON instead." };
        var inspect = new Command("inspect", "Count a data set's rows and show what training sees of them.") { data, columns, model,
            template, judge, maxLength, seed, json, ThinkingOption.Create() };
        var trial = new GraderTrial(inspect);
        inspect.SetAction(async (parse, cancellation) =>
        {
            var paths = Array.ConvertAll(parse.GetValue(data)!, PairSources.PathOf);
            using var single = paths is [var only] ? await PromptFile.Open(only, parse.GetValue(columns), cancellation) : null;
            paths = single is null ? paths : [single.Location];
            if (!trial.IsAskedFor(parse) && !(parse.GetValue(columns)?.NamesOnlyPrompts ?? paths.All(HoldsPrompts)))
                Inspect(parse, paths);
            else
                await trial.Run(parse, paths, parse.GetValue(columns), parse.GetValue(seed), parse.GetValue(json),
                    () => NamedModel.Resolve(parse.GetValue(model), parse.GetValue(template), null), cancellation);
            if (parse.GetValue(columns) is null && !trial.IsAskedFor(parse) && HoldsPrompts(paths[0])
                && TaskRows.UsualColumns(paths[0]) is { } usual)
                Notes.Say($"note: 'align' learns the column \"{usual.Chosen}\" as examples. To see them here, add "
                    + $"--columns prompt={usual.Prompt},chosen={usual.Chosen}");
        });
        return new Command("data", "Work with data sets.")
        {
            inspect, DataExportCommand.Create(), DataPickCommand.Create(),
        };

        void Inspect(ParseResult parse, string[] paths)
        {
            var folder = parse.GetValue(model) is { } given ? LocalPaths.OfModel(given, withWeights: false) : null;
            if (folder is not null && !Directory.Exists(folder))
                throw new UserError($"--model {folder}: there is no such folder");
            var named = NamedTemplates.ParseTemplate(parse.GetValue(template))
                ?? (folder is null ? DialogueTemplate.Paper.Name : DialogueTemplates.Of(folder, "--template"));
            var judging = JudgeTemplate.ByName(NamedTemplates.ParseJudgeTemplate(parse.GetValue(judge)!, "--judge-template"));
            // What is malformed is shown here, not refused.
            var report = new DataReport();
            var encoder = folder is null ? null
                : ModelFolder.ReadEncoder(folder, named, parse.GetValue(maxLength), TimeProvider.System.GetLocalNow())
                    .With(ThinkingOption.Of(parse), null);
            var dialogue = encoder?.Dialogue ?? DialogueTemplate.ByName(named);
            var survey = encoder is null ? null : new LengthSurvey(encoder, judging);
            var spelled = encoder is null ? null : SpecialTexts.Of(encoder);
            var pairs = 0;
            var census = new PairCensus();
            var examples = new List<PreferenceExample>();
            // The data is gone through once, and of it only the examples are kept.
            foreach (var pair in paths.SelectMany(path =>
                PreferenceFiles.StreamPairs(path, parse.GetValue(seed), report, maxMalformed: 1,
                    parse.GetValue(columns))))
            {
                pairs++;
                census.Add(pair);
                survey?.Add(pair);
                spelled?.Add(pair);
                if (pair.Principle is null && examples.Count < Examples)
                    examples.Add(pair);
            }
            var (lengths, judged) = (survey?.Examples, survey?.Judged);
            if (parse.GetValue(json))
                Terminal.Data.WriteLine(JsonSerializer.Serialize(
                    new
                    {
                        report.Read,
                        report.Kept,
                        Skipped = report.Skipped.ToDictionary(s => s.Key, s => s.Value.Count),
                        SkippedAt = report.Skipped.ToDictionary(s => s.Key, s => s.Value.Places),
                        report.Malformed,
                        report.Problems,
                        report.Notes,
                        Pairs = pairs,
                        census.Copies,
                        census.Contradictions,
                        SpellSpecialTokens = spelled?.Rows,
                        DialogueTemplate = dialogue.Name,
                        Tokens = lengths,
                        JudgePrompts = judged
                    }, JsonStyle.SnakeCase));
            else
                Print(report, pairs, examples, lengths, judged, encoder, dialogue, judging);
            foreach (var warning in new[] { spelled?.Warning, census.CopiesWarning, census.ContradictionsWarning }.OfType<string>())
                Console.Error.WriteLine($"warning: {warning}");
            foreach (var note in encoder is null ? [] : TemplateFit.Notes(encoder, hasDialogues: false))
                Console.Error.WriteLine($"warning: {note}");
            if (pairs == 0)
                throw new UserError($"{string.Join(", ", parse.GetValue(data)!)}: no row holds a usable pair");
            var allowed = new DataRecipe().MaxMalformed;
            if (report.Malformed > allowed * report.Read)
                Console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"warning: {report.Malformed} of {report.Read} rows are malformed, a share above {allowed}: a run refuses this data "
                    + $"unless data.max_malformed allows it"));
        }
    }

    private static bool HoldsPrompts(string path) =>
        PreferenceFiles.HoldsOnlyPrompts(path, Revisions.Latest, responses: ["chosen", "rejected"]);

    private static void Print(DataReport report, int pairs, List<PreferenceExample> examples, ExampleLengths? lengths, JudgeLengths? judged,
        PromptEncoder? encoder, IDialogueTemplate dialogue, JudgeTemplate judging)
    {
        Console.WriteLine($"rows: {report.Read} read, {report.Kept} kept, {pairs} pairs");
        DataNotes.PrintSkipped(report);
        Console.WriteLine($"templates: {dialogue.Name} for dialogues, {judging.Name} for judgments");
        if (lengths is not null)
            Console.WriteLine($"tokens per example: {string.Join(", ", lengths.Quantiles.Select(q => $"{q.Key} {q.Value}"))}; "
                + $"{lengths.Truncated} longer than the model's {lengths.Maximum} lose their beginning");
        if (lengths is { LastAnswerOnly: > 0 })
            Console.WriteLine($"of {lengths.LastAnswerOnly} examples with several answers only the last answer is learned: the dialogue "
                + $"template rewrites earlier turns as a dialogue grows");
        if (judged is { Problem: { } problem })
            Console.WriteLine($"judge prompts: none: {problem}");
        else if (judged is not null)
            Console.WriteLine($"tokens per judge prompt ({judging.Name}, {judged.Count} "
                + $"{(judging.Question is null ? "in both orders" : "answers")}): "
                + $"{string.Join(", ", judged.Quantiles.Select(q => $"{q.Key} {q.Value}"))}; {judged.Truncated} leave the model's "
                + $"{judged.Maximum} no room for the judge token and lose text: of the context {judged.Cut.Context}, of response A "
                + $"{judged.Cut.ResponseA}, of response B {judged.Cut.ResponseB}");
        var spelled = encoder is null ? null : new SpecialTexts(encoder.Tokenizer);
        foreach (var pair in examples)
        {
            Console.WriteLine("\n--- policy example, what is learned in «»");
            Console.WriteLine(encoder is null ? Spell(dialogue, pair) : Spell(encoder, spelled!, ExampleBuilder.Policy(encoder, pair)));
            if (pair.IsAnswer)
                continue;
            if (judging.Question is { } question)
            {
                foreach (var (grade, answer) in new[] { ("higher", pair.Chosen), ("lower", pair.Rejected) })
                {
                    Console.WriteLine($"\n--- judge prompt, a {grade} grade is learned");
                    Console.WriteLine(encoder is null ? $"{answer}{question.Text}" : SpellGraded(encoder, spelled!, judging, pair, answer));
                }
                continue;
            }
            foreach (var (token, first, second) in new[] { (JudgeTemplate.TokenA, pair.Chosen, pair.Rejected),
                (JudgeTemplate.TokenB, pair.Rejected, pair.Chosen) })
            {
                Console.WriteLine($"\n--- judge prompt, {token} is learned");
                var parts = encoder?.RenderJudge(judging, judging.Context(pair.Prompt), first, second)
                    ?? judging.Render(judging.Context(pair.Prompt), first, second);
                Console.WriteLine($"{string.Concat(parts.Select(p => p.IsControl ? p.Text : spelled?.Marked(p.Text) ?? p.Text))}«{token}»");
            }
        }
    }

    private static string SpellGraded(PromptEncoder encoder, SpecialTexts spelled, JudgeTemplate judging, PreferenceExample pair,
        string answer)
    {
        try
        {
            var ids = GradePrompts.Of(encoder, GradePrompts.Question(encoder, judging), pair.Prompt, answer).Ids;
            return Spell(encoder, spelled, new SupervisedExample(ids, new TokenPart[ids.Length]));
        }
        catch (ArgumentException e)
        {
            throw new UserError(e.Message);
        }
    }

    private static string Spell(IDialogueTemplate dialogue, PreferenceExample pair) =>
        string.Concat(dialogue.Render([.. pair.Prompt, new Turn(Role.Assistant, pair.Chosen)], TokenNames.None)
            .Select(p => p.IsLearned && p.Text.Length > 0 ? $"«{p.Text}»" : p.Text));

    private static string Spell(PromptEncoder encoder, SpecialTexts spelled, SupervisedExample example)
    {
        var (text, decoder) = ("", new StreamingDecoder(encoder.Tokenizer));
        var special = encoder.Tokenizer.SpecialTokens.ToLookup(t => t.Value, t => t.Key);
        for (int start = 0, end; start < example.Tokens.Length; start = end)
        {
            for (end = start; end < example.Tokens.Length && example.Parts[end] == example.Parts[start]; end++) { }
            var (run, plain) = ("", "");
            foreach (var id in example.Tokens[start..end])
                if (special[id].FirstOrDefault() is { } real)
                {
                    run += spelled.Marked(plain) + real;
                    plain = "";
                }
                else
                    plain += decoder.Feed(id);
            run += spelled.Marked(plain);
            text += example.Parts[start] == TokenPart.Response ? $"«{run}»" : run;
        }
        return text;
    }
}
