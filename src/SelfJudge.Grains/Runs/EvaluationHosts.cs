using System.IO.Hashing;
using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// The model hosts on which a run's finished models answer: the host that trained them and, if a step's prompts form shards, other hosts of
/// the cluster. The answers do not depend on the host.
/// </summary>
/// <param name="warn">Receives a warning for each host that cannot take part.</param>
internal sealed class EvaluationHosts(string runId, RunRequest request, Recipe recipe, IReadOnlyList<StageSummary> stages,
    IGrainFactory grains, Action<string> warn)
{
    // The name is a hash of recipe and weights, so models of an earlier run in this folder are never mistaken for this run's.
    private readonly string _models = $"{runId}//evaluation/" + Convert.ToHexStringLower(
        XxHash128.Hash(Encoding.UTF8.GetBytes(string.Join('\n', [RecipeFile.Render(recipe), .. stages.Select(s => s.Seal)]))));

    private List<string>? _others;

    /// <summary>Loads the models that stages have left; null stands for the model that the run starts from.</summary>
    /// <returns>For each host that has the models, its name and their ids in the same order.</returns>
    public async Task<IReadOnlyList<(string Host, IReadOnlyList<string> Models)>> Load(params IReadOnlyList<string?> wanted)
    {
        var trainer = grains.GetGrain<ITrainerGrain>(runId);
        var own = new List<LoadedModel>();
        foreach (var stage in wanted)
            own.Add(await trainer.EnsureLoaded(request, stage));
        _others ??= recipe.Rollout.Shards == 1 ? []
            : [.. (await grains.GetGrain<IModelHostsGrain>(0).List()).Where(h => h != own[0].Host).Take(recipe.Rollout.MostHosts - 1)];
        var loaded = await Task.WhenAll(_others.ToList().Select(LoadOn));
        return [(own[0].Host, [.. own.Select(m => m.Id)]), .. loaded.Where(h => h.Models.Count > 0)];

        async Task<(string Host, IReadOnlyList<string> Models)> LoadOn(string host)
        {
            try
            {
                return (host, await grains.GetGrain<IStageReplicaGrain>(host).Load(runId, _models, request, wanted));
            }
#pragma warning disable CA1031 // Whatever the failure, the other hosts do this host's work.
            catch (Exception e)
#pragma warning restore CA1031
            {
                _others.Remove(host);
                warn($"the evaluation was without model host {host}: {HostFailure.Say(e)}");
                return (host, []);
            }
        }
    }

    /// <summary>Frees what the other hosts have loaded.</summary>
    public Task Leave() => Task.WhenAll((_others ?? []).Select(h => grains.GetGrain<IStageReplicaGrain>(h).Unload(_models)));
}
