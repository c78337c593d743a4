using SelfJudge.Answering;
using SelfJudge.Answering.Exercises;

namespace SelfJudge.Client.ModelDemo;

/// <summary>A model of the demo.</summary>
/// <param name="Name">Its phase, which names its run's folder and its answers.</param>
/// <param name="Seconds">That it took to make it from the model before, sampling included.</param>
internal sealed record DemoModel(string Name, string Folder, double Seconds, bool IsJudge = false);

/// <summary>The stages of <c>demo --model</c>, in order. All their data is made of the model's own answers.</summary>
internal sealed class DemoTraining(DemoFolder folder, ExerciseMaker maker)
{
    public const string Start = "start", Control = "control", Last = "5-judge";

    private const int SamplesToSort = 4;

    private DemoPlan Plan => folder.Plan;

    /// <summary>The kinds of instruction that the first two stages learn from.</summary>
    public IEnumerable<string> Kinds => Exercises("1-jsft", DemoPlan.Jsft).Concat(Exercises("2-dpo", DemoPlan.Dpo))
        .SelectMany(e => e.Question.Instructions).Select(i => i.Kind).Distinct().Order(StringComparer.Ordinal);

    public async Task<IReadOnlyList<DemoModel>> Run()
    {
        var start = new DemoModel(Start, Plan.Model, folder.SecondsOf("drafts-train"));
        var jsft = await OnExercises("1-jsft", DemoPlan.Jsft, start);
        var dpo = await OnExercises("2-dpo", DemoPlan.Dpo, jsft);
        var judge = await OnOwnSamples("3-judge", dpo, Plan.SampledPrompts);
        var aligned = await OnExercises("4-self-judge", DemoPlan.SelfJudging, judge) with { IsJudge = true };
        // The judge ages as the policy moves.
        var last = await OnOwnSamples(Last, aligned, Plan.SampledPrompts / 2);
        // The control goes on with the program's pairs for as long as the three stages with a judge took.
        var steps = Plan.StageOf(DemoPlan.Dpo).Steps * (judge.Seconds + aligned.Seconds + last.Seconds) / dpo.Seconds;
        var control = await OnExercises(Control, DemoPlan.Dpo, dpo, Plan.IsQuick ? null : (int)Math.Ceiling(steps));
        return [start, jsft, dpo, judge, aligned, last, control];
    }

    private async Task<DemoModel> OnExercises(string phase, string stage, DemoModel from, int? steps = null) =>
        new(phase, await folder.Train(phase, stage, from.Folder, () => Exercises(phase, stage, steps), steps), folder.StepSecondsOf(phase));

    private async Task<DemoModel> OnOwnSamples(string phase, DemoModel from, int prompts)
    {
        var (exercises, sampling) = (maker.Make(prompts, folder.SeedOf(phase), ExerciseKinds.Brief), $"{phase}-samples");
        var answers = await folder.Answer(sampling, from.Folder, [.. exercises.Select(e => e.Question)], Plan.Sampling, SamplesToSort,
            isJudged: false);
        var pairs = exercises.Zip(answers).SelectMany(p => SamplePairs.Of(p.First.Question, p.Second)).ToList();
        // A run holds one prompt out at least.
        if (pairs.DistinctBy(p => p.Question.Prompt).Count() < 2)
        {
            if (!Plan.IsQuick)
                throw new UserError($"the checks tell hardly any samples of {from.Name} apart, so no judge can be taught: read them in "
                    + folder.In($"answers/{sampling}.jsonl") + ", and change the stages before it with --set");
            Console.WriteLine($"--quick: too few samples differ, so {phase} learns from edited pairs too");
            pairs.AddRange(exercises);
        }
        var model = await folder.Train(phase, DemoPlan.Judge, from.Folder, () => pairs);
        return new DemoModel(phase, model, folder.SecondsOf(sampling) + folder.StepSecondsOf(phase), IsJudge: true);
    }

    // So many that none comes twice, though a run holds a tenth out.
    private IReadOnlyList<Exercise> Exercises(string phase, string name, int? steps = null)
    {
        var stage = Plan.StageOf(name);
        var taken = (steps ?? stage.Steps) * Math.Max(stage.Prompts, Math.Max(stage.PolicyExamples, stage.JudgePairs));
        return maker.Make(taken + taken / 8 + 2, folder.SeedOf(phase),
            name == DemoPlan.SelfJudging ? ExerciseKinds.Brief : ExerciseKinds.Trained);
    }
}
