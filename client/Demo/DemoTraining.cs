using SelfJudge.Answering;
using SelfJudge.Answering.Benchmarks;
using SelfJudge.Client.Demo.Exercises;

namespace SelfJudge.Client.Demo;

/// <summary>A model of the demo.</summary>
/// <param name="Name">Its phase, which names its run's folder and its answers.</param>
/// <param name="Seconds">The time taken to make it from the previous model, sampling included.</param>
internal sealed record DemoModel(string Name, string Folder, double Seconds, bool IsJudge = false);

/// <summary>The stages of <c>demo --model</c>, in order. All their data is made of the model's own answers.</summary>
internal sealed class DemoTraining(DemoFolder folder, ExerciseMaker maker)
{
    public const string Start = "start", Control = "control", Last = "5-judge";

    private const string Primed = "3-primer";
    private const int SamplesToSort = 4, PairsAcrossPrompts = 4;

    // Of both texts of a pair. A judge learns as much from a short pair as from a long one, in less time.
    private const int MostCharacters = 700;

    private DemoPlan Plan => folder.Plan;

    /// <summary>The kinds of instruction that the first two stages learn from.</summary>
    private IEnumerable<string> Kinds => Exercises("1-jsft", DemoPlan.Jsft).Concat(Exercises("2-dpo", DemoPlan.Dpo))
        .SelectMany(e => e.Question.Instructions).Select(i => i.Kind).Distinct().Order(StringComparer.Ordinal);

    public async Task<DemoResult> Run(ExerciseSplit split, IReadOnlyList<Question>? ifeval)
    {
        var start = new DemoModel(Start, Plan.Model, folder.SecondsOf("drafts-train"));
        var jsft = await OnExercises("1-jsft", DemoPlan.Jsft, start);
        var dpo = await OnExercises("2-dpo", DemoPlan.Dpo, jsft);
        var judge = await OnOwnSamples("3-judge", dpo, Plan.SampledPrompts, await Prime(dpo));
        var aligned = await OnExercises("4-self-judge", DemoPlan.SelfJudging, judge) with { IsJudge = true };
        // The judge ages as the policy moves.
        var last = await OnOwnSamples(Last, aligned, Plan.SampledPrompts / 2);
        // The control goes on with the program's pairs for as long as the three stages with a judge took.
        var steps = Plan.StageOf(DemoPlan.Dpo).Steps * (judge.Seconds + aligned.Seconds + last.Seconds) / dpo.Seconds;
        var control = await OnExercises(Control, DemoPlan.Dpo, dpo, Plan.IsQuick ? null : (int)Math.Ceiling(steps));
        return await new DemoEvaluation(folder, [start, jsft, dpo, judge, aligned, last, control]).Run(split, ifeval, Kinds);
    }

    private async Task<DemoModel> OnExercises(string phase, string stage, DemoModel from, int? steps = null) =>
        new(phase, await folder.Train(phase, stage, from.Folder, () => Exercises(phase, stage, steps), steps), folder.StepSecondsOf(phase));

    private async Task<DemoModel> Prime(DemoModel from)
    {
        var stage = Plan.StageOf(DemoPlan.Primer);
        // About a quarter of all exercises are short enough.
        IEnumerable<Exercise> Pairs() => ObviousPairs.Of(
            maker.Make(Math.Max(100, 5 * stage.Steps * stage.JudgePairs), folder.SeedOf(Primed), ExerciseKinds.Brief), Plan.Seed);
        return new(Primed, await folder.Train(Primed, DemoPlan.Primer, from.Folder, Pairs), folder.StepSecondsOf(Primed));
    }

    // The samples are those of the model before its primer, if it had one.
    private async Task<DemoModel> OnOwnSamples(string phase, DemoModel from, int prompts, DemoModel? primed = null)
    {
        var (exercises, sampling) = (maker.Make(prompts, folder.SeedOf(phase), ExerciseKinds.Brief), $"{phase}-samples");
        var answers = await folder.Answer(sampling, from.Folder, [.. exercises.Select(e => e.Question)], Plan.Sampling, SamplesToSort,
            isJudged: false);
        var pairs = exercises.Zip(answers).SelectMany(p => SamplePairs.Of(p.First.Question, p.Second)).ToList();
        if (!Plan.IsQuick && pairs.Count == 0)
            throw new UserError($"the checks tell no samples of {from.Name} apart, so no judge can be taught: read them in "
                + folder.In($"answers/{sampling}.jsonl") + ", and change the stages before it with --set");
        // The checks tell only about one pair of samples per prompt apart. Pairs that need no further sampling make up the rest.
        var edited = maker.Make(prompts * 2, folder.SeedOf($"{phase}-edited"), ExerciseKinds.Brief);
        pairs.AddRange(SamplePairs.AcrossPrompts(exercises, answers, PairsAcrossPrompts).Concat(edited)
            .Where(pair => pair.Chosen.Length + pair.Rejected.Length <= MostCharacters));
        var model = await folder.Train(phase, DemoPlan.Judge, (primed ?? from).Folder, () => pairs);
        return new DemoModel(phase, model, (primed?.Seconds ?? 0) + folder.SecondsOf(sampling) + folder.StepSecondsOf(phase),
            IsJudge: true);
    }

    // Enough for none to come twice, although a run holds a tenth out.
    private IReadOnlyList<Exercise> Exercises(string phase, string name, int? steps = null)
    {
        var stage = Plan.StageOf(name);
        var taken = (steps ?? stage.Steps) * Math.Max(stage.Prompts, Math.Max(stage.PolicyExamples, stage.JudgePairs));
        return maker.Make(taken + taken / 8 + 2, folder.SeedOf(phase),
            name == DemoPlan.SelfJudging ? ExerciseKinds.Brief : ExerciseKinds.Trained);
    }
}
