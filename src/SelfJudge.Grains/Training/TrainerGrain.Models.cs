using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Training;

public sealed partial class TrainerGrain
{
    private readonly ModelOffers _offers = new();

    public async Task<StageModels> ModelsOf(StageAssignment stage, string id)
    {
        var (recipe, folder) = (RequestedRecipes.Of(stage.Run), new RunFolder(stage.Run.Folder));
        var of = recipe.Stages.Single(s => s.Name == stage.Stage);
        var judge = JudgeCatalog.Of(recipe.JudgeOf(of), id, recipe, folder, policy: RunModels.IdOf(id, of.Name));
        return new StageModels(await _offers.Offer(RunModels.Chain(id, recipe, folder, of.From), recipe), judge.Id,
            await _offers.Offer(judge.Models, recipe));
    }

    public Task<IReadOnlyList<OfferedModel>> ModelsOf(RunRequest run, string? stage, string id)
    {
        var recipe = RequestedRecipes.Of(run);
        return _offers.Offer(RunModels.Chain(id, recipe, new RunFolder(run.Folder), stage), recipe);
    }

    public Task<IReadOnlyList<string>> TemplatesOf(RunRequest run) => Task.FromResult<IReadOnlyList<string>>(
        [.. RecipePaths.Templates(RequestedRecipes.Of(run)).Select(t => ModelFiles.HashOf(t.Path))]);

    public async Task<byte[]> ModelPart(string folder, string file, long from) => await _offers.Part(folder, file, from)
        ?? throw new StageLeftException($"run {Run} does not offer {file} of {folder}, or no longer");
}
