using System.Diagnostics;
using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Answering.Models;
using SelfJudge.Answering.Replies;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Demo;

/// <summary>The folder of a demo, and the work that fills it. What it holds already is not made again.</summary>
internal sealed class DemoFolder(string root, DemoPlan plan, DeviceChoice device, bool verbose, IDemoView view,
    CancellationToken cancellation)
{
    // Every token of the template is paid for twice in every match.
    private const string ShortTemplate = """
        name: brief
        user: "{content}"
        text: "{context}\n\nAnswer A:\n{response_a}\n\nAnswer B:\n{response_b}\n\nThe instructions are kept better by "
        """;

    public DemoPlan Plan => plan;

    public string In(string name) => Path.Combine(root, name);

    /// <exception cref="UserError">The folder holds another demo.</exception>
    public void Open()
    {
        // Without --align the file stays as earlier versions wrote it, so that their folders go on.
        var said = JsonSerializer.Serialize<object>(plan.Aligns ? new { plan.Model, plan.Seed, plan.IsQuick, plan.Settings, plan.Aligns }
            : new { plan.Model, plan.Seed, plan.IsQuick, plan.Settings }, PromptResult.IndentedJson);
        if (File.Exists(In("demo.json")) && File.ReadAllText(In("demo.json")) != said)
            throw new UserError($"{root} holds a demo with another --model, --seed, --quick, --align or --set (see its demo.json): give "
                + "the same ones, or name another folder with --out");
        foreach (var part in new[] { "answers", "data", "merged", "seconds" })
            Directory.CreateDirectory(In(part));
        AtomicFolder.WriteFile(In("demo.json"), said);
        if (!plan.Aligns)
            AtomicFolder.WriteFile(In("judge.yaml"), ShortTemplate);
    }

    public ulong SeedOf(string purpose) => Seeds.Derive(plan.Seed, purpose);

    /// <summary>What the answers of a phase took, in all executions that were not killed.</summary>
    public double SecondsOf(string phase) =>
        File.Exists(In($"seconds/{phase}")) && double.TryParse(File.ReadAllText(In($"seconds/{phase}")), out var seconds) ? seconds : 0;

    /// <summary>What the steps of a stage took.</summary>
    public double StepSecondsOf(string phase) => RunResult.Load(new RunFolder(In(phase)).Result).Stages[0].Seconds;

    /// <summary>Has the model as it came answer everyday requests.</summary>
    public async Task<ExerciseMaker> Draft(ExerciseSplit split, int count)
    {
        var requests = EverydayRequests.Of(split, count, SeedOf("requests"));
        var answers = await Answer($"drafts-{split}".ToLowerInvariant(), plan.Model,
            [.. requests.Select((r, i) => new Question(i, r.Request, []))], plan.Sampling, 1, isJudged: false);
        return new ExerciseMaker(requests.Zip(answers, (request, answer) => request with { Text = answer.Final() }), split)
        { KeepsSentences = plan.Aligns };
    }

    public async Task<IReadOnlyList<SheetAnswer>> Answer(string phase, string model, IReadOnlyList<Question> questions,
        SamplingOptions sampling, int samples, bool isJudged)
    {
        // One answer needs no judge. It is then the same job as for 'evaluate ifeval'.
        var answering = samples == 1 ? NamedModel.Resolve(model, null, null) : Resolve(model);
        var answerer = new Answerer(answering, sampling, samples, plan.Seed, new MatchPrior());
        var sheet = new AnswerSheet([.. questions.Select(q => (q.Key, q.Prompt))], answerer, In($"answers/{phase}.jsonl"), isJudged);
        if (sheet.ReadDone() < sheet.Count)
            await Timed(phase, () => view.Answer(phase, sheet, cancellation));
        return sheet.Answers;
    }

    /// <summary>Runs a stage on exercises, of which Self-Judge is given the prompts alone. Returns its model as whole weights.</summary>
    /// <exception cref="UserError">The run failed.</exception>
    public async Task<string> Train(string phase, string stage, string model, Func<IEnumerable<Exercise>> exercises, int? steps = null) =>
        Merged(phase, model, await Run(phase, () => NewRecipe(phase, stage, model, exercises(), steps)));

    /// <summary>Completes the run of a phase, and returns its recipe.</summary>
    /// <param name="newRecipe">Is called only if the run has not begun.</param>
    /// <exception cref="UserError">The run failed.</exception>
    public async Task<Recipe> Run(string phase, Func<Recipe> newRecipe)
    {
        var run = new RunFolder(In(phase));
        if (!File.Exists(run.Recipe))
            Console.WriteLine($"\n{phase}");
        var recipe = File.Exists(run.Recipe) ? run.LoadRecipe() : newRecipe();
        cancellation.ThrowIfCancellationRequested();
        return File.Exists(run.Result) || await view.Train(recipe, run, cancellation) ? recipe
            : throw new UserError($"the demo ended at {phase}");
    }

    /// <summary>The model of a finished run of one stage, as whole weights.</summary>
    public string Merged(string phase, string model, Recipe recipe)
    {
        var output = new RunFolder(In(phase)).OutputOf(recipe, recipe.Stages[0]);
        var merged = In($"merged/{phase}");
        if (!AdapterFolder.IsAdapter(output))
            return output;
        if (!Directory.Exists(merged))
            ModelConversion.Convert(model, output, merge: true, bf16: false, merged);
        return merged;
    }

    /// <summary>Writes exercises as a run reads them, and returns the file.</summary>
    public string WriteData(string name, IEnumerable<Exercise> exercises, bool promptsOnly = false)
    {
        var file = In($"data/{name}.jsonl");
        var rows = exercises.Select(object (e) =>
            promptsOnly ? new { e.Question.Prompt } : new { e.Question.Prompt, e.Chosen, e.Rejected });
        AtomicFolder.WriteFile(file, string.Concat(rows.Select(row => JsonSerializer.Serialize(row, PromptResult.Json) + "\n")));
        return file;
    }

    /// <summary>Nats per token of each paragraph of ordinary text, after its first word.</summary>
    public async Task<double[]> TextLosses(string model)
    {
        await using var session = await Session.Embed(device, verbose);
        using var client = new ModelClient(session.Grains, Resolve(model), isOneEnough: true);
        await client.Open();
        var texts = OrdinaryText.Paragraphs.Select(p => new GivenResponse([new Turn(Role.User, p[..p.IndexOf(' ')])], p[p.IndexOf(' ')..]));
        var scored = await client.LogProbs(new LogProbsRequest(client.Model.Id, [.. texts], true), cancellation);
        return [.. scored.Responses.Select(r => -r.LogProb / r.Tokens)];
    }

    private SubmittedModel Resolve(string model) => NamedModel.Resolve(model, null, plan.Aligns ? null : In("judge.yaml"));

    private Recipe NewRecipe(string phase, string stage, string model, IEnumerable<Exercise> exercises, int? steps)
    {
        var isOnPolicy = stage == DemoPlan.SelfJudging;
        var file = WriteData(phase, exercises, isOnPolicy);
        RecipeOverrides settings = [.. plan.SettingsOf(stage), new(isOnPolicy ? "data.prompts" : "data.pairs", file)];
        settings.AddRange(RecipeOverrides.IfGiven($"stages.{stage}.steps", steps));
        return RunRecipe.Load(DemoPlan.RecipeOf(stage), model, [], [In("judge.yaml")], settings).Recipe;
    }

    private async Task Timed(string phase, Func<Task> work)
    {
        cancellation.ThrowIfCancellationRequested();
        var clock = Stopwatch.StartNew();
        try
        {
            await work();
        }
        finally
        {
            AtomicFolder.WriteFile(In($"seconds/{phase}"), $"{SecondsOf(phase) + clock.Elapsed.TotalSeconds}");
        }
    }
}
