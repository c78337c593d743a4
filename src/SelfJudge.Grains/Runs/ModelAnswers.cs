using System.IO.Hashing;
using System.Text;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Grains.Placement;
using SelfJudge.Grains.Replicas;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// Gets the answers of a run's finished models and of their judges. Models answer on the host that
/// trained them and, if a step's prompts form shards, on other hosts too. The answers do not depend on the host.
/// </summary>
/// <param name="warn">Receives a warning for each host that cannot take part.</param>
internal sealed class ModelAnswers(string runId, RunRequest request, Recipe recipe, IReadOnlyList<StageSummary> stages,
    IGrainFactory grains, EvaluationPhases phases, TaskCard? card, IReadOnlyList<JudgeKind> kinds, Action<string> warn)
{
    public const int RowsAtOnce = 128;

    // The name is a hash of recipe and weights, so models of an earlier run in this folder are never mistaken for this run's.
    private readonly string _models = $"{runId}//evaluation/" + Convert.ToHexStringLower(
        XxHash128.Hash(Encoding.UTF8.GetBytes(string.Join('\n', [RecipeFile.Render(recipe), .. stages.Select(s => s.Seal)]))));

    private List<string>? _others;

    /// <param name="stored">The answer that the model has given earlier. Those are used if every row has one.</param>
    public async Task<List<Completion>> Of(string model, Yardstick asked, Func<YardstickRow, Completion?> stored)
    {
        var rows = asked.Rows;
        if (rows.TrueForAll(row => stored(row) is not null))
            return rows.ConvertAll(row => stored(row)!);
        var loaded = await Load(model);
        phases.Begin($"answers of {model}", rows.Count);
        List<Completion> answers = [];
        foreach (var some in Enumerable.Range(0, rows.Count).Chunk(RowsAtOnce))
            answers.AddRange(await phases.RunPart(some, (i, stop) =>
                Sample(loaded[i % loaded.Count], rows[i].Prompt, rows[i].Seed, asked.Sampling, stop)));
        return answers;
    }

    public async Task<Completion> Sample(LoadedModel model, IReadOnlyList<Turn> prompt, ulong seed,
        SamplingOptions sampling, CancellationToken cancellation)
    {
        var request = new SampleRequest(model.Id, prompt, [seed], sampling, null)
        {
            Steering = ReplySteering.For(card),
            SeparatesThoughts = true,
        };
        return (await grains.GetGrain<IPolicyReplicaGrain>(model.Host).Sample(request, cancellation)).Completions[0];
    }

    /// <summary>Has a prompt grain answer a row of a task as it would in a batch, by its doubt.</summary>
    public Task<PromptOutcome> Play(LoadedModel model, int index, IReadOnlyList<Turn> prompt, int? mostCellsOfWhole,
        CancellationToken cancellation) => grains.GetGrain<IPromptGrain>($"{_models}/{model.Host}/{index}").Play(new()
        {
            Revision = recipe.Revision,
            Index = index,
            Turns = prompt,
            PolicyHost = model.Host,
            PolicyModel = model.Id,
            JudgeHost = model.Host,
            JudgeModel = model.Id,
            JudgeTemplates = recipe.Judge.Templates,
            Scoring = new(Scorer.None) { Weights = card!.Judge },
            Samples = card.Samples,
            Sampling = recipe.Answering,
            Seed = Seeds.Derive(Seeds.Derive(recipe.Seed, "submit"), index),
            Branch = 1,
            TournamentDoubt = card.TournamentDoubt,
            RewriteWithin = int.MaxValue,
            FrozenAs = _models,
            MostCellsOfWhole = mostCellsOfWhole,
        }, cancellation);

    /// <summary>The model on each host that can load it, beginning with the trainer's.</summary>
    public async Task<List<LoadedModel>> Load(string model)
    {
        var stage = StageOf(model);
        var own = await grains.GetGrain<ITrainerGrain>(runId).EnsureLoaded(request, stage);
        _others ??= recipe.Rollout.Shards == 1 ? []
            : [.. (await grains.GetGrain<IModelHostsGrain>(0).List()).Where(h => h != own.Host)
                .Take(recipe.Rollout.MostHosts - 1)];
        var loaded = await Task.WhenAll(_others.ToList().Select(LoadOn));
        return [own, .. loaded.OfType<LoadedModel>()];

        async Task<LoadedModel?> LoadOn(string host)
        {
            try
            {
                var ids = await grains.GetGrain<IStageReplicaGrain>(host).Load(runId, _models, request, [stage]);
                return new(host, ids[0]);
            }
#pragma warning disable CA1031 // Whatever the failure, the other hosts do this host's work.
            catch (Exception e)
#pragma warning restore CA1031
            {
                _others.Remove(host);
                warn($"the evaluation was without model host {host}: {HostFailure.Say(e)}");
                return null;
            }
        }
    }

    /// <summary>Loads a judge on the trainer's host, which checks a stage's model before it loads it.</summary>
    /// <param name="beside">A model that is there already.</param>
    public async Task<LoadedModel> LoadJudge(JudgeRef judge, string beside)
    {
        var source = JudgeCatalog.Of(judge, runId, recipe, new(request.Folder));
        var stage = judge switch { JudgeRef.Stage own => own.Of, JudgeRef.Start => null, _ => StageOf(beside) };
        var loaded = await grains.GetGrain<ITrainerGrain>(runId).EnsureLoaded(request, stage);
        foreach (var model in source.Models)
            await grains.GetGrain<IModelLoaderGrain>(loaded.Host).Load(model, owner: null);
        return loaded with { Id = source.Id };
    }

    public async Task<IJudge> OpenJudge(JudgeRef judge, string beside, IReadOnlyList<string> templates)
    {
        if (judge.Kind is not null)
            return JudgeKind.Of(judge, kinds).Open(judge);
        var loaded = await LoadJudge(judge, beside);
        var probe = judge == recipe.ProbeReader ? ProbeFile.Find(request.Folder) : null;
        return new RemoteJudge(grains, loaded.Host, loaded.Id, templates, probe);
    }

    /// <summary>Frees what the other hosts have loaded.</summary>
    public Task Leave() => Task.WhenAll((_others ?? []).Select(h => grains.GetGrain<IStageReplicaGrain>(h).Unload(_models)));

    private static string? StageOf(string model) => model == EvaluationRecipe.Start ? null : model;
}
