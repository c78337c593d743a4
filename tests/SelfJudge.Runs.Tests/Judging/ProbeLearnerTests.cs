using System.Text.Json;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Teaching;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Runs.Tests.Judging;

public sealed class ProbeLearnerTests : IDisposable
{
    private readonly ModelHost _host = new(new ModelHostOptions { Workers = 1 });
    private readonly TemporaryFolder _folder = new();

    public ProbeLearnerTests()
    {
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            File.Copy(file, _folder.In(Path.GetFileName(file)));
    }

    public void Dispose()
    {
        _host.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(4, 13)]
    [InlineData(5, 4)]
    public async Task Copies_and_pairs_that_differ_beyond_the_cut_are_no_evidence(int revision, int counted)
    {
        var learner = await Learner(revision, relevance: 0);
        var beginning = string.Join(' ', Enumerable.Range(0, 3000));
        List<PreferenceExample> pairs =
            [.. Enumerable.Range(0, 12).Select(i => Pair(i % 4)), Pair(9, $"{beginning} yes", $"{beginning} no")];
        await learner.ReadData(pairs);
        await learner.Learn([]);
        Assert.Equal(2 * counted, (await learner.Measure(learner.Measurable(pairs), mayUseLabels: true))!.Pairs);
        Assert.Equal(revision == 5, learner.Probe.Warnings().Any());
    }

    [Fact]
    public async Task A_relevance_of_0_needs_no_head()
    {
        var learner = await Learner(5, relevance: 0);
        await learner.Learn([Pair(1), Pair(2)]);
        await learner.LearnRelevance();
        Assert.Null(learner.Probe.Relevance);
        Assert.True((await Learner(5, relevance: 0)).Restore());
    }

    [Fact]
    public async Task Held_out_pairs_are_judged_with_the_rules()
    {
        var learner = await Learner(5, relevance: 0.8);
        await learner.Learn([Pair(1), Pair(2)]);
        Assert.False((await Learner(5, relevance: 0.8)).Restore());
        var learned = learner.Probe.Preference!;
        ProbeFile.Write(_folder.Path, learner.Probe with
        {
            Preference = learned with { Head = learned.Head.Times(0) },
            Relevance = new RelevanceHead(learned.Head.Times(0), 1),
        });
        learner = await Learner(5, relevance: 0.8);
        Assert.True(learner.Restore());
        Assert.Equal(0, (await learner.Measure([Pair(3, chosen: "Say 3.")], mayUseLabels: false))!.Accuracy);
    }

    [Theory]
    [InlineData(0.6, 0.8, true, "not shown to be better than chance; its part that learns the labels is, with 80 %")]
    [InlineData(0.5, 0.8, false, "not shown to be better than chance")]
    [InlineData(0.6, 0.6, false, "not shown to be better than chance")]
    [InlineData(0.7, 0.8, true, "is better than chance")]
    public async Task A_probe_above_a_half_passes_by_a_clear_head(double whole, double alone, bool passes, string said)
    {
        var learner = await Learner(5, relevance: 0);
        await learner.Learn([Pair(1), Pair(2)]);
        Assert.Equal(1, learner.Probe.Preference!.AccuracyAlone);
        var head = learner.Probe.Preference with { Pairs = 40, Accuracy = whole, AccuracyAlone = alone };
        ProbeFile.Write(_folder.Path, learner.Probe with { Preference = head });
        learner.Restore();
        var check = JudgeCheck.Of((await learner.Measure([], mayUseLabels: true))!.ToFigures());
        Assert.Equal((whole, passes, passes), (check.Accuracy, check.FindProblem(0) is null, JudgeTrust.Of(learner.Probe).IsTrusted));
        Assert.EndsWith(said, JudgeCheck.AgainstChance(check.Interval.Low, check.PreferenceAccuracy));
    }

    [Fact]
    public async Task Other_end_tokens_get_another_relevance_head()
    {
        var before = new RelevanceFit(await Reader("before")).CacheFolder();
        Assert.Equal(before, new RelevanceFit(await Reader("again")).CacheFolder());
        File.WriteAllText(_folder.In("generation_config.json"), """{"eos_token_id": [17, 18]}""");
        Assert.NotEqual(before, new RelevanceFit(await Reader("after")).CacheFolder());
    }

    [Fact]
    public void The_configuration_of_every_family_can_name_a_relevance_head()
    {
        var files = Directory.GetFiles(TestData.Path("families"), "config.json", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        Assert.All(files, file =>
            Assert.Contains("EosTokenIds", JsonSerializer.Serialize(ModelFolder.ReadConfig(Path.GetDirectoryName(file)!))));
    }

    [Fact]
    public async Task Weights_that_were_replaced_after_loading_give_no_hash()
    {
        var reader = await Reader("before");
        var file = Directory.GetFiles(_folder.Path, "*.safetensors")[0];
        var bytes = File.ReadAllBytes(file);
        bytes[^2] ^= 1;
        File.WriteAllBytes(file, bytes);
        Assert.Contains("changed since they were loaded", Assert.Throws<CheckpointException>(() => reader.Hash).Message);
        Assert.Equal(ProbeFile.HashOfReader(_folder.Path), (await Reader("after")).Hash);
    }

    private static PreferenceExample Pair(int number, string chosen = "Gladly.", string rejected = "Go away.") =>
        new([new(Role.User, $"Say {number}.")], chosen, rejected);

    private async Task<ProbeReader> Reader(string id)
    {
        await _host.LoadAsync(id, new ModelSource(_folder.Path, null, null, "plain"), default);
        return new ProbeReader(_host, id);
    }

    private async Task<ProbeLearner> Learner(int revision, double relevance) => new(await Reader("reader"),
        new Recipe { Revision = revision, Judge = new() { Probe = new() { Relevance = relevance } } },
        new RunFolder(_folder.Path), new PhaseMeter(_host.Time));
}
