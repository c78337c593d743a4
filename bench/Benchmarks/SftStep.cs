using System.Diagnostics;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Supervised steps on a task's examples, against transformers and PEFT and the machine's limit.</summary>
internal static class SftStep
{
    public const string Name = "sft-step";

    private const int RoundCount = 5, Examples = 4;

    /// <param name="taught">The adapter of a run that has learned from examples.</param>
    public static async Task<IReadOnlyList<Figure>> Measure(string folder, string taught, string python)
    {
        var card = TaskFile.Find(taught)!;
        var lora = new LoraConfig(16, 32, Projection.Modules);
        await using var side = await SteppingHost.Open(folder, WeightDtype.Auto, lora, samples: 0, newTokens: 0);
        using var peer = await TransformersProcess.Start(python, side.Host.Workers);
        await peer.Load(folder, lora);
        var encoder = side.Host.EncoderOf(SteppingHost.Name);
        var steps = card.Examples.Select(e => encoder.EncodeAnswered([new Turn(Role.User, e.Input)], e.Answer))
            .Chunk(Examples).ToList();
        var flops = new ModelFlops(ModelFolder.ReadConfig(folder));

        var rounds = await Rounds.Alternate(RoundCount, InTurn(Step), InTurn(peer.Sft), InTurn(Backward),
            () => MachineLimit.Measure(side.Host));
        return
        [
            Figure.OfRounds("a step of four examples", rounds[0], "s", Rounds.Ratios(rounds[1], rounds[0]),
                $"of the speed of {peer.Name}", Target.AtLeast(2.5)),
            Figure.OfRounds("its backward pass", rounds[2], "GFLOP/s", Rounds.Ratios(rounds[2], rounds[3]),
                "of the machine's limit"),
        ];

        Func<Task<double>> InTurn(Func<(int[], int[])[], Task<double>> measure)
        {
            var step = 0;
            return () => measure(steps[step++ % steps.Count]);
        }

        Task<double> Step((int[] Prompt, int[] Response)[] batch)
        {
            var examples = Array.ConvertAll(batch, e => ExampleBuilder.Sampled(e.Prompt, e.Response));
            return Rounds.Seconds(() => side.Training.StepAsync(new SupervisedObjective(examples, new()), 0));
        }

        // Frozen weights need no gradient, so the layers cost one forward pass. The logits are made here as well.
        async Task<double> Backward((int[], int[])[] batch)
        {
            var responses = new ResponseBatch(batch, sharesPrefixes: true);
            var timed = new TimedBackward(responses);
            await side.Training.StepAsync(timed, 0);
            var seen = responses.Batch.Positions.Sum(position => position + 1.0);
            return flops.Forward(responses.Batch.Tokens.Length, 2 * seen,
                2 * responses.Rows.Length) / timed.Nanoseconds;
        }
    }

    private sealed record TimedBackward(ResponseBatch Responses) : Objective
    {
        public override IReadOnlyList<int> Lengths => [Responses.Batch.Tokens.Length];

        public double Nanoseconds { get; private set; }

        public override StepReport Step(IPasses passes) =>
            new(0, passes.Update(Lengths, (_, pass) => Pass(pass), () => 0), Lengths[0], new Dictionary<string,
                double>());

        private void Pass(BatchPass pass)
        {
            pass.Forward(Responses.Batch);
            var started = Stopwatch.GetTimestamp();
            pass.Backward(Responses.Rows, Responses.Targets, Array.ConvertAll(Responses.Rows, _ => -1f));
            Nanoseconds = Stopwatch.GetElapsedTime(started).TotalNanoseconds;
        }
    }
}
