using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Bench.Benchmarks;

/// <summary>A DPO step of a published model when two cores compute each batch together.</summary>
internal static class SharedPasses
{
    public const string Name = "shared-passes";

    private const int RoundCount = 3;

    public static async Task<IReadOnlyList<Figure>> Measure(string folder)
    {
        using ModelHost one = await Open(folder, 1), two = await Open(folder, 2);
        var lora = new LoraConfig(8, 16, ["q_proj", "v_proj"]);
        await using var alone = await one.OpenTrainingAsync(new("alone", Name, Name, lora, 1, new()), default);
        await using var apart = await two.OpenTrainingAsync(new("apart", Name, Name, lora, 1, new()), default);
        await using var together = await two.OpenTrainingAsync(new("together", Name, Name, lora, 1, new() { SharePasses = true }), default);
        var single = await Rounds.Alternate(RoundCount, Step(alone, 1, 256), Step(together, 1, 256));
        var several = await Rounds.Alternate(RoundCount, Step(apart, 4, 64), Step(together, 4, 64));
        return
        [
            Figure.OfRounds("one long pair on two cores", single[1], "s", Rounds.Ratios(single[0], single[1]), "of one core's speed",
                Target.AtLeast(1.8)),
            Figure.OfRounds("four short pairs", several[1], "s", Rounds.Ratios(several[0], several[1]), "of the speed with a batch each"),
        ];
    }

    private static async Task<ModelHost> Open(string folder, int workers)
    {
        var host = new ModelHost(new ModelHostOptions { Workers = workers });
        await host.LoadAsync(Name, new ModelSource(folder, null, null, DialogueTemplate.Auto), default);
        return host;
    }

    private static Func<Task<double>> Step(IPolicyTraining training, int pairs, int tokens) => () => Rounds.Seconds(() =>
        training.StepAsync(new PreferenceObjective([.. Enumerable.Range(0, pairs).Select(i =>
            new PreferencePair(Ids(i, 32), Ids(100 + i, tokens), Ids(200 + i, tokens)))], new PreferenceLoss()), 0));

    private static int[] Ids(int first, int count) => [.. Enumerable.Range(first, count)];
}
