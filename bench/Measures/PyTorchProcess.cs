using SelfJudge.Modeling.Decoders;

namespace SelfJudge.Bench.Measures;

/// <summary>A Llama in eager PyTorch (<c>pytorch/llama.py</c>).</summary>
internal sealed class PyTorchProcess(PythonProcess process) : IDisposable
{
    /// <summary>PyTorch's version.</summary>
    public string Version => process.Version;

    /// <exception cref="NotAvailableException">There is no such interpreter, or it has no PyTorch.</exception>
    public static async Task<PyTorchProcess> Start(string python, int threads) =>
        new(await PythonProcess.Start(python, "llama.py", threads));

    /// <summary>Seconds that optimizer steps take, on batches of sequences of random tokens.</summary>
    public Task<double> Train(DecoderConfig config, int batch, int length, int repeat) =>
        process.Seconds(new { work = "train", shape = Shape(config), batch, length, repeat });

    /// <summary>Seconds that it takes to sample new tokens after prompts, with a cache of keys and values.</summary>
    public Task<double> Sample(DecoderConfig config, int batch, int prompt, int @new, double topP) =>
        process.Seconds(new { work = "sample", shape = Shape(config), batch, prompt, @new, top_p = topP });

    public void Dispose() => process.Dispose();

    private static object Shape(DecoderConfig config) => new
    {
        vocab = config.VocabSize,
        hidden = config.HiddenSize,
        intermediate = config.IntermediateSize,
        layers = config.NumHiddenLayers,
        heads = config.NumAttentionHeads,
        kv_heads = config.NumKeyValueHeads,
        head_dim = config.HeadDim,
        tied = config.TieWordEmbeddings,
    };
}
