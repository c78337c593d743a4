using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Sampling, judging and a DPO step of a published chat model, against the machine's limit and against llama.cpp.</summary>
internal static class RealModel
{
    public const string Name = "real-model";

    private const int RoundCount = 3, NewTokens = 96, Pairs = 4;

    public static readonly Turn[][] Questions =
    [
        .. from request in new[] { "Explain", "Write a story about", "Give advice on", "List facts about" }
           from topic in new[] { "bread", "tides", "chess", "bees", "sleep", "bridges", "gardens", "trains" }
           select new Turn[] { new(Role.User, $"{request} {topic}.") }
    ];

    /// <param name="gguf">The same model for llama.cpp; null leaves that out.</param>
    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench, string folder, string? gguf)
    {
        var host = bench.Host;
        await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
        var (encoder, flops) = (host.EncoderOf(Name), new ModelFlops(host.DescriptionOf(Name).Config));
        List<SamplePrompt> prompts = [.. Questions.Select((question, i) =>
            new SamplePrompt(encoder.EncodePrompt(question), [(ulong)i], new SamplingOptions { MaxNewTokens = NewTokens }))];
        var lora = new LoraConfig(8, 16, ["q_proj", "v_proj"]);
        await using var training = await host.OpenTrainingAsync(new($"{Name}/dpo", Name, Name, lora, 1, new OptimizerOptions()), default);
        using var whole = gguf is null ? null : new LlamaCpp(gguf, host.Workers, (uint)prompts.Count);
        using var small = gguf is null ? null : new LlamaCpp(LlamaCpp.Quantized(gguf, bench.Folder), host.Workers, (uint)prompts.Count);

        // Every round samples the same answers, and the first begins with that.
        int[][] answers = [];
        List<PreferencePair> PairsOf() =>
            [.. prompts.Take(Pairs).Select((p, i) => new PreferencePair(p.Prompt, answers[i], answers[^(i + 1)]))];
        var results = await Rounds.Alternate(RoundCount,
        [
            () => MachineLimit.Measure(host),
            () => Rounds.Seconds(async () => answers = await Task.WhenAll(prompts.Select(async (prompt, i) =>
                (await host.SampleAsync(Name, prompt, new Cohort(Name, prompts.Count, i), default))[0].Ids))),
            () => Rounds.Seconds(() => training.StepAsync(new PreferenceObjective(PairsOf(), new PreferenceLoss()), 0)),
            () => Judge(JudgeTemplate.HhHelpful),
            () => Judge(JudgeTemplate.ByName("hh-helpful-pointwise")),
            .. new[] { whole, small }.OfType<LlamaCpp>().Select(Func<Task<double>> (l) => () => Task.Run(() => l.Decode(prompts, answers))),
        ]);

        // The best of all rounds: a limit that a disturbance has lowered would flatter us.
        var (limit, sampling, tokens) = (results[0].Max(), results[1], answers.Sum(a => a.Length));
        // Forward for reference and policy, and backward without gradients of the frozen weights: three passes, as in full training.
        var step = PairsOf().Sum(p => new[] { p.Chosen.Length, p.Rejected.Length }
            .Sum(n => flops.Training(p.Prompt.Length + n, ModelFlops.Seen(p.Prompt.Length + n), n)));
        return
        [
            new Figure("machine's limit, float32", limit, "GFLOP/s"),
            Figure.OfRounds($"sampling {prompts.Count} answers", Speed(sampling), "tokens/s",
                Share(prompts.Zip(answers, (p, a) => flops.Sampling(p.Prompt.Length, a.Length)).Sum(), sampling), "of the machine's limit",
                Target.AtLeast(0.6)),
            Figure.OfRounds($"DPO step, {Pairs} pairs", results[2], "s", Share(step, results[2]), "of the machine's limit",
                Target.AtLeast(0.7)),
            Figure.OfRounds("a match in both orders", results[3], "s", Rounds.Ratios(results[3], sampling.Select(s => s / prompts.Count)),
                "of the time of an answer"),
            Figure.OfRounds("the same match, graded pointwise", results[4], "s", Rounds.Ratios(results[4], results[3]), "of both orders"),
            .. results[5..].Zip(["as given", "8 bits"], (seconds, weights) => Figure.OfRounds($"llama.cpp, {weights}", Speed(seconds),
                "tokens/s", Rounds.Ratios(seconds, sampling), "our sampling by its", Target.AtLeast(2))),
        ];

        double[] Speed(double[] seconds) => [.. seconds.Select(s => tokens / s)];
        double[] Share(double operations, double[] seconds) => [.. seconds.Select(s => operations / s / 1e9 / limit)];

        async Task<double> Judge(JudgeTemplate template)
        {
            await host.RunExclusive(Name, () => true); // which makes the host forget what it has read
            return await Rounds.Seconds(() => HostJudge.Verdicts(host, Name, [.. PairsOf().Zip(Questions, (pair, question) =>
                new PairToJudge(question, encoder.Tokenizer.Decode(pair.Chosen), encoder.Tokenizer.Decode(pair.Rejected)))],
                [template], null, default)) / Pairs;
        }
    }
}
