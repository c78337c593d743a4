using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Replicas;

/// <summary>Loads the models that consoles ask for on its silo's host.</summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("model-loader")]
public sealed class ModelLoaderGrain(IModelHost host, FetchedModels fetched) : Grain, IModelLoaderGrain
{
    public async Task<bool> Load(ModelReference model, IModelOwner? owner)
    {
        if (host.Status.Models.Contains(model.Id))
            return true;
        if (model.Folder is { } folder && owner is not null && !await IsSame(folder, owner))
            try
            {
                if (await owner.FilesOf(folder) is not { } files)
                    return false;
                model = model with { Folder = await fetched.Find(folder, files, (file, from) => owner.PartOf(folder, file, from)) };
            }
            catch (ModelOnItsWayException)
            {
                return false;
            }
        await host.LoadAsync(model.Id, model.ToSource(), CancellationToken.None);
        return true;
    }

    public Task<string?> FindOther(TemplateFiles templates) =>
        Task.FromResult<string?>(templates.Hashes.FirstOrDefault(h => !File.Exists(h.Key) || ModelFiles.HashOf(h.Key) != h.Value).Key);

    private static async Task<bool> IsSame(string folder, IModelOwner owner) =>
        Directory.Exists(folder) && await Task.Run(() => ModelFingerprint.Of(folder)) == await owner.FingerprintOf(folder);
}
