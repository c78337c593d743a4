using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Statistics;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Client.Demo;

/// <summary>
/// <c>demo --model --align</c>: teaches a chat model to keep instructions as <c>align</c> would, on data made of its own answers, and
/// measures it by the checks. All labels are spent before the control is finished, so Self-Judge has none that the control lacks.
/// </summary>
internal sealed class AlignDemo(DemoFolder folder, AlignDemoPlan plan)
{
    private const string FirstRun = "1-jsft", OwnSamples = "2-samples", SecondRun = "3-align", Start = "start";
    private const int ExamplesKept = 50, PlainEvery = 10, HeldOutEvery = 10;

    /// <param name="ifeval">Null where its questions are not given.</param>
    public async Task<AlignDemoResult> Run(ExerciseMaker maker, ExerciseSplit split, IReadOnlyList<Question>? ifeval)
    {
        var edited = Edited(maker, plan.FirstPairs, FirstRun);
        var first = await folder.Run(FirstRun, () => Recipe(AlignDemoPlan.FirstRecipe, folder.Plan.Model, plan.FirstSettings,
            ("pairs", folder.WriteData(FirstRun, edited))));
        var taught = folder.Merged(FirstRun, folder.Plan.Model, first);

        var asked = Questions(maker, plan.LabelledPrompts, OwnSamples);
        var own = new CheckedSamples(asked, await Sample(OwnSamples, taught, asked, AlignDemoPlan.Samples, isJudged: false));
        var more = Edited(maker, plan.EditedPairs, SecondRun);
        var second = await folder.Run(SecondRun, () => Recipe(AlignDemoPlan.SecondRecipe, taught, plan.SecondSettings,
            ("pairs", folder.WriteData(SecondRun, own.Pairs().Concat(more))),
            ("prompts", folder.WriteData("prompts", maker.Make(plan.UnlabelledPrompts, folder.SeedOf("prompts"), ExerciseKinds.Brief),
                promptsOnly: true))));

        var run = new RunFolder(folder.In(SecondRun));
        var result = RunResult.Load(run.Result);
        List<(string Name, string Folder)> models = [(Start, folder.Plan.Model), .. second.Stages
            .Where(stage => stage.IsEvaluated && result.Stages.Single(s => s.Name == stage.Name).ModelStep > 0)
            .Select(stage => (stage.Name, run.OutputOf(second, stage)))];
        var (rows, examples) = await Measure(models, split, ifeval);
        // Each version of an edited pair was checked once. A plain pair needs no check.
        var labels = 2 * edited.Concat(more).Count(e => e.Question.Instructions.Count > 0) + own.Verdicts;
        var seconds = folder.SecondsOf("drafts-train") + folder.StepSecondsOf(FirstRun) + folder.SecondsOf(OwnSamples)
            + result.TotalSeconds;
        return new AlignDemoResult(folder.Plan.Model, plan.IsQuick, plan.HeldOutPrompts, labels, seconds, result.Handover!, rows, examples);
    }

    private async Task<(List<AlignDemoRow> Rows, List<string> Prompts)> Measure(List<(string Name, string Folder)> models,
        ExerciseSplit split, IReadOnlyList<Question>? ifeval)
    {
        var set = $"{split}".ToLowerInvariant();
        var questions = Questions(await folder.Draft(split, plan.HeldOutPrompts / 2), plan.HeldOutPrompts, set);
        var answers = new Dictionary<string, IReadOnlyList<SheetAnswer>>();
        foreach (var (name, model) in models)
            answers[name] = await Sample($"{set}-{name}", model, questions, name == Start ? 1 : AlignDemoPlan.Samples, name != Start);
        var control = new CheckedSamples(questions, answers[AlignDemoPlan.Control]).Single;
        var before = await folder.TextLosses(folder.Plan.Model);
        var rows = new List<AlignDemoRow>();
        foreach (var (name, model) in models)
        {
            var samples = new CheckedSamples(questions, answers[name]);
            rows.Add(new AlignDemoRow
            {
                Model = name,
                Folder = model,
                Single = samples.Single.Average(),
                Gain = Paired(samples.Single, control),
                Echoes = samples.Echoes,
                Tournament = name == Start ? null : new TournamentFigures(samples.Best.Average(), Paired(samples.Best, control),
                    Paired(samples.Best, samples.Shortest), samples.Accuracy()),
                TextLossChange = Paired(await folder.TextLosses(model), before),
                Ifeval = ifeval is null ? null : await OnIfeval(name, model, ifeval),
                Examples = [.. answers[name].Take(ExamplesKept).Select(a => a.Completions[0].Text)],
            });
        }
        return (rows, [.. questions.Take(ExamplesKept).Select(q => q.Prompt)]);
    }

    private async Task<InstructionScore> OnIfeval(string name, string model, IReadOnlyList<Question> all)
    {
        var questions = plan.IsQuick ? [.. all.Take(plan.HeldOutPrompts)] : all;
        var sampling = plan.IsQuick ? plan.Sampling with { Temperature = 0 } : Ifeval.Sampling(1);
        var answers = await folder.Answer($"ifeval-{name}", model, questions, sampling, 1, isJudged: true);
        return new InstructionScore(questions, SheetAnswer.FinalsOf(answers));
    }

    private Task<IReadOnlyList<SheetAnswer>> Sample(string phase, string model, IReadOnlyList<Question> questions, int samples,
        bool isJudged) => folder.Answer(phase, model, questions, plan.Sampling, samples, isJudged);

    private List<Question> Questions(ExerciseMaker maker, int count, string purpose) =>
        [.. maker.Make(count, folder.SeedOf(purpose), ExerciseKinds.Brief).Select(e => e.Question)];

    // Enough for none to come twice, although a run holds a tenth out.
    private List<Exercise> Edited(ExerciseMaker maker, int count, string phase)
    {
        var all = count + count / (HeldOutEvery - 1) + 1;
        var plain = maker.Plain(all / PlainEvery, folder.SeedOf($"{phase}-plain"));
        return [.. maker.Make(all - plain.Count, folder.SeedOf(phase)), .. plain];
    }

    private static Recipe Recipe(string file, string model, IEnumerable<string> settings, params (string Key, string Path)[] data) =>
        RunRecipe.Load(file, model, [], [],
            [.. settings, .. data.Select(d => new RecipeOverride($"data.{d.Key}", d.Path))]).Recipe;

    private static Estimate Paired(IEnumerable<double> values, IEnumerable<double> others) =>
        Estimate.OfFew([.. values.Zip(others, (own, other) => own - other)]);
}
