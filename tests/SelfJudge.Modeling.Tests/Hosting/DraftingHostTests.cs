using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels.Cpu;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Hosting;

/// <summary>A loaded model whose task has examples, beside the same model without a task.</summary>
public sealed class DraftingHostTests
{
    [Theory]
    [InlineData(WeightDtype.Float32)]
    [InlineData(WeightDtype.BFloat16)]
    [InlineData(WeightDtype.Int8)]
    public async Task It_has_drafts_and_gives_the_same_bits(WeightDtype dtype)
    {
        Assert.SkipWhen(dtype == WeightDtype.Int8 && EightBitProduct.Problem is not null,
            EightBitProduct.Problem ?? "");
        using var folder = new TemporaryFolder();
        foreach (var file in Directory.GetFiles(TestData.Path("llama3")))
            File.Copy(file, Path.Combine(folder.Path, Path.GetFileName(file)));
        var plain = await AnswerAgain(folder.Path, dtype);
        var card = new TaskCard(new(), new(), new(new(), null), null, null) { Examples = [new("rose", "A rose.")] };
        TaskFile.Write(folder.Path, card);
        var drafted = await AnswerAgain(folder.Path, dtype);

        Assert.Equal(plain.Sample.Ids, drafted.Sample.Ids);
        Assert.Equal(plain.Sample.LogProbs, drafted.Sample.LogProbs);
        Assert.Null(plain.Draft);
        Assert.Equal(plain.Sample.Ids[4..6], drafted.Draft);
    }

    // The second answer can be drafted from the first.
    private static async Task<(SampledSequence Sample, int[]? Draft)> AnswerAgain(string model, WeightDtype dtype)
    {
        using var host = new ModelHost(new ModelHostOptions { Dtype = dtype, Workers = 1 });
        await host.LoadAsync("m", new ModelSource(model, null, null, "plain"), default);
        var asked = new SamplePrompt([1, 30, 31], [1], new() { MaxNewTokens = 40 });
        await host.SampleAsync("m", asked, null, default);
        var sample = (await host.SampleAsync("m", asked, null, default))[0];
        return (sample, host.Store.Find("m").Policy.Drafts?.Draft(asked.Prompt, sample.Ids.AsSpan(0, 4), 2));
    }
}
