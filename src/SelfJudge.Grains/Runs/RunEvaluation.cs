using SelfJudge.Abstractions;
using SelfJudge.Grains.Training;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Feedback;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Continuing;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Grains.Runs;

/// <summary>The end of a run: every stage's model answers held-out prompts, some of them by tournament too, a judge compares the answers,
/// and the outcome is written.</summary>
internal sealed class RunEvaluation(string runId, RunRequest request, Recipe recipe, RunFolder folder, IReadOnlyList<StageSummary> stages,
    TrainingData data, IGrainFactory grains, PhaseMeter phase, Action<string> warn)
{
    private const int BracketSamples = 8;

    private readonly EvaluationHosts _hosts = new(runId, request, recipe, stages, grains, warn);
    private readonly HostLog _log = new(folder);
    private readonly EvaluationScores _scores = new(recipe, data);

    private IReadOnlyList<IReadOnlyList<Turn>> Prompts => _scores.Prompts;

    // It follows the hosts of the model that was loaded last.
    private Shards Shards { get; set; }

    // A stage that was skipped has nothing of its own to show.
    private IEnumerable<StageRecipe> Evaluated =>
        recipe.Stages.Where(stage => stage.IsEvaluated && !stages.Any(s => s.Name == stage.Name && s.ModelStep == 0));

    // A run that chooses its result must know whether it made the user's model worse.
    private bool HasStartAsRival => recipe.Control is not null && recipe.Model.Path is not null;

    /// <summary>The stage for a model's name in tables; null for the model that the run starts from.</summary>
    public static string? StageOf(string model) => model == EvaluationRecipe.Start ? null : model;

    public async Task Run(IReadOnlyList<JudgeKind> kinds, Func<double> elapsed)
    {
        RunOutcome? outcome = null;
        SupervisedResult? supervised;
        YardstickResult? measured = null;
        try
        {
            if (data is ExampleData examples)
                outcome = await new TaskEvaluation(runId, recipe, folder, examples, _hosts, grains, phase).Run(stages);
            else
                await Answer();
            supervised = await new SupervisedEvaluation(recipe, _hosts, grains).Run(data);
            if (recipe is { CanBeRejected: true, Task: null, Continues.Yardstick: true })
                measured = await new YardstickEvaluation(runId, request, recipe, _hosts, grains, phase).Run(kinds);
            await CompleteLineage();
        }
        finally
        {
            await _hosts.Leave();
        }
        using var comparison = _scores.Baseline is not { } baseline ? null
            : new RunComparison(runId, request, recipe, EvaluationJudge.Of(recipe), kinds, Prompts, baseline, grains, phase, _scores.IdsOf);
        outcome ??= await _scores.Outcome(folder, stages, comparison is null ? null : comparison.WinRateOf, () =>
            comparison?.Judge());
        if (recipe is { CanBeRejected: true, Task: null })
        {
            outcome.Yardstick = measured;
            outcome.Chosen = new LineCheck(folder, recipe).Reject(measured);
        }
        await outcome.Write(elapsed(), supervised);
    }

    private async Task Answer()
    {
        if (Prompts.Count == 0)
            return;
        if (_scores.IsShownOnly || recipe.Evaluation is { } evaluation
            && (evaluation.Baseline == EvaluationRecipe.Start || evaluation.Rejection.Contains(EvaluationRecipe.Start) || HasStartAsRival))
            await Evaluate(EvaluationRecipe.Start);
        foreach (var name in (recipe.Continues?.Stages ?? []).Select(stage => stage.Name))
            if (name == recipe.Evaluation?.Baseline || recipe.Evaluation?.Rejection.Contains(name) == true)
                await Evaluate(name);
        foreach (var stage in Evaluated)
            await Evaluate(stage.Name);
        if (_scores.Bracket is null && recipe.Data.WorldPairs == 0 && Evaluated.LastOrDefault() is { } last
            && recipe.JudgeOf(last).Kind != GraderSum.Kind)
            await ShowBracket(last.Name);
    }

    private async Task Evaluate(string stage)
    {
        var sizes = recipe.Evaluation?.Rejection.Contains(stage) == true ? recipe.Evaluation.RejectionSamples : [];
        var models = await Load(stage);
        var samples = sizes.DefaultIfEmpty(1).Max();
        phase.Begin($"answers of {stage}", Prompts.Count);
        var outcomes = await FirstFailure.Cancels(cancellation =>
            Prompts.Select((prompt, i) => phase.Count(Answer(Request(models, stage, prompt, i, samples), stage, cancellation))));
        _scores.AddAnswers(stage, outcomes);
        // The same samples serve every smaller tournament.
        foreach (var n in Powers(samples))
        {
            phase.Begin($"{stage}, tournaments of {n}", n == samples ? 0 : outcomes.Length);
            var brackets = n == samples ? [.. outcomes.Select(o => o.Bracket)]
                : await Task.WhenAll(outcomes.Select((o, i) => phase.Count(Play(models, stage, o, i, n))));
            _scores.AddTournaments(stage, n, outcomes, brackets, isPolicy: sizes.Contains(n));
        }
    }

    // Every run of a line answers the same prompts from the same seeds. The second run also answers for the first.
    private async Task CompleteLineage()
    {
        if (Lineage.Find(folder) is not { } line)
            return;
        if (line.Earlier is [{ Answers: [] } first])
            line = line with { Earlier = [first with { Answers = await AnswersOf(recipe.Continues!.Policy) }] };
        var answers = await AnswersOf(recipe.Stages[^1].Name);
        await Task.Run(() => (line with { Own = new RunFigures(folder, recipe).Entry(answers) }).Write(folder));

        IReadOnlyList<Turn> Asked(IReadOnlyList<Turn> prompt) => recipe.Task?.WithSystem(prompt) ?? prompt;

        async Task<string[]> AnswersOf(string stage)
        {
            var model = await grains.GetGrain<ITrainerGrain>(runId).EnsureLoaded(request, stage);
            var replica = grains.GetGrain<IPolicyReplicaGrain>(model.Host);
            var sampled = await Task.WhenAll(line.Prompts.Select((prompt, i) => replica.Sample(
                new SampleRequest(model.Id, Asked([new Turn(Role.User, prompt)]), [(ulong)i], recipe.UsualSampling,
                    null),
                    default)));
            return [.. sampled.Select(response => response.Completions[0].Text)];
        }
    }

    // If no policy of the run answers by tournament, this plays one prompt's tournament for the report.
    private async Task ShowBracket(string stage)
    {
        var asked = Request(await Load(stage), stage, Prompts[0], 0, BracketSamples) with { Cohort = null };
        _scores.Show(stage, await grains.GetGrain<IPromptGrain>($"{runId}//evaluation/{stage}/bracket").Play(asked, default));
    }

    // 2, 4, … and the number itself.
    private static IEnumerable<int> Powers(int samples) =>
        samples == 1 ? [] : Enumerable.Range(1, 30).Select(i => 1 << i).TakeWhile(n => n < samples).Append(samples);

    private Task<PromptOutcome> Answer(PromptRequest asked, string stage, CancellationToken cancellation) =>
        grains.GetGrain<IPromptGrain>($"{runId}//evaluation/{stage}/{asked.Index}").Play(asked, cancellation);

    // Loads a model and its prior on each host. A stage's reference is the model that it started from. The model that the run starts from
    // is its own reference.
    private async Task<IReadOnlyList<EvaluatedModel>> Load(string stage)
    {
        var prior = recipe.Evaluation?.Prior ?? new MatchPrior();
        var reference = prior is { IsUsed: true, Of: PriorModel.Reference } && StageOf(stage) is { } trained
            ? recipe.StageNamed(trained).From : StageOf(stage);
        var loaded = await _hosts.Load(StageOf(stage), reference);
        Shards = new(recipe.Rollout.ShardsOn(loaded.Count), Math.Max(1, Prompts.Count));
        foreach (var (host, _) in loaded)
            _log.Samples("evaluation", host);
        var made = recipe.AllStages.FirstOrDefault(s => s.Name == stage);
        var probe = recipe.ProbeReader is null ? null : ProbeFile.Find(made is null ? folder.Path : folder.OutputOf(recipe, made));
        var reader = probe is null ? null : await RunComparison.Load(recipe.ProbeReader!, StageOf(stage), runId, request, grains);
        return [.. loaded.Select(h =>
            new EvaluatedModel(h.Host, h.Models[0], PriorRequest.Of(prior, h.Models[1]), reader ?? new(h.Host, h.Models[0]), probe))];
    }

    private PromptRequest Request(IReadOnlyList<EvaluatedModel> models, string stage, IReadOnlyList<Turn> prompt, int index, int samples)
    {
        var model = ModelOf(models, index);
        return new PromptRequest
        {
            Revision = recipe.Revision,
            Index = index,
            Turns = prompt,
            PolicyHost = model.Host,
            PolicyModel = model.Id,
            JudgeHost = model.Judge.Host,
            JudgeModel = model.Judge.Id,
            Scoring = new Scoring(Scorer.None) { Weights = model.Probe },
            JudgeTemplates = Templates(stage),
            Samples = samples,
            Sampling = recipe.Sampling,
            Seed = Seeds.Derive(Seeds.Derive(recipe.Seed, "evaluation"), index),
            Cohort = CohortOf(stage, index, model),
            Prior = model.Prior,
            JudgeReadsThoughts = recipe.JudgeReadsThoughts(),
        };
    }

    private EvaluatedModel ModelOf(IReadOnlyList<EvaluatedModel> models, int index) => models[Shards.Of(index) % models.Count];

    // The key includes the model's id: a host may still hold requests from a dead silo that use the model's earlier id.
    private Cohort? CohortOf(string asked, int index, EvaluatedModel model)
    {
        var shard = Shards.Of(index);
        return recipe.Deterministic
            ? new Cohort($"{runId}//evaluation/{asked}/{shard}@{model.Id}", Shards.SizeOf(shard), index - Shards.First(shard)) : null;
    }

    private Task<Bracket> Play(IReadOnlyList<EvaluatedModel> models, string stage, PromptOutcome outcome, int index, int n) =>
        grains.GetGrain<ITournamentGrain>($"{runId}//evaluation/{stage}/{index}/{n}").Play(new TournamentRequest
        {
            Revision = recipe.Revision,
            JudgeHost = ModelOf(models, index).Judge.Host,
            JudgeModel = ModelOf(models, index).Judge.Id,
            Weights = ModelOf(models, index).Probe,
            Turns = Prompts[index],
            Responses = [.. outcome.Completions.Take(n).Select(c => c.JudgedText())],
            Unanswered = Matches.UnansweredOf(outcome.Completions.Take(n).Select(c => c.Answer)),
            Templates = Templates(stage),
            Seed = Seeds.Derive(recipe.Seed, index, n),
            Cohort = CohortOf($"{stage}/{n}", index, ModelOf(models, index)),
            Priors = outcome.Priors?.Take(n).ToList(),
        }, CancellationToken.None);

    private IReadOnlyList<string> Templates(string stage) =>
        stage == EvaluationRecipe.Start ? recipe.Judge.Templates : recipe.TemplatesOf(recipe.StageNamed(stage));

    /// <summary>A policy on a host. Its judge is itself, or its probe's reader.</summary>
    private sealed record EvaluatedModel(string Host, string Id, PriorRequest? Prior, LoadedModel Judge, Probe? Probe);
}
