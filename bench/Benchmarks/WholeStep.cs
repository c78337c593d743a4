using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>One step of Self-Judge on a published chat model, against the same step in transformers and PEFT.</summary>
internal static class WholeStep
{
    public const string Name = "step";

    private const int RoundCount = 2, WarmUpPrompts = 2, Samples = 8, NewTokens = 32;

    private static readonly LoraConfig Lora = new(8, 16, ["q_proj", "v_proj"]);

    public static async Task<IReadOnlyList<Figure>> Measure(string folder, string python)
    {
        var pointwise = JudgeTemplate.ByName("hh-helpful-pointwise");
        await using var exact = await SteppingHost.Open(folder, WeightDtype.Float32, Lora, Samples, NewTokens);
        await using var eight = await SteppingHost.Open(folder, WeightDtype.Int8, Lora, Samples, NewTokens);
        static Func<Turn[][], Task<StepTimes>> By(SteppingHost side, JudgeTemplate template) =>
            questions => side.Step(questions, HostJudge.Of(side.Host, SteppingHost.Name, [template]));
        using var peer = await TransformersProcess.Start(python, exact.Host.Workers);
        await peer.Load(folder, ["q_proj", "v_proj"]);
        var encoder = exact.Host.EncoderOf(SteppingHost.Name);
        (string Title, Func<Turn[][], Task<StepTimes>> Step)[] sides =
        [
            (peer.Name, questions => peer.Step(questions.Select(question => encoder.EncodePrompt(question)), Samples, NewTokens,
                GradePrompts.Question(encoder, pointwise), encoder.EosToken)),
            ("pointwise judge", By(exact, pointwise)),
            ("pointwise judge, int8", By(eight, pointwise)),
            ("pairwise judge", By(exact, JudgeTemplate.HhHelpful)),
        ];
        var steps = sides.Select(_ => new List<StepTimes>()).ToArray();
        var limit = 0.0;
        await Rounds.Alternate(RoundCount, [.. sides.Zip(steps, Func<Task<double>> (side, own) => async () =>
        {
            limit = Math.Max(limit, await MachineLimit.Measure(exact.Host));
            own.Add(await side.Step(own.Count == 0 ? RealModel.Questions[..WarmUpPrompts] : RealModel.Questions));
            return own[^1].Whole;
        })]);
        var flops = new ModelFlops(exact.Host.DescriptionOf(SteppingHost.Name).Config);
        return
        [
            .. sides.Index().SelectMany(side =>
                Figures(side.Item.Title, steps[side.Index][1..], steps[0][1..], side.Index == 1 ? Target.AtLeast(5) : null)),
            Ceiling(flops, GradePrompts.Question(encoder, pointwise).Ids.Length, steps[0][1..], limit),
        ];
    }

    // Every token is sampled and graded, and two samples of a prompt also pass forward and backward. Prompts and attention are left out.
    private static Figure Ceiling(ModelFlops flops, int questionTokens, List<StepTimes> peer, double limit)
    {
        var questions = flops.Forward(RealModel.Questions.Length * Samples * questionTokens, 0, 0);
        var seconds = peer.ConvertAll(step => ((2 + 4.0 / Samples) * flops.Forward(step.Tokens, 0, step.Tokens) + questions) / limit / 1e9);
        return Figure.OfRounds("the products alone, at the machine's limit", seconds, "s",
            Rounds.Ratios(peer.Select(step => step.Whole), seconds), "of transformers' speed");
    }

    // The sides draw different samples, so their speeds are compared per sampled token.
    public static IEnumerable<Figure> Figures(string title, List<StepTimes> own, List<StepTimes> peer, Target? target)
    {
        yield return Figure.OfRounds(title, own.ConvertAll(step => step.Whole), "s",
            Rounds.Ratios(own.Select(step => step.Tokens / step.Whole), peer.Select(step => step.Tokens / step.Whole)),
            "of transformers' speed", target);
        (string Title, Func<StepTimes, double> Seconds)[] parts =
            [("sampling", step => step.Sampling), ("judging", step => step.Judging), ("update", step => step.Update)];
        foreach (var part in parts)
            yield return Figure.OfRounds($"  {part.Title}", [.. own.Select(part.Seconds)], "s",
                own.ConvertAll(step => part.Seconds(step) / step.Whole), "of the step");
    }
}
