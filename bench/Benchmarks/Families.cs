using SelfJudge.Bench.Measures;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>Sampling and a DPO step of models with a recurrent state, in published shapes with random weights.</summary>
internal static class Families
{
    public const string Name = "families";

    private const int RoundCount = 3, Sequences = 32, PromptTokens = 16, NewTokens = 24, Pairs = 4, AnswerTokens = 48;

    // Most layers have no attention, so the adapter is on the last projection of the MLP. PEFT needs each family's own name for it.
    private static readonly (string Family, string Title, string Target)[] Shapes =
        [("lfm2", "LFM2-350M", "w2"), ("qwen3.5", "Qwen3.5-0.8B", "down_proj")];

    public static async Task<IReadOnlyList<Figure>> Measure(Workbench bench, string python)
    {
        var figures = new List<Figure>();
        foreach (var (family, title, target) in Shapes)
            figures.AddRange(await Compare(python, family, title, target, Path.Combine(bench.Folder, family)));
        return figures;
    }

    private static async Task<Figure[]> Compare(string python, string family, string title, string target, string folder)
    {
        using var host = new ModelHost(new ModelHostOptions { CachesPrompts = false });
        using var peer = await TransformersProcess.Start(python, host.Workers);
        await peer.Make(family, folder);
        await peer.Load(folder, [target]);
        await host.LoadAsync(Name, new ModelSource(folder, null, null, ModelFolder.IdsOnly), default);
        var lora = new LoraConfig(8, 16, ["down_proj"]);
        await using var training = await host.OpenTrainingAsync(new("policy", Name, Name, lora, 1, new()), default);

        int[][] prompts = [.. Enumerable.Range(0, Sequences).Select(i => Ids(100 * (i + 1), PromptTokens))];
        List<PreferencePair> pairs = [.. prompts.Take(Pairs).Select((prompt, i) =>
            new PreferencePair(prompt, Ids(5000 + i, AnswerTokens), Ids(6000 + i, AnswerTokens)))];
        var sampling = await Rounds.Alternate(RoundCount, () => Sample(host, training.Policy, prompts),
            async () => Sequences * NewTokens / await peer.Sample(prompts, NewTokens));
        var step = await Rounds.Alternate(RoundCount,
            () => Rounds.Seconds(() => training.StepAsync(new PreferenceObjective(pairs, new PreferenceLoss()), 0)), () => peer.Dpo(pairs));
        var ratioOf = $"of the speed of {peer.Name}";
        return
        [
            Figure.OfRounds($"{title}, {Sequences} answers", sampling[0], "tokens/s", Rounds.Ratios(sampling[0], sampling[1]), ratioOf,
                Target.AtLeast(2)),
            Figure.OfRounds($"{title}, DPO step", step[0], "s", Rounds.Ratios(step[1], step[0]), ratioOf, Target.AtLeast(2)),
        ];
    }

    private static async Task<double> Sample(ModelHost host, string model, int[][] prompts)
    {
        SampledSequence[][] answers = [];
        var seconds = await Rounds.Seconds(async () => answers = await Task.WhenAll(prompts.Select((prompt, i) =>
            host.SampleAsync(model, new SamplePrompt(prompt, [(ulong)i], new SamplingOptions { MaxNewTokens = NewTokens }),
                new Cohort(Name, prompts.Length, i), default))));
        return answers.Sum(answer => answer[0].Ids.Length) / seconds;
    }

    private static int[] Ids(int first, int count) => [.. Enumerable.Range(first, count)];
}
