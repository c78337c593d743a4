using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Losses;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Hosting;

/// <summary>A host with --dtype int8 beside one with bfloat16, which holds the same weights and multiplies exactly.</summary>
public sealed class EightBitHostTests
{
    private static readonly int[] Prompt = [1, 300, 301, 302];

    public EightBitHostTests() => Assert.SkipWhen(EightBitProduct.Problem is not null, EightBitProduct.Problem ?? "");

    [Fact]
    public async Task Sampling_and_judging_are_close_to_exact_and_alike_for_any_number_of_workers()
    {
        using ModelHost fast = await Host(WeightDtype.Int8), alone = await Host(WeightDtype.Int8, 1);
        var asked = new SamplePrompt(Prompt, [1, 2, 3], new() { MaxNewTokens = 20 });
        var samples = await fast.SampleAsync("m", asked, null, default);
        Assert.Equal(samples.SelectMany(s => s.LogProbs), (await alone.SampleAsync("m", asked, null, default)).SelectMany(s => s.LogProbs));
        var exact = await fast.LogProbsAsync("m", [.. samples.Select(s => new ResponseSequence(Prompt, s.Ids))], default);
        Assert.InRange(samples.Zip(exact, (s, logProb) => Math.Abs(s.LogProbs.Sum() - logProb) / s.Ids.Length).Average(), 1e-4, 0.02);
        var grades = await Task.WhenAll(new Range[] { default, 1..3 }.Select(scored =>
            fast.GradeAsync("m", [new GradePrompt(Prompt, 303, 304, scored)], null, default)));
        Assert.InRange(Math.Abs(grades[0][0].Grade - grades[1][0].Grade), 1e-5, 0.2);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Training_and_what_it_reads_keep_the_bits_of_exact_products(bool hasAdapter)
    {
        var results = new List<(string Weights, GradeReading Grade)>();
        foreach (var dtype in new[] { WeightDtype.Int8, WeightDtype.BFloat16 })
        {
            using var host = await Host(dtype);
            var lora = hasAdapter ? new LoraConfig(4, 8, ["q_proj", "down_proj"]) : null;
            await using var training = await host.OpenTrainingAsync(new TrainingSpec("policy", "m", "m", lora, 1, new()), default);
            for (var step = 0; step < 2; step++)
            {
                await host.SampleAsync("policy", new SamplePrompt(Prompt, [1], new() { MaxNewTokens = 2 }), null, default);
                await training.StepAsync(new PreferenceObjective([new PreferencePair(Prompt, [303], [304])], new PreferenceLoss()), 1e-2);
            }
            var grades = await host.GradeAsync("m", [new GradePrompt(Prompt, 303, 304, 1..3)], null, default);
            results.Add(((await host.WeightsAsync("policy")).Hash, grades[0]));
        }
        Assert.Equal(results[0], results[1]);
    }

    private static async Task<ModelHost> Host(WeightDtype dtype, int workers = 2)
    {
        var host = new ModelHost(new ModelHostOptions { Dtype = dtype, Workers = workers });
        await host.LoadAsync("m", new ModelSource(TestData.Path("llama"), null, null, "plain"), default);
        return host;
    }
}
