using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>
/// A probe that starts from the states of sampling: a step against transformers and PEFT, and the best of 8.
/// </summary>
internal static class ProbeStep
{
    public const string Name = "probe-step";

    private const int RoundCount = 2, Prompts = 8, Samples = 4, NewTokens = 56, BestOf = 8, PromptsOfBest = 2;

    // These rounds are short, and so they are noisy.
    private const int RoundsOfBest = 7;

    public static async Task<IReadOnlyList<Figure>> Measure(string folder, string python)
    {
        var config = ModelFolder.ReadConfig(folder);
        var features = Feature.All(config.NumHiddenLayers);
        var top = Enumerable.Range(0, config.NumHiddenLayers).Skip(features[^1].Layer);
        var lora = new LoraConfig(16, 32, Projection.Modules) { Layers = [.. top] };
        await using var side = await SteppingHost.Open(folder, WeightDtype.Auto, lora, Samples, NewTokens);
        using var peer = await TransformersProcess.Start(python, side.Host.Workers);
        await peer.Load(folder, lora);

        // What the weights are does not change the work.
        var head =
            new ProbeHead(features, [.. features.Select(_ => Enumerable.Repeat(1f, config.HiddenSize).ToArray())]);
        var reader = new ProbeReader(side.Host, SteppingHost.Name);
        var labelled = new ProbeJudge(reader, new Probe { Preference = new(head, 1, 0, 0) });
        var read = reader.Encode(RealModel.Questions[0], "Yes", features);
        List<StepTimes> ours = [];
        List<StepTimes> theirs = [];
        await Rounds.Alternate(RoundCount, Timed(ours, questions => side.Step(questions, labelled)),
            Timed(theirs, questions => peer.Step(questions.Select(question => reader.Encoder.EncodePrompt(question)),
                Samples, NewTokens, head, read.Ids[read.Answer.End..], reader.Encoder.EosToken)));

        Feature[] means = [.. features.Where(feature => feature.Pooling == Pooling.Mean)];
        var unlabelled =
            new ProbeJudge(reader, new Probe { Relevance = new(new(means, head.Weights[..means.Length]), 1) });
        return
        [
            .. WholeStep.Figures(peer.Name, theirs[1..], theirs[1..], null),
            .. WholeStep.Figures($"top {lora.Layers.Count} layers", ours[1..], theirs[1..], Target.AtLeast(5)),
            await Best("no adapter, without labels", side, SteppingHost.Name, unlabelled),
            await Best("no adapter, by all features", side, SteppingHost.Name, labelled),
            await Best("top layers, by all features", side, side.Training.Policy, labelled),
        ];
    }

    private static Func<Task<double>> Timed(List<StepTimes> steps, Func<Turn[][], Task<StepTimes>> step) => async () =>
    {
        steps.Add(await step(RealModel.Questions[..(steps.Count == 0 ? 1 : Prompts)]));
        return steps[^1].Whole;
    };

    private static async Task<Figure> Best(string title, SteppingHost side, string model, ProbeJudge judge)
    {
        var times = await Rounds.Alternate(RoundsOfBest, () => Draw(isJudged: false), () => Draw(isJudged: true));
        return Figure.OfRounds($"best of {BestOf}, {title}", times[1], "s", Rounds.Ratios(times[1], times[0]),
            "of the time of sampling", Target.AtMost(1.25));

        Task<double> Draw(bool isJudged)
        {
            side.Host.Store.Traces!.Clear();
            side.Host.Store.Traces.IsProbed = isJudged;
            return Rounds.Seconds(() => Task.WhenAll(RealModel.Questions[..PromptsOfBest].Select(async (question, i) =>
            {
                var sampled = await (side with { Samples = BestOf }).Sample(question, null, (ulong)i, model);
                // As in a batch, the judge gets texts.
                if (isJudged)
                    await judge.Grade(sampled with { Ids = null }, null, default);
            })));
        }
    }
}
