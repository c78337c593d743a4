using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Replicas;

/// <summary>Loads the models that consoles ask for on its silo's host.</summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("model-loader")]
public sealed class ModelLoaderGrain(IModelHost host, FetchedModels fetched)
    : Grain, IModelLoaderGrain, IModelUnloaderGrain
{
    Task IModelUnloaderGrain.Unload(string[] models) =>
        Task.WhenAll(host.Status.Models.Intersect(models).Select(host.UnloadAsync));

    public async Task<bool> Load(ModelReference model, IModelOwner? owner)
    {
        try
        {
            await ModelLoading.Load(host, fetched, model, owner);
            return true;
        }
        catch (ModelOnItsWayException)
        {
            return false;
        }
    }

    public Task<string?> FindOther(TemplateFiles templates) =>
        Task.FromResult<string?>(templates.Hashes.FirstOrDefault(h => !File.Exists(h.Key) || ModelFiles.HashOf(h.Key) != h.Value).Key);
}
