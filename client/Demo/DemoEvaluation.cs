using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Client.Demo;

/// <summary>How one model did on one set of questions, by its greedy answer or by a tournament.</summary>
/// <param name="Versus">Whose greedy answers it is compared with: the control's, or for a tournament its own model's.</param>
/// <param name="Gain">Of the strict mean over those, paired by prompt.</param>
/// <param name="Examples">Its answers to the first questions.</param>
internal sealed record DemoRow(string Model, int Samples, InstructionScore Score, string Versus, Estimate Gain, Estimate? JudgeAccuracy,
    IReadOnlyList<string> Examples);

/// <summary>A set of questions and how the models did on it.</summary>
/// <param name="Examples">Its first prompts; none where they are not ours to pass on.</param>
internal sealed record DemoTable(string Title, IReadOnlyList<DemoRow> Rows, IReadOnlyList<string> Examples);

/// <summary>What a model cost.</summary>
/// <param name="TextLoss">Nats per token of ordinary text.</param>
/// <param name="TextLossChange">Since the start, paired by paragraph.</param>
internal sealed record DemoCost(string Model, double TrainingSeconds, double TextLoss, Estimate TextLossChange);

/// <summary>What <c>demo --model</c> came to: its <c>figures.json</c>.</summary>
internal sealed record DemoResult(string Model, bool IsQuick, IReadOnlyList<DemoTable> Tables, IReadOnlyList<DemoCost> Costs,
    IReadOnlyList<string> TrainedKinds, double EvaluationSeconds);

/// <summary>Measures the models of a demo.</summary>
internal sealed class DemoEvaluation(DemoFolder folder, IReadOnlyList<DemoModel> models)
{
    private const int ExamplesKept = 4, IfevalEntrants = 4;

    private double _seconds;

    /// <param name="ifeval">Null where its questions are not given.</param>
    public async Task<DemoResult> Run(ExerciseSplit split, IReadOnlyList<Question>? ifeval, IEnumerable<string> trainedKinds)
    {
        var (plan, name) = (folder.Plan, $"{split}".ToLowerInvariant());
        var maker = await folder.Draft(split, plan.HeldOutPrompts / 2);
        List<Question> Made(int count, ExerciseKinds kinds) => [.. maker.Make(count, folder.SeedOf(name), kinds).Select(e => e.Question)];
        List<DemoTable> tables =
        [
            await Measure(name, $"Held-out {name} prompts, trained kinds", Made(plan.HeldOutPrompts, ExerciseKinds.Brief), plan.Sampling,
                m => m.Name == DemoTraining.Last ? plan.Entrants : m.IsJudge ? 2 : 1, ExamplesKept),
            await Measure($"{name}-unseen", $"Held-out {name} prompts, kinds never trained", Made(plan.UnseenPrompts, ExerciseKinds.Unseen),
                plan.Sampling,
                _ => 1, ExamplesKept),
        ];
        if (ifeval is not null)
            tables.Add(await Measure("ifeval", "IFEval", plan.IsQuick ? [.. ifeval.Take(plan.UnseenPrompts)] : ifeval,
                plan.IsQuick ? plan.Sampling : Ifeval.Sampling(IfevalEntrants), m => m.Name == DemoTraining.Last ? IfevalEntrants : 1, 0));
        var losses = new List<double[]>();
        foreach (var model in models)
            losses.Add(await folder.TextLosses(model.Folder));
        var costs = models.Zip(losses, (model, own) =>
            new DemoCost(model.Name, model.Seconds, own.Average(), Estimate.OfFew([.. own.Zip(losses[0], (now, then) => now - then)])));
        return new DemoResult(plan.Model, plan.IsQuick, tables, [.. costs], [.. trainedKinds], _seconds);
    }

    private async Task<DemoTable> Measure(string set, string title, IReadOnlyList<Question> questions, SamplingOptions sampling,
        Func<DemoModel, int> entrants, int examples)
    {
        var measured = new List<(string Model, int Samples, IReadOnlyList<SheetAnswer> Answers, InstructionScore Score)>();
        foreach (var model in models)
            foreach (var samples in new[] { 1, entrants(model) }.Distinct())
            {
                var phase = $"{set}-{model.Name}{(samples > 1 ? $"-best-of-{samples}" : "")}";
                var answers = await folder.Answer(phase, model.Folder, questions,
                    samples > 1 ? sampling : sampling with { Temperature = 0 }, samples, isJudged: true);
                _seconds += folder.SecondsOf(phase);
                measured.Add((model.Name, samples, answers, new InstructionScore(questions, SheetAnswer.FinalsOf(answers))));
            }
        var rows = from m in measured
                   let versus = measured.First(o => o.Samples == 1 && o.Model == (m.Samples > 1 ? m.Model : DemoTraining.Control))
                   select new DemoRow(m.Model, m.Samples, m.Score, versus.Model, m.Score.GainOver(versus.Score),
                       SamplePairs.JudgeAccuracy(questions, m.Answers), [.. m.Answers.Take(examples).Select(a => a.Response)]);
        return new DemoTable($"{title} ({questions.Count})", [.. rows], [.. questions.Take(examples).Select(q => q.Prompt)]);
    }
}
