using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Training;

public sealed partial class TrainerGrain
{
    // The folders whose files other hosts may fetch, each with its contents at the first request in this stage.
    private readonly Dictionary<string, Task<ModelFiles>> _offered = new(StringComparer.Ordinal);

    public async Task<StageModels> ModelsOf(StageAssignment stage, string id)
    {
        var (recipe, folder) = (RequestedRecipes.Of(stage.Run), new RunFolder(stage.Run.Folder));
        var of = recipe.Stages.Single(s => s.Name == stage.Stage);
        var judge = JudgeCatalog.Of(recipe.JudgeOf(of), id, recipe, folder, policy: RunModels.IdOf(id, of.Name));
        return new StageModels(await Offer(RunModels.Chain(id, recipe, folder, of.From), recipe), judge.Id,
            await Offer(judge.Models, recipe));
    }

    public Task<IReadOnlyList<OfferedModel>> ModelsOf(RunRequest run, string? stage, string id)
    {
        var recipe = RequestedRecipes.Of(run);
        return Offer(RunModels.Chain(id, recipe, new RunFolder(run.Folder), stage), recipe);
    }

    public Task<IReadOnlyList<string>> TemplatesOf(RunRequest run) => Task.FromResult<IReadOnlyList<string>>(
        [.. RecipePaths.Templates(RequestedRecipes.Of(run)).Select(t => ModelFiles.HashOf(t.Path))]);

    public async Task<byte[]> ModelPart(string folder, string file, long from)
    {
        if (!_offered.TryGetValue(folder, out var offered) || !(await offered).Hashes.ContainsKey(file))
            throw new StageLeftException($"run {Run} does not offer {file} of {folder}, or no longer");
        return await (await offered).Part(folder, file, from);
    }

    private async Task<IReadOnlyList<OfferedModel>> Offer(IReadOnlyList<ModelReference> models, Recipe recipe)
    {
        var offered = new List<OfferedModel>();
        foreach (var model in models)
            offered.Add(new OfferedModel(model, model.Folder is null ? null : await FilesOf(model, recipe)));
        return offered;
    }

    private Task<ModelFiles> FilesOf(ModelReference model, Recipe recipe)
    {
        if (!_offered.TryGetValue(model.Folder!, out var files) || files.IsFaulted)
            _offered[model.Folder!] = files = Task.Run(() =>
            {
                RunModels.CheckSeal(model, recipe);
                return ModelFiles.Of(model.Folder!);
            });
        return files;
    }
}
