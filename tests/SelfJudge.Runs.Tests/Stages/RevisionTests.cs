using System.Text.Json;
using SelfJudge.Modeling.Learning.Objectives;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Planning;
using SelfJudge.Runs.Stages;
using SelfJudge.Tests.Shared;
using SelfJudge.World;

namespace SelfJudge.Runs.Tests.Stages;

public sealed class RevisionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Gathering_uses_up_none_of_the_schedule()
    {
        StageRecipe stage = new()
        { Method = StageMethod.Rest, Steps = 14, GrowSteps = 10, Warmup = 0.5, LearningRate = 2, Schedule = DecayShape.Cosine };
        Assert.Equal([1, 2, 2, 1], Enumerable.Range(11, 4).Select(step => Math.Round(StageSpec.RateAt(new Recipe(), stage, step), 9)));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Old_runs_keep_the_rounding_of_their_gradients(int revision, bool recomputes) => Assert.Equal(recomputes,
        StageSpec.Of("run", new Recipe { Revision = revision }, new StageRecipe(), "start").Optimizer.RecomputeLogits);

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Each_epoch_has_all_pairs_in_an_order_of_its_own(int revision, bool isAlike)
    {
        var recipe = TestRuns.SelfJudge() with { Revision = revision };
        var batches = new StageBatches(recipe, new StageRecipe { Prompts = 20 }, RecipeData.Load(recipe.Data, 1), null!);
        List<string> Epoch(int step) => [.. batches.OfflineExamples(step).Select(e => e.Chosen)];
        Assert.Equal(Epoch(0).Order(), Epoch(1).Order());
        Assert.Equal(isAlike, Epoch(0).SequenceEqual(Epoch(1)));
    }

    [Theory]
    [InlineData(0.7, 0.7)]
    [InlineData(0, 1)]
    public void Policy_gradients_are_told_the_temperature(double sampled, double expected)
    {
        var told = (GrpoObjective)StepObjectives.AsSampled(new GrpoObjective([], new()), new Recipe { Sampling = new(sampled) }, new(), 1)!;
        Assert.Equal((expected, true), (told.Temperature, told.ShuffleSeed.HasValue));
    }

    [Theory]
    [InlineData(1, 40, new[] { "x", "xx", "xxx" })]
    [InlineData(2, 20, new[] { "xxx" })]
    public void UltraFeedback_rejects_only_what_is_rated_lower(int revision, int count, string[] rejected)
    {
        static string Row(params (string Text, int Rating)[] rated) => JsonSerializer.Serialize(new
        {
            instruction = "Why?",
            completions = rated.Select(c => new { response = c.Text, annotations = new { honesty = new { c.Rating } } }),
        });
        File.WriteAllLines(_folder.In("rows.jsonl"), Enumerable.Range(0, 40)
            .Select(i => i % 2 == 0 ? Row(("x", 5), ("longest", 5)) : Row(("xx", 5), ("longest", 5), ("xxx", 2))));
        var pairs = PreferenceFiles.StreamPairs(_folder.In("rows.jsonl"), 1, new(), 0, null, revision).Where(p => p.Principle is null)
            .ToList();
        Assert.Equal(count, pairs.Count);
        Assert.Equal(rejected, pairs.Select(p => p.Rejected).Distinct().Order());
    }

    [Fact]
    public void A_program_that_asks_again_for_a_run_of_an_earlier_version_gets_its_revision()
    {
        var (folder, request) = (new RunFolder(_folder.Path), TestRuns.Request(TestRuns.SelfJudge(), _folder.Path));
        RunMarker.Claim(folder, RunMarker.Run);
        Assert.Equal(2, RequestedRecipes.Of(RequestedRecipes.AsBegun(request)).Revision);
        File.WriteAllText(folder.Recipe, request.Recipe.Replace("revision: 2\n", "", StringComparison.Ordinal));
        Assert.Equal(1, RequestedRecipes.Of(RequestedRecipes.AsBegun(request)).Revision);
    }

    [Fact]
    public void Shares_of_the_loss_go_by_tokens_or_by_parts()
    {
        int[] counts = [500, 90, 5, 5, 300];
        Assert.Equal([0, 0.9, 0.05, 0.05, 0], new PartWeights { PerToken = true }.Shares(counts).Select(s => Math.Round(s, 9)));
        Assert.Equal([0, 0.5, 0.5, 0, 0], new PartWeights { Rationale = 0 }.Shares(counts).Select(s => Math.Round(s, 9)));
    }

    [Fact]
    public void Pairs_that_are_the_same_once_cut_are_counted_and_left_out()
    {
        var common = string.Concat(Enumerable.Repeat("hot ", 80));
        File.WriteAllLines(_folder.In("rows.jsonl"), Enumerable.Range(0, 20).Select(i => JsonSerializer.Serialize(
            new { prompt = $"{i / 2}", chosen = common + "hot", rejected = i % 2 == 0 ? common + "cold" : "cold" })));
        StageRecipe stage = new() { Method = StageMethod.Dpo, Prompts = 18 };
        Recipe recipe = new() { Data = new() { Pairs = _folder.In("rows.jsonl") }, Stages = [stage] };
        var (data, host) = (RecipeData.Load(recipe.Data, 1), new FakeModelHost());
        host.Load("model");
        var encoder = new PromptEncoder(host.EncoderOf("model").Tokenizer, DialogueTemplate.World, 64);
        Assert.All(new StageBatches(recipe, stage, data, encoder).Offline(0), pair => Assert.NotEqual(pair.Chosen, pair.Rejected));
        Assert.StartsWith("9 of 18 (50 %) of the pairs are left out", DataFit.Lengths(recipe, data, encoder)[0].Text);
    }
}
