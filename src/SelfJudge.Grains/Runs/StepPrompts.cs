using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>
/// Plays the prompts of a stage's steps in shards, each on one host. The bits of a row do not depend on the other rows of its batch, so
/// neither the number of shards nor their hosts change the results.
/// </summary>
internal sealed class StepPrompts(string runId, Recipe recipe, StageRecipe stage, TrainingData data, StageOpening opening, StageHosts hosts,
    HostLog log, IGrainFactory grains, TimeProvider time)
{
    private const int PlayAttempts = 3;

    private Scoring? _scoring;

    /// <param name="version">The policy version that the step is to learn from.</param>
    public async Task Play(int step, long version, CancellationToken cancellation)
    {
        // Only a teacher changes the judge.
        var scoring = _scoring = _scoring is not null && stage.Teacher is null ? _scoring
            : await grains.GetGrain<IStageJudgeGrain>(runId).GetScoring(opening.Epoch);
        var seed = Seeds.Derive(Seeds.Derive(recipe.Seed, $"{stage.Name}/rollout"), step);
        var training = new TripletRequest(runId, stage.Name, opening.Epoch, step, stage.Triplets, version,
            stage.Spec.IsOnPolicy ? stage.MaxStaleness : null, recipe.Judge.RequireAgreement)
        { ShownPrompts = TournamentLog.PromptsOf(recipe, stage, step) };
        var shards = new Shards(recipe.Rollout.ShardsOn(hosts.Others.Count + 1), recipe.PromptsAt(stage, step));
        await FirstFailure.OrAll(Enumerable.Range(0, shards.Count).Select(PlayShard));

        async Task PlayShard(int shard)
        {
            var first = shards.First(shard);
            var size = shards.SizeOf(shard);
            var host = await hosts.Of(shard, stage.Spec.IsOnPolicy ? version : null);
            log.Samples(stage.Name, host.Name);
            // The key includes the epoch: a host may still hold requests that a dead silo sent for an earlier execution.
            var batch = $"{runId}/{stage.Name}/{step}/{shard}@{opening.Epoch}";
            await FirstFailure.OrAll(Enumerable.Range(0, size).Select(i => Play($"{runId}/{stage.Name}/{first + i}",
                Request(first + i, host, recipe.Deterministic ? new Cohort(batch, size, i) : null), cancellation)));
        }

        PromptRequest Request(int index, StageHost host, Cohort? cohort) => new()
        {
            Index = index,
            Turns = data.PromptOf(stage, step, index),
            PolicyHost = host.Name,
            PolicyModel = stage.Spec.IsOnPolicy ? host.Policy : host.Initial,
            JudgeHost = Judging(host).Name,
            JudgeModel = JudgeOn(Judging(host)),
            JudgeTemplates = recipe.TemplatesOf(stage),
            Samples = stage.Samples,
            Sampling = recipe.Sampling with { MaxNewTokens = recipe.Batch?.MaxNewTokens ?? recipe.Sampling.MaxNewTokens },
            Seed = Seeds.Derive(seed, index),
            Cohort = cohort,
            Training = training,
            Feedback = opening.Feedback,
            AcceptanceBeta = stage.AcceptanceBeta,
            Prior = PriorRequest.Of(stage.Prior, host.Initial),
            Comparisons = stage.Grpo.ComparisonStrategy,
            Revision = recipe.Revision,
            Branch = stage.Branch,
            Steering = scoring.Steering,
            RewriteWithin = int.MaxValue,
            JudgeReadsThoughts = recipe.JudgeReadsThoughts(),
            JudgeIsReference = scoring.Scorer == Scorer.Grades && stage.Spec.LearnsPreferences && stage.HasReference
                && JudgeOn(host) == host.Initial,
            Scoring = scoring with { Reference = host.Initial },
        };

        string JudgeOn(StageHost host) => scoring.IsByReference ? host.Initial : host.Feedback;
    }

    // Only the trainer's host asks an endpoint. It can store the verdicts, and all requests keep one pace.
    private StageHost Judging(StageHost sampling) =>
        recipe.JudgeOf(stage) is JudgeRef.Endpoint ? opening.Host : sampling;

    // Plays a prompt again if its silo died. The same seeds give the same samples, and the trainer drops duplicates. A repeated prompt
    // joins no cohort, because the rest of its batch may be done.
    private async Task Play(string key, PromptRequest prompt, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
            try
            {
                await grains.GetGrain<IPromptGrain>(key).Play(attempt == 1 ? prompt : prompt with { Cohort = null }, cancellation);
                return;
            }
            catch (Exception e) when (attempt < PlayAttempts && e is OrleansException or TimeoutException)
            {
                await Task.Delay(TimeSpan.FromSeconds(attempt), time, cancellation);
            }
    }
}
