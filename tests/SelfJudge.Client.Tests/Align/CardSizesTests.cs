using SelfJudge.Hosting.Aligning;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Native;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Planning;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Align;

/// <summary>A model of three billion weights on cards of several sizes.</summary>
public sealed class CardSizesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(7, WeightDtype.Auto, 4)]
    [InlineData(7, WeightDtype.BFloat16, 2)]
    [InlineData(8, WeightDtype.Auto, 2)]
    [InlineData(8, WeightDtype.Float32, 4)]
    public void A_plan_has_the_cards_memory_and_type(int capability, WeightDtype dtype, int bytes)
    {
        var target = Target(15, capability, dtype);
        Assert.Equal((bytes, 15_000_000_000), (target.FrozenBytes, target.Memory));
    }

    [Theory]
    [InlineData(80, "seed=1", 4096)]
    [InlineData(26, "seed=1", 2048)]
    [InlineData(18, "seed=1", 1024)]
    [InlineData(80, "stages.1.optimizer={max_tokens_per_batch: 1500}", 1500)]
    public async Task Batches_grow_with_the_card(int gigabytes, string setting, int tokens)
    {
        var sized = await Sizes(gigabytes, setting).WithLargerBatches(Shipped(setting));
        Assert.Equal(tokens, sized.Stages[1].Optimizer.MaxTokensPerBatch);
    }

    [Theory]
    [InlineData(80, 2000, 500, "seed=1", 32, 30)]
    [InlineData(32, 2000, 500, "seed=1", 16, 60)]
    [InlineData(18, 2000, 500, "seed=1", 8, 120)]
    [InlineData(80, 2000, 20, "seed=1", 16, 60)]
    [InlineData(80, 100, 500, "seed=1", 16, 4)]
    [InlineData(80, 20, 500, "seed=1", 8, 2)]
    [InlineData(80, 2000, 500, "stages.Self-Judge.steps=2000", 8, 120)]
    [InlineData(80, 2000, 500, "stages.Self-Judge.prompts=8", 8, 120)]
    [InlineData(80, 2000, 500, "stages.Self-Judge.checkpoint_every=3", 32, 3)]
    public async Task Steps_grow_and_take_the_same_time_in_all(int gigabytes, int steps, int available, string setting,
        int prompts, int checkpointEvery)
    {
        var recipe = Shipped($"stages.1.steps={steps}", setting);
        var measured = new RunSpeeds(recipe.Stages.ToDictionary(stage => stage.Name, _ => 1.0), 0, 0, 0);
        var (sized, speeds) = await Sizes(gigabytes, setting).WithLargerSteps(recipe, measured, available);
        var last = sized.Stages[1];
        Assert.Equal((prompts, checkpointEvery), (last.Prompts, last.CheckpointEvery));
        Assert.Equal(steps, last.Steps * speeds.Steps[last.Name]);
        Assert.Equal(recipe.Stages[0].Prompts, sized.Stages[0].Prompts);
    }

    [Theory]
    [InlineData(80, "seed=1", null)]
    [InlineData(12, "seed=1", 16)]
    [InlineData(1, "seed=1", 4)]
    [InlineData(1, "model.max_active_sequences=24", 24)]
    public async Task A_small_card_samples_fewer_answers_at_once(int gigabytes, string setting, int? sequences)
    {
        var recipe = Shipped("stages.1.optimizer.gradient_checkpointing=true", setting);
        Assert.Equal(sequences, (await Sizes(gigabytes, setting).WithFewerSequences(recipe)).Model.MaxActiveSequences);
    }

    private static PlanTarget Target(int gigabytes, int capability = 8, WeightDtype dtype = WeightDtype.Auto) =>
        RunPreflight.TargetOf(new("cuda:0", dtype),
            new CudaCard("a card", gigabytes * 1_000_000_000L, new(capability, 0), new(12, 8)));

    private static CardSizes Sizes(int gigabytes, string setting) => new([setting],
        recipe => new RunPlanner(recipe, null, Target(gigabytes)).Plan(dryRun: false, _ => { }, default));

    private Recipe Shipped(params string[] settings)
    {
        File.WriteAllText(_folder.In("config.json"), """
            {"model_type": "llama", "hidden_size": 3072, "intermediate_size": 8192, "num_hidden_layers": 28,
             "num_attention_heads": 24, "num_key_value_heads": 8, "vocab_size": 128000, "tie_word_embeddings": true,
             "max_position_embeddings": 4096, "bos_token_id": 1, "eos_token_id": 2}
            """);
        var recipe = RecipeFile.Load(ShippedRecipes.PathOf("align-probe"), settings);
        return recipe with { Model = recipe.Model with { Path = _folder.Path } };
    }
}
