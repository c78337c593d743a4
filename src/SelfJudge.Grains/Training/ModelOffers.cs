using SelfJudge.Abstractions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Training;

/// <summary>The model folders whose files other hosts may fetch from a trainer, each with its contents at the first request.</summary>
internal sealed class ModelOffers
{
    private readonly Dictionary<string, Task<ModelFiles>> _offered = new(StringComparer.Ordinal);

    /// <summary>Offers the model that a stage starts from, and its judge, under ids that begin with <paramref name="id"/>.</summary>
    public async Task<StageModels> Offer(StageAssignment stage, string id)
    {
        var recipe = RequestedRecipes.Of(stage.Run);
        var folder = new RunFolder(stage.Run.Folder);
        var of = recipe.Stages.Single(s => s.Name == stage.Stage);
        var judge = JudgeCatalog.Of(recipe.JudgeOf(of), id, recipe, folder, policy: RunModels.IdOf(id, of.Name));
        var inherited = StageSpec.InheritedPolicy(recipe, of) is { } policy ? await Offer(stage.Run, policy, id) : [];
        return new StageModels([.. inherited, .. await Offer(stage.Run, of.From, id)],
            judge.Id, await Offer(judge.Models, recipe));
    }

    /// <summary>Offers the model that a stage has left; null stands for the one that the run starts from.</summary>
    public Task<IReadOnlyList<OfferedModel>> Offer(RunRequest run, string? stage, string id)
    {
        var recipe = RequestedRecipes.Of(run);
        return Offer(RunModels.Chain(id, recipe, new RunFolder(run.Folder), stage), recipe);
    }

    private async Task<IReadOnlyList<OfferedModel>> Offer(IReadOnlyList<ModelReference> models, Recipe recipe)
    {
        var offered = new List<OfferedModel>();
        foreach (var model in models)
            offered.Add(new OfferedModel(model, model.Folder is null ? null : await FilesOf(model, recipe)));
        return offered;
    }

    /// <summary>A part of a file, from an offset on; null if the file is not offered.</summary>
    public async Task<byte[]?> Part(string folder, string file, long from) =>
        _offered.TryGetValue(folder, out var offered) && (await offered).Hashes.ContainsKey(file)
            ? await (await offered).Part(folder, file, from) : null;

    public void Withdraw() => _offered.Clear();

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
