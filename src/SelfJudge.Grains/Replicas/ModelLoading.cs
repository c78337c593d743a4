using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Runs.Models;

namespace SelfJudge.Grains.Replicas;

/// <summary>How a host loads a model that a console or a trainer owns.</summary>
internal static class ModelLoading
{
    /// <summary>Loads it from its folder if this silo has the owner's files there, and otherwise from a copy that it fetches.</summary>
    /// <param name="owner">Null takes the folder as this silo sees it.</param>
    /// <exception cref="ModelOnItsWayException">The files are still being hashed or fetched. Ask again later.</exception>
    public static async Task Load(IModelHost host, FetchedModels fetched, ModelReference model, IModelOwner? owner)
    {
        if (host.Status.Models.Contains(model.Id))
            return;
        if (model.Folder is { } folder && owner is not null && !await IsSame(folder, owner))
        {
            var files = await owner.FilesOf(folder) ?? throw new ModelOnItsWayException($"the model {folder} is still being hashed");
            model = model with { Folder = await fetched.Find(folder, files, (file, from) => owner.PartOf(folder, file, from)) };
        }
        await host.LoadAsync(model.Id, model.ToSource(), CancellationToken.None);
    }

    private static async Task<bool> IsSame(string folder, IModelOwner owner) => Directory.Exists(folder)
        && await owner.FingerprintOf(folder) is { Length: > 0 } theirs && await Task.Run(() => ModelFingerprint.Of(folder)) == theirs;
}
