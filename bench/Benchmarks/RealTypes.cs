using LLama.Native;
using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Gguf;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Sampling and a DPO step of a published chat model, with its weights in each type and as llama.cpp quantizes them.</summary>
internal static class RealTypes
{
    public const string Name = "real-types";

    private const int RoundCount = 3, NewTokens = 32, Pairs = 4, AnswerTokens = 96;

    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench, string folder)
    {
        var whole = Path.Combine(bench.Folder, "bf16.gguf");
        GgufExport.Write(folder, null, GgufType.Bf16, whole);
        string Quantized(LLamaFtype type)
        {
            var read = Path.Combine(bench.Folder, $"{type}");
            GgufFolder.Write(LlamaCpp.Quantized(whole, bench.Folder, type), read);
            return read;
        }
        List<Case> cases =
        [
            await Case.Open("float32", folder, WeightDtype.Float32),
            await Case.Open("bfloat16", folder, WeightDtype.BFloat16),
            await Case.Open("Q8_0", Quantized(LLamaFtype.MOSTLY_Q8_0), WeightDtype.Float32),
            await Case.Open("Q4_K_M", Quantized(LLamaFtype.MOSTLY_Q4_K_M), WeightDtype.Float32),
        ];
        if (RoundedProduct.Problem is null)
            cases.Add(await Case.Open("rounded", folder, WeightDtype.Rounded));
        (string Work, Func<Case, Task<double>> Speed)[] works =
            [("32 answers", c => c.Sample(32)), ("1 answer", c => c.Sample(1)), ("DPO step", c => c.Train())];
        var figures = new List<Figure>();
        foreach (var (work, speed) in works)
        {
            var results = await Rounds.Alternate(RoundCount, [.. cases.Select(Func<Task<double>> (c) => () => speed(c))]);
            figures.AddRange(cases.Zip(results, (c, own) => Figure.OfRounds($"{work}, {c.Type}", own, "tokens/s",
                Rounds.Ratios(own, results[c.IsQuantized ? 1 : 0]), c.IsQuantized ? "of bfloat16's" : "of float32's",
                c.Type == "rounded" && work != "1 answer" ? Target.AtLeast(1.8) : null)));
        }
        cases.ForEach(c => c.Host.Dispose());
        return figures;
    }

    private sealed record Case(string Type, ModelHost Host, IPolicyTraining Training)
    {
        public bool IsQuantized => Host.Find(Name).Model.Weights.IsQuantized;

        public static async Task<Case> Open(string type, string folder, WeightDtype dtype)
        {
            var host = new ModelHost(new ModelHostOptions { Name = type, Dtype = dtype, CachesPrompts = false });
            await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
            var lora = new LoraConfig(8, 16, ["q_proj", "v_proj"]);
            return new(type, host, await host.OpenTrainingAsync(new($"{Name}/dpo", Name, Name, lora, 1, new OptimizerOptions()), default));
        }

        public async Task<double> Sample(int count)
        {
            SampledSequence[][] answers = [];
            var seconds = await Rounds.Seconds(async () => answers = await Task.WhenAll(Enumerable.Range(0, count).Select(i =>
                Host.SampleAsync(Name, new SamplePrompt(Prompt(i), [(ulong)i], new SamplingOptions { MaxNewTokens = NewTokens }),
                    new Cohort(Name, count, i), default))));
            return answers.Sum(answer => answer[0].Ids.Length) / seconds;
        }

        public async Task<double> Train()
        {
            List<PreferencePair> pairs = [.. Enumerable.Range(0, Pairs).Select(i =>
                new PreferencePair(Prompt(i), [.. Enumerable.Range(100 + i, AnswerTokens)], [.. Enumerable.Range(200 + i, AnswerTokens)]))];
            return pairs.Sum(pair => 2 * (pair.Prompt.Length + AnswerTokens))
                / await Rounds.Seconds(() => Training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 0));
        }

        private int[] Prompt(int index) => Host.EncoderOf(Name).EncodePrompt(RealModel.Questions[index]);
    }
}
