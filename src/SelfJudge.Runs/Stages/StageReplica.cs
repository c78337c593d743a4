using System.Globalization;
using System.Text.RegularExpressions;
using SelfJudge.Abstractions;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Stages;

/// <summary>
/// A stage's models on a host that samples and judges while another host trains. Their ids contain the trainer's epoch, so they are never
/// mistaken for a finished stage's model or for those of another execution.
/// </summary>
/// <param name="Policy">The id of the policy, whose weights arrive with every version.</param>
/// <param name="Initial">The id of the model that the stage started from.</param>
/// <param name="Feedback">The id of the judge or reward model.</param>
internal sealed partial record StageReplica(string Policy, string Initial, string Feedback)
{
    /// <summary>Frees the models of earlier epochs on this host. Returns the name under which this epoch's models are kept.</summary>
    /// <exception cref="InvalidOperationException">A later epoch has the run.</exception>
    public static async Task<string> Begin(string runId, long epoch, IModelHost host, ChatJudges chats)
    {
        var before = host.Status.Models.Where(m => m.StartsWith(Prefix(runId) + "/", StringComparison.Ordinal))
            .Select(m => long.Parse(m.AsSpan(Prefix(runId).Length + 1).ToString().Split('/')[0], CultureInfo.InvariantCulture)).ToHashSet();
        if (before.Any(e => e > epoch))
            throw new InvalidOperationException($"run {runId} is carried on by another execution");
        foreach (var left in before.Where(e => e < epoch))
            await Close(runId, left, host, chats);
        return IdOf(runId, epoch);
    }

    /// <summary>Creates the policy and opens an external judge. All other models are already loaded.</summary>
    /// <param name="id">As <see cref="Begin"/> returned it.</param>
    public static async Task<StageReplica> Open(string id, RunRequest run, string stageName, string initial, string feedback,
        IModelHost host, ChatJudges chats)
    {
        var recipe = RequestedRecipes.Of(run);
        var stage = recipe.Stages.Single(s => s.Name == stageName);
        if (recipe.JudgeOf(stage) is not JudgeRef.Endpoint and var judge)
            chats.Open(feedback, judge);
        var spec = StageSpec.Continuing(id, recipe, stage, initial);
        if (stage.Spec.IsOnPolicy || stage.Optimizer.Shards > 1)
            await host.ReplicateAsync(spec, CancellationToken.None);
        if (spec.From != initial && spec.From != feedback)
            await host.UnloadAsync(spec.From);
        return new StageReplica(spec.Policy, initial, feedback);
    }

    /// <summary>Frees the models of an epoch.</summary>
    public static Task Close(string runId, long epoch, IModelHost host, ChatJudges chats)
    {
        chats.CloseAll(IdOf(runId, epoch));
        return RunModels.UnloadAll(host, IdOf(runId, epoch));
    }

    /// <summary>The versions of a host's models in training, both its own and its replicas, by run and stage.</summary>
    public static IReadOnlyDictionary<string, long> VersionsOn(IModelHost host, IReadOnlyList<string> models)
    {
        var versions = new Dictionary<string, long>();
        foreach (var model in models)
            try
            {
                if (host.VersionOf(model) is not 0 and var version)
                    versions[Replica().Replace(model, "")] = version;
            }
            catch (UnknownModelException)
            {
                // It has been freed since.
            }
        return versions;
    }

    private static string Prefix(string runId) => $"{runId}//replica";

    private static string IdOf(string runId, long epoch) => string.Create(CultureInfo.InvariantCulture, $"{Prefix(runId)}/{epoch}");

    [GeneratedRegex("//replica/[0-9]+")]
    private static partial Regex Replica();
}
