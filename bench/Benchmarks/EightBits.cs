using LLama.Native;
using SelfJudge.Bench.Measures;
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
        var whole = Path.Combine(bench.Folder, "bf16.gguf");
        GgufExport.Write(folder, null, GgufType.Bf16, whole);
        foreach (var (name, type) in new[] { ("Q8_0", LLamaFtype.MOSTLY_Q8_0), ("Q4_K_M", LLamaFtype.MOSTLY_Q4_K_M) })
        {
            var file = LlamaCpp.Quantized(whole, bench.Folder, type);
            GgufFolder.Write(file, Path.Combine(bench.Folder, name));
            using var ours = await Open(Path.Combine(bench.Folder, name), WeightDtype.Int8);
            using var theirs = new LlamaCpp(file, ours.Workers, 1);
            var single = await Rounds.Alternate(RoundCount, () => Speed(ours, prompts[..1]),
                () => Task.Run(() => answers[0].Length / theirs.Decode(prompts[..1], answers[..1])));
            figures.Add(Figure.OfRounds($"1 answer, {name}", single[0], "tokens/s", Rounds.Ratios(single[0], single[1]), "of llama.cpp's",
                Target.AtLeast(1)));
            var peer = Divergence(reference, [.. texts.SelectMany(theirs.Logits)]);
            if (type == LLamaFtype.MOSTLY_Q8_0)
                figures.Add(Divergent("int8", Divergence(reference, await Logits(fast, texts)), peer));
            figures.Add(Divergent(name, Divergence(reference, await Logits(ours, texts)), peer));
        }
        return figures;
    }

    private static Figure Divergent(string name, double ours, double theirs) =>
        new($"KL divergence from float32, {name}", 1000 * ours, "millinats", ours / theirs, "of llama.cpp's", Target.AtMost(1));

    private static async Task<ModelHost> Open(string folder, WeightDtype dtype)
    {
        // llama.cpp reads its prompt in every round too.
        var host = new ModelHost(new ModelHostOptions { Dtype = dtype, CachesPrompts = false });
        await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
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
