using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Client.Tests.Train;

public sealed class BeforeARunTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_released_recipe_keeps_its_meaning() => Assert.All(File.ReadLines(TestData.Path("released-recipes.tsv")), line =>
    {
        var name = line.Split('\t')[0];
        var text = Regex.Replace(File.ReadAllText(ShippedRecipes.PathOf(name)), @"(?m)(^|\s)#.*$", "");
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Regex.Replace(text, @"\s", ""))));
        Assert.Equal(line, $"{name}\t{hash[..16]}");
    });

    [Fact]
    public void A_judge_template_that_cannot_fit_is_refused_also_where_only_the_end_of_a_stage_needs_it() =>
        Assert.EndsWith("alone is longer than the model's 64 tokens: raise model.max_length, or name a shorter template in judge.templates",
            Assert.Throws<UserError>(() => RunRecipe.Load("dpo-lora", TestData.Path("llama"), [Pairs()], [],
                ["model.max_length=64", "judge.templates=[hh-helpful]"])).Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_run_whose_weights_cannot_fit_is_refused_and_one_that_may_fit_is_not()
    {
        var (recipe, data) = RunRecipe.Load("jsft-files", TestData.Path("llama"), [Pairs()], [], []);
        var target = RunPreflight.TargetOf(DeviceChoice.Default);
        var weights = new FileInfo(TestData.Path("llama/model.safetensors")).Length;
        var refused = await Assert.ThrowsAsync<UserError>(() =>
            RunPreflight.CheckMemory(recipe, data, target with { Memory = weights }, default));
        Assert.StartsWith("stage JSFT needs up to ", refused.Message, StringComparison.Ordinal);
        Assert.Null(await Record.ExceptionAsync(() =>
            RunPreflight.CheckMemory(recipe, data, target with { Memory = 20 * weights }, default)));
    }

    [Fact]
    public async Task An_offloaded_optimizer_does_not_count_against_a_card()
    {
        var weights = new FileInfo(TestData.Path("llama/model.safetensors")).Length;
        var target = RunPreflight.TargetOf(new("cuda:0", default), card: null) with { Memory = 3 * weights };
        var refused = await Assert.ThrowsAsync<UserError>(() => Check("false"));
        Assert.Contains("and cuda:0 has", refused.Message, StringComparison.Ordinal);
        Assert.Null(await Record.ExceptionAsync(() => Check("true")));

        Task Check(string offload)
        {
            var (recipe, data) = RunRecipe.Load("jsft-files", TestData.Path("llama"), [Pairs()], [],
                [$"stages.JSFT.optimizer.offload={offload}"]);
            return RunPreflight.CheckMemory(recipe, data, target, default);
        }
    }

    private string Pairs()
    {
        File.WriteAllLines(_folder.In("pairs.jsonl"),
            Enumerable.Range(0, 60).Select(i => $$"""{"prompt": "Say {{i}}.", "chosen": "Gladly.", "rejected": "No."}"""));
        return _folder.In("pairs.jsonl");
    }
}
