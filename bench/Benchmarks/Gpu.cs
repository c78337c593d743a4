using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Tensors;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Sampling, training and judging on a GPU, against transformers and PEFT on the same card.</summary>
internal static class Gpu
{
    public const string Name = "gpu";

    // Those of the recipe gpu-check, of Llama 2 7B and of Llama 3.2 1B.
    private static readonly LlamaShape Check = new(190, 2048, 5632, 22, 32, 4), Llama7B = new(32_000, 4096, 11_008, 32, 32, 32),
        Llama1B = new(128_256, 2048, 8192, 16, 32, 8);

    private static readonly (string Name, GpuWork Work)[] Cases =
    [
        ("sampling 128 × 200", new(GpuWork.Sampling, Check, 128, 20, 200)),
        ("sampling 32 × 200", new(GpuWork.Sampling, Check, 32, 20, 200)),
        ("sampling 128 × 200, 32,000 words", new(GpuWork.Sampling, Check with { VocabSize = 32_000 }, 128, 20, 200)),
        ("sampling 128 × 200, Llama 3.2 1B", new(GpuWork.Sampling, Llama1B, 128, 20, 200)),
        ("sampling 64 × 64, 7B", new(GpuWork.Sampling, Llama7B, 64, 20, 64)),
        ("DPO, 64 pairs", new(GpuWork.Dpo, Check, 64, 20, 200)),
        ("DPO, 16 pairs, 7B", new(GpuWork.Dpo, Llama7B, 16, 20, 200)),
        ("JSFT, 32 × 153", new(GpuWork.Jsft, Check, 32, 0, 153)),
        ("judging 128 × 414", new(GpuWork.Judging, Check, 128, 414, 0)),
    ];

    /// <param name="python">An interpreter that may have transformers and PEFT.</param>
    /// <param name="rehearses">Whether the CPU does a tiny piece of each kind of work instead, to show that the benchmark runs.</param>
    public static async Task<IReadOnlyList<Figure>> Measure(string python, bool rehearses)
    {
        var (figures, canRun) = (new List<Figure>(), rehearses || HasGpu());
        foreach (var (name, work) in rehearses ? Cases.DistinctBy(c => c.Work.Kind).Select(c => Tiny(c.Work)) : Cases)
        {
            var ours = canRun ? await PeakMemory.InProcessOfItsOwn(GpuWork.Command, work.ToJson()) : null;
            var (seconds, bytes) = (ours?[0] / 1e6, (double?)ours?[1]);
            var isSampling = work.Kind == GpuWork.Sampling;
            var (value, unit) = isSampling ? (work.Sequences * work.Tokens / seconds, "tokens/s") : (seconds, "s");
            var eager = canRun ? await Peer(python, work, "eager") : null;
            figures.Add(new(name, value, unit, eager?[0] / seconds, "our speed by transformers'", Target.AtLeast(1)));
            if (isSampling)
                figures.Add(new(name, value, unit, (eager is null ? null : await Peer(python, work, "compiled"))?[0] / seconds,
                    "by compiled transformers'", Target.AtLeast(1)));
            async Task Vary(string how, GpuWork variant)
            {
                var varied = canRun ? await Seconds(variant) : null;
                figures.Add(new($"{name}, {how}", work.Sequences * work.Tokens / varied, unit, seconds / varied, "of our usual speed"));
            }
            if (isSampling && !rehearses)
                await Vary("graphs", work with { Graphs = true });
            if (isSampling && (rehearses || work == Cases[0].Work))
                await Vary("8 adapters", work with { Adapters = 8 });
            if (work.Kind != GpuWork.Dpo)
                continue;
            figures.Add(new($"{name}, memory", bytes / 1e9, "GB", bytes / eager?[1], "of transformers'", Target.AtMost(1)));
            figures.Add(new($"{name}, as plan counts it", work.PlannedBytes() / 1e9, "GB", work.PlannedBytes() / bytes, "of measured"));
        }
        return figures;
    }

    private static (string, GpuWork) Tiny(GpuWork work) => ($"rehearsal of {work.Kind}",
        new(work.Kind, new(190, 64, 128, 2, 4, 2), 4, Math.Min(work.Prompt, 20), Math.Min(work.Tokens, 20), TorchDevices.Cpu));

    // Null if the process fails, as it may with graphs. The other figures are not lost then.
    private static async Task<double?> Seconds(GpuWork work)
    {
        try
        {
            return (await PeakMemory.InProcessOfItsOwn(GpuWork.Command, work.ToJson()))[0] / 1e6;
        }
        catch (InvalidOperationException e) when (work.Graphs)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return null;
        }
    }

    private static bool HasGpu()
    {
        try
        {
            TorchDevices.Resolve("cuda:0");
            return true;
        }
        catch (DeviceException e)
        {
            Console.Error.WriteLine(e.Message);
            return false;
        }
    }

    // Seconds and bytes; null where the peer does not run, which then has said why.
    private static async Task<double[]?> Peer(string python, GpuWork work, string mode)
    {
        try
        {
            var script = Path.Combine(AppContext.BaseDirectory, "pytorch", "peers.py");
            using var peer = Process.Start(new ProcessStartInfo(python, [script, work.ToJson(), mode]) { RedirectStandardOutput = true })!;
            var output = await peer.StandardOutput.ReadToEndAsync();
            await peer.WaitForExitAsync();
            return peer.ExitCode == 0 ? [.. output.Trim().Split('\n')[^1].Split(' ').Select(Number)] : null;
        }
        catch (Win32Exception)
        {
            await Console.Error.WriteLineAsync($"--python: {python} cannot be started, so transformers is not measured");
            return null;
        }

        static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }
}
