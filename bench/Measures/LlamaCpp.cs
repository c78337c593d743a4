using System.Diagnostics;
using LLama;
using LLama.Common;
using LLama.Native;
using SelfJudge.Modeling.Sampling;

namespace SelfJudge.Bench.Measures;

/// <summary>llama.cpp on a GGUF file, by LLamaSharp.</summary>
internal sealed class LlamaCpp : IDisposable
{
    private const uint Positions = 256;

    private readonly ModelParams _settings;
    private readonly LLamaWeights _weights;

    static LlamaCpp() => NativeLibraryConfig.All.WithLogCallback((_, _) => { });

    public LlamaCpp(string file, int threads, uint sequences)
    {
        _settings = new ModelParams(file)
        {
            Threads = threads,
            BatchThreads = threads,
            SeqMax = sequences,
            ContextSize = sequences * Positions,
            BatchSize = sequences * Positions,
        };
        _weights = LLamaWeights.LoadFromFile(_settings);
    }

    /// <summary>Writes a file again with quantized weights.</summary>
    public static string Quantized(string file, string folder, LLamaFtype type = LLamaFtype.MOSTLY_Q8_0)
    {
        NativeApi.llama_empty_call(); // loads the library, which the quantizer does not do by itself
        var target = Path.Combine(folder, $"{type}.gguf");
        return LLamaQuantizer.Quantize(file, target, type) ? target
            : throw new IOException($"llama.cpp cannot quantize {file}");
    }

    /// <summary>Seconds for the logits of given answers, token by token. It draws no tokens, so both sides compute the same ones.</summary>
    public double Decode(IReadOnlyList<SamplePrompt> prompts, IReadOnlyList<int[]> answers)
    {
        using var context = _weights.CreateContext(_settings);
        var (batch, clock) = (new LLamaBatch(), Stopwatch.StartNew());
        for (var step = 0; step < answers.Max(a => a.Length); step++, batch.Clear())
        {
            foreach (var i in Enumerable.Range(0, prompts.Count).Where(i => step < answers[i].Length))
            {
                var tokens = step == 0 ? prompts[i].Prompt : [answers[i][step - 1]];
                var first = prompts[i].Prompt.Length + step - tokens.Length;
                foreach (var (at, token) in tokens.Index())
                    batch.Add(token, first + at, (LLamaSeqId)i, logits: at == tokens.Length - 1);
            }
            if (context.Decode(batch) is var result and not DecodeResult.Ok)
                throw new InvalidOperationException($"llama.cpp did not decode: {result}");
        }
        return clock.Elapsed.TotalSeconds;
    }

    /// <summary>The logits after each token of a text.</summary>
    public float[][] Logits(int[] text)
    {
        using var context = _weights.CreateContext(_settings);
        var batch = new LLamaBatch();
        foreach (var (at, token) in text.Index())
            batch.Add(token, at, LLamaSeqId.Zero, logits: true);
        return context.Decode(batch) is var result and not DecodeResult.Ok
            ? throw new InvalidOperationException($"llama.cpp did not decode: {result}")
            : [.. Enumerable.Range(0, text.Length).Select(at => context.NativeHandle.GetLogitsIth(at).ToArray())];
    }

    public void Dispose() => _weights.Dispose();
}
