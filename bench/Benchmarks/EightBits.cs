using LLama.Native;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tensors;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Sampling from a published model with <c>--dtype int8</c>, against float32 and against llama.cpp on the same files.</summary>
internal static class EightBits
{
    public const string Name = "int8";

    private const int RoundCount = 3, NewTokens = 64, Many = 32, Compared = 8;

    private static readonly (string Name, LLamaFtype Type)[] Files =
        [("Q8_0", LLamaFtype.MOSTLY_Q8_0), ("Q4_K_M", LLamaFtype.MOSTLY_Q4_K_M)];

    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench, string folder)
    {
        using ModelHost exact = await Open(folder, WeightDtype.Float32), fast = await Open(folder, WeightDtype.Int8);
        List<SamplePrompt> prompts = [.. RealModel.Questions.Take(Many).Select((question, i) =>
            new SamplePrompt(exact.EncoderOf(Name).EncodePrompt(question), [(ulong)i], new SamplingOptions { MaxNewTokens = NewTokens }))];
        var speeds = await Rounds.Alternate(RoundCount, () => Speed(exact, prompts), () => Speed(fast, prompts));
        List<Figure> figures = [Figure.OfRounds($"{Many} answers", speeds[1], "tokens/s", Rounds.Ratios(speeds[1], speeds[0]),
            "of float32's", Target.AtLeast(System.Runtime.Intrinsics.X86.AvxVnni.IsSupported ? 2.5 : 1.5))];

        var answers = await Sample(exact, prompts[..Compared]);
        int[][] texts = [.. prompts.Zip(answers, (prompt, answer) => prompt.Prompt.Concat(answer).ToArray())];
        var reference = await Logits(exact, texts);
        await ForEachFile(folder, Path.Combine(bench.Folder, "published"), async (name, ours, theirs) =>
        {
            figures.Add(await OneAnswer(name, ours, theirs, prompts[0]));
            var peer = Divergence(reference, [.. texts.SelectMany(theirs.Logits)]);
            if (name == Files[0].Name)
                figures.Add(Divergent("int8", Divergence(reference, await Logits(fast, texts)), peer));
            figures.Add(Divergent(name, Divergence(reference, await Logits(ours, texts)), peer));
        });
        var large = Path.Combine(bench.Folder, "large");
        await WriteLarge(folder, large);
        await ForEachFile(large, large + "-quantized", async (name, ours, theirs) =>
            figures.Add(await OneAnswer($"{name}, 1B shape", ours, theirs, prompts[0])));
        return figures;
    }

    // Quantizes a model with llama.cpp, and opens each file on both sides.
    private static async Task ForEachFile(string model, string folder, Func<string, ModelHost, LlamaCpp, Task> measure)
    {
        var whole = Path.Combine(Directory.CreateDirectory(folder).FullName, "bf16.gguf");
        GgufExport.Write(model, null, GgufType.Bf16, whole);
        foreach (var (name, type) in Files)
        {
            var file = LlamaCpp.Quantized(whole, folder, type);
            GgufFolder.Write(file, Path.Combine(folder, name));
            using var ours = await Open(Path.Combine(folder, name), WeightDtype.Int8, "plain");
            using var theirs = new LlamaCpp(file, ours.Workers, 1);
            await measure(name, ours, theirs);
        }
    }

    private static async Task<Figure> OneAnswer(string name, ModelHost ours, LlamaCpp theirs, SamplePrompt prompt)
    {
        var answer = await Sample(ours, [prompt]);
        var speeds = await Rounds.Alternate(RoundCount, () => Speed(ours, [prompt]),
            () => Task.Run(() => answer[0].Length / theirs.Decode([prompt], answer)));
        return Figure.OfRounds($"1 answer, {name}", speeds[0], "tokens/s", Rounds.Ratios(speeds[0], speeds[1]), "of llama.cpp's",
            Target.AtLeast(1));
    }

    // The layers of Llama 3.2 1B with random weights, and the vocabulary of the published model.
    private static async Task WriteLarge(string published, string folder)
    {
        var config = new DecoderConfig
        {
            VocabSize = ModelFolder.ReadConfig(published).VocabSize,
            HiddenSize = 2048,
            IntermediateSize = 8192,
            NumHiddenLayers = 16,
            NumAttentionHeads = 32,
            NumKeyValueHeads = 8,
            HeadDim = 64,
            MaxPositionEmbeddings = 2048,
            TieWordEmbeddings = true,
        };
        using var host = new ModelHost(new ModelHostOptions());
        await host.LoadAsync(Name, new(null, new InitialModel(config, 1, ModelFolder.ReadTokenizer(published)), null, "plain"), default);
        await host.SaveAsync(Name, folder, Name);
    }

    private static Figure Divergent(string name, double ours, double theirs) =>
        new($"KL divergence from float32, {name}", 1000 * ours, "millinats", ours / theirs, "of llama.cpp's", Target.AtMost(1));

    private static async Task<ModelHost> Open(string folder, WeightDtype dtype, string template = DialogueTemplate.Auto)
    {
        // llama.cpp reads its prompt in every round too.
        var host = new ModelHost(new ModelHostOptions { Dtype = dtype, CachesPrompts = false });
        await host.LoadAsync(Name, new ModelSource(folder, null, null, template), default);
        return host;
    }

    private static Task<int[][]> Sample(ModelHost host, List<SamplePrompt> prompts) => Task.WhenAll(prompts.Select(async (prompt, i) =>
        (await host.SampleAsync(Name, prompt, new Cohort(Name, prompts.Count, i), default))[0].Ids));

    private static async Task<double> Speed(ModelHost host, List<SamplePrompt> prompts)
    {
        int[][] answers = [];
        var seconds = await Rounds.Seconds(async () => answers = await Sample(host, prompts));
        return answers.Sum(answer => answer.Length) / seconds;
    }

    // Of every position of the texts, as the host samples.
    private static Task<float[][]> Logits(ModelHost host, int[][] texts) => host.RunExclusive(Name, () => texts.SelectMany(text =>
    {
        using var scope = Ops.Scope();
        var model = host.Find(Name).Inference;
        return Ops.ToArray(model.Logits(model.Hidden(PackedBatch.Of([text])))).Chunk(model.Config.VocabSize);
    }).ToArray());

    private static double Divergence(float[][] reference, float[][] other) => reference.Zip(other, (p, q) =>
    {
        double totalP = p.Sum(logit => Math.Exp(logit)), totalQ = q.Sum(logit => Math.Exp(logit));
        return p.Zip(q, (a, b) => Math.Exp(a) / totalP * (a - b)).Sum() + Math.Log(totalQ / totalP);
    }).Average();
}
