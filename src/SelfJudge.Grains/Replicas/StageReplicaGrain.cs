using System.Runtime.CompilerServices;
using Orleans.Concurrency;
using Orleans.Placement;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Stages;

namespace SelfJudge.Grains.Replicas;

/// <summary>Keeps a stage's models on its silo's host at the trainer's version.</summary>
[Reentrant, OnModelHost(byKey: true), Immovable, GrainType("stage-replica")]
public sealed class StageReplicaGrain(IModelHost host, ChatJudges chats, FetchedModels fetched) : Grain, IStageReplicaGrain
{
    public Task<(SiloAddress? Silo, int Sight)> Sees(RunRequest run) =>
        Task.FromResult<(SiloAddress?, int)>((GrainContext.Address.SiloAddress, RunSight.Of(run)));

    public async Task<StageHost> Join(string runId, StageAssignment stage, long epoch)
    {
        await CheckTemplates(runId, stage.Run);
        var id = await StageReplica.Begin(runId, epoch, host, chats);
        var models = await GrainFactory.GetGrain<ITrainerGrain>(runId).ModelsOf(stage, id);
        await Load(runId, [.. models.Initial, .. models.Judge]);
        var replica = await StageReplica.Open(id, stage.Run, stage.Stage, models.Initial[^1].Model.Id, models.Feedback, host, chats);
        return new StageHost(host.Name, replica.Policy, replica.Initial, replica.Feedback);
    }

    public async Task CatchUp(string runId, string policy, long version, long epoch)
    {
        if (host.VersionOf(policy) == version)
            return;
        var trainer = GrainFactory.GetGrain<ITrainerGrain>(runId);
        var parts = new List<byte[]>();
        for (var of = 1; parts.Count < of;)
        {
            var part = await trainer.Weights(version, parts.Count, epoch);
            parts.Add(part.Bytes);
            of = part.Of;
        }
        await host.SetWeightsAsync(policy, new TrainedWeights(version, parts));
    }

    public async IAsyncEnumerable<GradientPart> Gradient(GradientRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await CatchUp(request.RunId, request.Policy, request.Version, request.Epoch);
        var gradient = await HostCalls.WithBackOff(host.Time,
            () => host.GradientAsync(request.Policy, request.Pairs, request.StepPairs, request.Weights), cancellation);
        foreach (var (i, part) in gradient.Parts.Index())
            yield return new GradientPart(part, gradient.Parts.Count, i == 0 ? gradient.LogProbs : []);
    }

    public Task Leave(string runId, long epoch) => StageReplica.Close(runId, epoch, host, chats);

    public async Task<IReadOnlyList<string>> Load(string runId, string name, RunRequest run, IReadOnlyList<string?> stages)
    {
        await CheckTemplates(runId, run);
        foreach (var stage in stages)
            await Load(runId, await GrainFactory.GetGrain<ITrainerGrain>(runId).ModelsOf(run, stage, name));
        return [.. stages.Select(s => RunModels.IdOf(name, s))];
    }

    public Task Unload(string name) => RunModels.UnloadAll(host, name);

    // Each silo reads template files from the path in the recipe, so they must equal the trainer's.
    private async Task CheckTemplates(string runId, RunRequest run)
    {
        var templates = RecipePaths.Templates(RequestedRecipes.Of(run)).ToList();
        var theirs = templates.Count == 0 ? [] : await GrainFactory.GetGrain<ITrainerGrain>(runId).TemplatesOf(run);
        foreach (var ((key, path), hash) in templates.Zip(theirs))
            if (ModelFiles.HashOf(path) != hash)
                throw new RecipeException($"recipe: {key}: {path} is not the same file here as where the run is trained");
    }

    // The trainer sends the models that this silo does not have at the run's paths.
    private async Task Load(string runId, IReadOnlyList<OfferedModel> models)
    {
        foreach (var (model, files) in models)
            await ModelLoading.Load(host, fetched, model, new Offer(GrainFactory.GetGrain<ITrainerGrain>(runId), files));
    }

    // It gives no fingerprint: a run's results depend on every byte of its models.
    private sealed class Offer(ITrainerGrain trainer, ModelFiles? files) : IModelOwner
    {
        public Task<string> FingerprintOf(string folder) => Task.FromResult("");
        public Task<ModelFiles?> FilesOf(string folder) => Task.FromResult(files);
        public Task<byte[]> PartOf(string folder, string file, long from) => trainer.ModelPart(folder, file, from);
    }
}
