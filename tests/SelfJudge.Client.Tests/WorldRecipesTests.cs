using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests;

[Collection(nameof(Alone))]
public sealed class WorldRecipesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _notes = [];

    public WorldRecipesTests() => Notes.Said += _notes.Add;

    private IEnumerable<string> Warnings => _notes.Where(note => note.Contains("built-in world", StringComparison.Ordinal));

    public void Dispose()
    {
        Notes.Said -= _notes.Add;
        _folder.Dispose();
    }

    [Fact]
    public void A_recipe_of_the_world_is_found_without_its_folder_and_no_other_takes_its_name()
    {
        var names = ShippedRecipes.Names.Where(name => name.StartsWith("world/", StringComparison.Ordinal)).ToList();
        Assert.True(names.Count >= 42);
        Assert.All(names, name => Assert.Equal(ShippedRecipes.PathOf(name), ShippedRecipes.Named(name["world/".Length..])));
        Assert.All(names, name => Assert.True(RecipeFile.Load(ShippedRecipes.PathOf(name)).Data.WorldPairs > 0));
    }

    [Fact]
    public void The_path_that_a_recipe_had_before_it_moved_leads_to_it()
    {
        var old = Path.Combine(TestData.RepositoryRoot(), "recipes", "dpo.yaml");
        Assert.Equal(Path.Combine(TestData.RepositoryRoot(), "recipes", "world", "dpo.yaml"), ShippedRecipes.Named(old));
        Directory.CreateDirectory(_folder.In("world"));
        File.WriteAllText(_folder.In("world/dpo.yaml"), "");
        Assert.Equal(_folder.In("dpo.yaml"), ShippedRecipes.Named(_folder.In("dpo.yaml")));
    }

    [Theory]
    [InlineData("dpo", "dpo-lora")]
    [InlineData("ipo", "dpo-lora")]
    [InlineData("grpo", "grpo-lora")]
    [InlineData("sft", "sft-lora")]
    [InlineData("jsft", "jsft-files")]
    [InlineData("self-judge", "self-judge-lora")]
    public void On_a_users_model_it_warns_and_names_a_recipe_that_does_not(string recipe, string better)
    {
        Load(recipe, "model.dialogue_template=paper");
        Assert.EndsWith($"can ruin yours; use --recipe {better}", Assert.Single(Warnings));
        _notes.Clear();
        Load(better);
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_plan_of_a_copy_warns_too()
    {
        File.Copy(ShippedRecipes.PathOf("ppo"), _folder.In("mine.yaml"));
        RunRecipe.LoadForPlan(_folder.In("mine.yaml"), null, [], []);
        Assert.Empty(Warnings);
        RunRecipe.LoadForPlan(_folder.In("mine.yaml"), TestData.Path("llama"), [], []);
        Assert.EndsWith("copy the recipe self-judge-lora and give it a stage of ppo", Assert.Single(Warnings));
    }

    private static void Load(string recipe, params string[] settings) => RunRecipe.Load(recipe, TestData.Path("llama"),
        [TestData.Path("preferences/binarized.jsonl")], ["hh-helpful"], [.. settings, "evaluation=null"]);
}
