using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Kernels;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Modeling.Tests.Hosting;

/// <summary>With a GPU's kernels, a model and its adapters generate in one batch.</summary>
public sealed class SharedLaneTests
{
    private static readonly string[] Models = ["base", "first", "second"];

    [Fact]
    public Task They_sample_what_they_do_on_a_processor() => AssertAsOnProcessor(TestData.Path("llama"), "plain");

    /// <summary>SELFJUDGE_MODEL names the folder of a chat model.</summary>
    [SlowFact]
    public Task So_do_those_of_a_chat_model()
    {
        var folder = Environment.GetEnvironmentVariable("SELFJUDGE_MODEL");
        Assert.SkipWhen(folder is null, "SELFJUDGE_MODEL is not set");
        return AssertAsOnProcessor(folder, DialogueTemplate.Auto);
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 0)] // a cohort's bits must not depend on what else is sampled
    public async Task Only_cohorts_are_kept_apart(bool inCohorts, int together)
    {
        using var host = await Host(TestData.Path("llama"), "plain", TorchKernels.Instance);
        var watcher = new BatchWatcher(host.Find("base").Weights.Lane!);
        await SampleAll(host, Prompt(host) with { Watcher = watcher }, inCohorts);
        Assert.Equal(together, watcher.MostActive);
    }

    [Fact]
    public async Task An_adapter_is_trained_and_freed_while_another_goes_on_generating()
    {
        using var host = await Host(TestData.Path("llama"), "plain", TorchKernels.Instance);
        var prompt = Prompt(host) with { Options = new SamplingOptions(Temperature: 0, MaxNewTokens: 80) };
        var alone = await host.SampleAsync("second", prompt, null, default);
        var (beside, own) = (host.SampleAsync("second", prompt, null, default), host.SampleAsync("first", Prompt(host), null, default));
        await Train(host, "first", new LoraConfig(2, 4, ["o_proj"]));
        await host.UnloadAsync("first");
        Assert.Equal(2, (await own).Length);
        Assert.Equal(alone[0].Ids, (await beside)[0].Ids);
    }

    [Fact]
    public async Task A_request_with_a_chooser_gets_its_logits_on_the_host_beside_the_others()
    {
        using var host = await Host(TestData.Path("llama"), "plain", TorchKernels.Instance);
        var greedy = Prompt(host) with { Options = new SamplingOptions(Temperature: 0, MaxNewTokens: 24) };
        var chosen = Prompt(host) with { Options = greedy.Options with { Temperature = 100 }, Chooser = () => new MostLikely() };
        var both = await Task.WhenAll(host.SampleAsync("first", greedy, null, default), host.SampleAsync("first", chosen, null, default));
        Assert.Equal(both[0][0].Ids, both[1][1].Ids);
    }

    private sealed class MostLikely : ITokenChooser
    {
        public int? Choose(ReadOnlySpan<float> logits, double uniform) => logits.IndexOf(logits.ToArray().Max());
    }

    private static async Task AssertAsOnProcessor(string folder, string template)
    {
        var answers = new List<string[]>();
        foreach (var kernels in new[] { null, TorchKernels.Instance })
        {
            using var host = await Host(folder, template, kernels);
            // Together, and then one alone, whose steps are replayed.
            SampledSequence[] samples =
                [.. await SampleAll(host, Prompt(host), false), .. await host.SampleAsync("first", Prompt(host), null, default)];
            answers.Add([.. samples.Select(sample => $"{sample.PolicyVersion}: {string.Join(' ', sample.Ids)}")]);
        }
        Assert.Equal(answers[0], answers[1]);
        Assert.Equal(3, answers[0].Where((_, i) => i % 2 == 0).Select(answer => answer[3..]).Distinct().Count());
    }

    private static SamplePrompt Prompt(ModelHost host) =>
        new(host.EncoderOf("base").EncodePrompt([new Turn(Role.User, "Why is the sky blue?")]), [1, 2], new() { MaxNewTokens = 24 });

    // The host is held meanwhile, so that all requests arrive before the first begins.
    private static async Task<SampledSequence[]> SampleAll(ModelHost host, SamplePrompt prompt, bool inCohorts)
    {
        var all = await host.RunExclusive("nothing", () =>
            Task.WhenAll(Models.Select(model => host.SampleAsync(model, prompt, inCohorts ? new Cohort(model, 1, 0) : null, default))));
        return [.. (await all).SelectMany(samples => samples)];
    }

    private static async Task<ModelHost> Host(string folder, string template, IKernels? kernels)
    {
        var host = new ModelHost(new ModelHostOptions { Kernels = kernels, Workers = 1, Graphs = () => new RepeatingRecorder() });
        await host.LoadAsync("base", new ModelSource(folder, null, null, template), default);
        await Train(host, "first", new LoraConfig(8, 16, ["q_proj", "v_proj"]));
        await Train(host, "second", new LoraConfig(4, 4, ["v_proj", "down_proj"]));
        return host;
    }

    // With a large epsilon, Adam does not turn the rounding of tiny gradients into whole steps.
    private static async Task Train(ModelHost host, string model, LoraConfig lora)
    {
        await using var training = await host.OpenTrainingAsync(new(model, "base", "base", lora, 1, new(Epsilon: 1e-2)), default);
        await training.StepAsync(new PreferenceObjective([new PreferencePair([1, 20, 30], [40, 41], [50])], new PreferenceLoss()), 0.2);
    }

    private sealed class BatchWatcher(Lane lane) : SampleWatcher
    {
        public int MostActive { get; private set; }

        public override bool Drawn(int sample, ScoredToken token, FinishReason? finish)
        {
            MostActive = Math.Max(MostActive, lane.Active);
            return false;
        }
    }
}
