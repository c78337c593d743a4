using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.World;

namespace SelfJudge.Client.Doctor;

/// <summary>How far a device's numbers lie from those of the CPU in float32.</summary>
/// <param name="Sampling">The mean difference of a sampled token's log-probability, in nats.</param>
/// <param name="Loss">The largest difference of a DPO step's loss.</param>
/// <param name="Gradient">The largest difference of a gradient's length, as a share of it.</param>
internal sealed record DeviceTrial(double Sampling, double Loss, double Gradient)
{
    private const string Model = "trial";
    private const int Steps = 3, Samples = 8;

    private static readonly int[] Prompt = [.. Enumerable.Range(3, 40)];

    /// <summary>Samples from a small random model, and trains an adapter on the samples.</summary>
    public static async Task<DeviceTrial> Run(ModelHostOptions options, CancellationToken cancellation)
    {
        using var device = await Host(options, cancellation);
        using var cpu = await Host(new ModelHostOptions { Name = "reference", Workers = 1 }, cancellation);
        var asked = new SamplePrompt(Prompt, [.. Enumerable.Range(0, Samples).Select(i => (ulong)i)], new() { MaxNewTokens = 24 });
        var samples = await device.SampleAsync(Model, asked, null, cancellation);
        var exact = await cpu.LogProbsAsync(Model, [.. samples.Select(s => new ResponseSequence(Prompt, s.Ids))], cancellation);
        var sampling = samples.Zip(exact, (s, logProb) => Math.Abs(s.LogProbs.Sum() - logProb)).Sum() / samples.Sum(s => s.Ids.Length);
        List<PreferencePair> pairs = [.. samples.Chunk(2).Select(two => new PreferencePair(Prompt, two[0].Ids, two[1].Ids))];
        var steps = (await Train(device, pairs, cancellation)).Zip(await Train(cpu, pairs, cancellation)).ToList();
        return new DeviceTrial(sampling, Largest(steps.Select(step => step.First.Loss - step.Second.Loss)),
            Largest(steps.Select(step => step.First.GradientNorm / step.Second.GradientNorm - 1)));
    }

    // Math.Max keeps a NaN, which LINQ's would pass over.
    private static double Largest(IEnumerable<double> differences) => differences.Select(Math.Abs).Aggregate(Math.Max);

    private static async Task<ModelHost> Host(ModelHostOptions options, CancellationToken cancellation)
    {
        var config = new DecoderConfig
        {
            VocabSize = BuiltInWorld.Meadow.Words.Count,
            HiddenSize = 256,
            IntermediateSize = 512,
            NumHiddenLayers = 2,
            NumAttentionHeads = 4,
            NumKeyValueHeads = 2,
            HeadDim = 64,
            MaxPositionEmbeddings = 128,
            EosTokenIds = [],
        };
        var host = new ModelHost(options);
        try
        {
            await host.LoadAsync(Model, new ModelSource(null, new InitialModel(config, 1, WorldTokenizer.Create()), null, "world"),
                cancellation);
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    private static async Task<List<StepReport>> Train(ModelHost host, List<PreferencePair> pairs, CancellationToken cancellation)
    {
        var lora = new LoraConfig(8, 16, ["q_proj", "v_proj", "down_proj"]);
        await using var training = await host.OpenTrainingAsync(new($"{Model}/dpo", Model, Model, lora, 1, new()), cancellation);
        var reports = new List<StepReport>();
        for (var step = 0; step < Steps; step++)
            reports.Add(await training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 1e-3));
        return reports;
    }
}
