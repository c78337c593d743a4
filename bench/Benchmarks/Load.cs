using System.Diagnostics;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Planning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Random weights in the shape of SmolLM2-1.7B, held as their file has them against widened to float32.</summary>
internal static class Load
{
    public const string Name = "load", Command = "load-once";

    private const int RoundCount = 2, Tokens = 12, LongPrompt = 192;

    private static readonly DecoderConfig Shape = new()
    {
        VocabSize = 49_152,
        HiddenSize = 2048,
        IntermediateSize = 8192,
        NumHiddenLayers = 24,
        NumAttentionHeads = 32,
        NumKeyValueHeads = 32,
        HeadDim = 64,
        MaxPositionEmbeddings = 8192,
        TieWordEmbeddings = true,
    };

    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench)
    {
        var folder = Directory.CreateDirectory(Path.Combine(bench.Folder, Name)).FullName;
        var file = Write(folder);
        List<long[]> kept = [], widened = [];
        for (var round = 0; round < RoundCount; round++)
        {
            kept.Add(await PeakMemory.InProcessOfItsOwn(Command, folder, nameof(WeightDtype.Auto)));
            widened.Add(await PeakMemory.InProcessOfItsOwn(Command, folder, nameof(WeightDtype.Float32)));
        }

        if (kept[0][^1] != widened[0][^1])
            throw new InvalidOperationException("the two forms of the weights gave different log-probabilities");
        var peak = kept.Max(run => run[0]);
        return
        [
            new("peak memory", peak / 1e6, "MB", (peak - 0.5e9) / file, "less 0.5 GB, of the file", Target.AtMost(1.25)),
            new("peak memory in float32", widened.Max(run => run[0]) / 1e6, "MB"),
            Compared("loading and the first token", 1, 1 / 3.0), Compared($"{Tokens} tokens", 2, 1),
            Compared($"a prompt of {LongPrompt} tokens", 3, 1),
        ];

        Figure Compared(string name, int place, double most) => Figure.OfRounds(name, kept.ConvertAll(run => run[place] / 1e3), "s",
            [.. kept.Zip(widened, (a, b) => (double)a[place] / b[place])], "of float32", Target.AtMost(most));
    }

    /// <summary>Prints the peak in bytes, three times in milliseconds, and the bits of a log-probability.</summary>
    public static async Task Run(string[] arguments)
    {
        var clock = Stopwatch.StartNew();
        using var host = new ModelHost(new ModelHostOptions { Name = Name, Dtype = Enum.Parse<WeightDtype>(arguments[1]) });
        await host.LoadAsync(Name, new ModelSource(arguments[0], null, null, ModelFolder.IdsOnly), CancellationToken.None);
        var times = new List<long>();
        var logProb = 0f;
        foreach (var (prompt, tokens) in new[] { (8, 1), (1, Tokens), (LongPrompt, 1) })
        {
            var asked = new SamplePrompt([.. Enumerable.Range(prompt, prompt)], [1], new SamplingOptions(1, MaxNewTokens: tokens));
            logProb += (await host.SampleAsync(Name, asked, null, CancellationToken.None))[0].LogProbs.Sum();
            times.Add(clock.ElapsedMilliseconds);
            clock.Restart();
        }

        Console.WriteLine($"{ProcessMemory.Peak} {string.Join(' ', times)} {BitConverter.SingleToInt32Bits(logProb)}");
    }

    // Returns the file's size. Its numbers repeat, because drawing them all would take longer than the measurement.
    private static long Write(string folder)
    {
        var noise = new float[1_000_003];
        CounterRandom.FillNormal(noise, 1, 0.02f);
        var file = Path.Combine(folder, "model.safetensors");
        WrittenConfigs.Write(folder, Shape, null, "bfloat16");
        SafeTensors.Write(file, [.. ParameterLayout.Of(Shape).Parameters.Select(p => new TensorSource(p.Name, p.Shape, (first, target) =>
        {
            for (var i = 0; i < target.Length; i++)
                target[i] = p.Role == ParameterRole.Norm ? 1 : noise[(p.Offset + first + i) % 1_000_003];
        }))], bf16: true);
        return new FileInfo(file).Length;
    }
}
