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
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Grains.Runs;

/// <summary>The end of every run: its models answer and are measured, one is chosen, and all is written.</summary>
internal sealed class RunEvaluation(string runId, RunRequest request, Recipe recipe, RunFolder folder, IReadOnlyList<StageSummary> stages,
    TrainingData data, IGrainFactory grains, IReadOnlyList<JudgeKind> kinds, PhaseMeter phase, Action<string> warn,
    TimeProvider time, CancellationToken cancellation)
{
    private const int BracketSamples = 8;

    private readonly HostLog _log = new(folder);
    private readonly EvaluationScores _scores = new(recipe, data);
    private readonly EvaluationPhases _phases = new(phase, cancellation);

    private ExampleData? Examples => data as ExampleData;

    private ModelAnswers Answers =>
        field ??= new(runId, request, recipe, stages, grains, _phases, Examples?.Card, kinds, warn);

    private IReadOnlyList<IReadOnlyList<Turn>> Prompts => _scores.Prompts;

    // It follows the hosts of the model that was loaded last.
    private Shards Shards { get; set; }

    // A stage that was skipped has nothing of its own to show.
    private IEnumerable<StageRecipe> Evaluated =>
        recipe.Stages.Where(stage => stage.IsEvaluated && !stages.Any(s => s.Name == stage.Name && s.ModelStep == 0));

    // A run that chooses its result must know whether it made the user's model worse.
    private bool HasStartAsRival => recipe.Control is not null && recipe.Model.Path is not null;

    public async Task Run(Func<double> elapsed)
    {
        var outcome = new RunOutcome(recipe, folder, stages);
        RunResult result;
        try
        {
            var paired = await new YardstickEvaluation(recipe, folder, Answers, _phases).Run(Examples);
            await Answer(paired);
            await CompleteLineage();
            result = await Measure(await outcome.OfTraining(elapsed()));
            result = outcome.Choose(result, paired, Examples);
            if (result.Task is { } task)
                result = result with { Task = await Finish(task, result.Handover?.Model ?? recipe.Stages[^1].Name) };
        }
        finally
        {
            await Answers.Leave();
        }
        await outcome.Write(result with { TotalSeconds = elapsed() }, _scores.Answers);
    }

    private async Task<RunResult> Measure(RunResult result)
    {
        var supervised = await new SupervisedEvaluation(recipe, Answers, grains, cancellation).Run(data);
        using var comparison = _scores.Baseline is not { } baseline ? null
            : new RunComparison(runId, recipe, EvaluationJudge.Of(recipe), _scores, baseline, Answers, _phases);
        result = await _scores.AddTo(result, comparison is null ? null : comparison.WinRateOf);
        return result with { EvaluationJudge = comparison?.Judge(), Supervised = supervised };
    }

    private async Task<TaskResult> Finish(TaskResult task, string chosen)
    {
        if (task.Warning is not null)
            warn(task.Warning);
        if (recipe.FillsSheet)
            await new SheetFill(recipe, folder, Examples!, Answers, _phases).Run(chosen);
        return await Task.Run(() => new RunReview(folder, recipe, Examples!, time).AddTo(task));
    }

    private async Task Answer(PairedScores? paired)
    {
        if (Prompts.Count == 0)
            return;
        if (recipe.Task is not null)
        {
            _scores.AddPolicy(PairedScores.RivalOf(recipe), paired!.Rows.Select(row => row.Before!));
            _scores.AddPolicy(recipe.Stages[^1].Name, paired.Rows.Select(row => row.After!));
            return;
        }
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
        var outcomes = await _phases.Run($"answers of {stage}", Prompts.Count, (i, stop) =>
            GrainOf($"{stage}/{i}").Play(Request(models, stage, i, samples), stop));
        _scores.AddAnswers(stage, outcomes);
        // The same samples serve every smaller tournament.
        foreach (var n in Powers(samples))
        {
            var brackets = n == samples ? [.. outcomes.Select(o => o.Bracket)]
                : await _phases.Run($"{stage}, tournaments of {n}", outcomes.Length, (i, stop) =>
                    Play(models, stage, outcomes[i], i, n, stop));
            _scores.AddTournaments(stage, n, outcomes, brackets, isPolicy: sizes.Contains(n));
        }
    }

    // Every run of a line answers the same prompts from the same seeds. The second run also answers for the first.
    private async Task CompleteLineage()
    {
        if (Lineage.Find(folder) is not { } line)
            return;
        var prompts = line.Prompts.Select(IReadOnlyList<Turn> (text) => [new(Role.User, text)]);
        var asked = Yardstick.Of(recipe.UsualSampling, prompts.Select(own => recipe.Task?.WithSystem(own) ?? own));
        if (line.Earlier is [{ Answers: [] } first])
            line = line with { Earlier = [first with { Answers = await AnswersOf(recipe.Continues!.Policy) }] };
        var answers = await AnswersOf(recipe.Stages[^1].Name);
        await Task.Run(() => (line with { Own = new RunFigures(folder, recipe).Entry(answers) }).Write(folder));

        async Task<List<string>> AnswersOf(string stage) =>
            (await Answers.Of(stage, asked, stored: _ => null)).ConvertAll(answer => answer.Text);
    }

    // If no policy of the run answers by tournament, this plays one prompt's tournament for the report.
    private async Task ShowBracket(string stage)
    {
        var asked = Request(await Load(stage), stage, 0, BracketSamples) with { Cohort = null };
        _scores.Show(stage, await GrainOf($"{stage}/bracket").Play(asked, cancellation));
    }

    // 2, 4, … and the number itself.
    private static IEnumerable<int> Powers(int samples) =>
        samples == 1 ? [] : Enumerable.Range(1, 30).Select(i => 1 << i).TakeWhile(n => n < samples).Append(samples);

    private IPromptGrain GrainOf(string prompt) => grains.GetGrain<IPromptGrain>($"{runId}//evaluation/{prompt}");

    // Loads a model and its prior on each host. A stage's reference is the model that it started from. The model that the run starts from
    // is its own reference.
    private async Task<IReadOnlyList<EvaluatedModel>> Load(string stage)
    {
        var prior = recipe.Evaluation?.Prior ?? new MatchPrior();
        var made = recipe.AllStages.FirstOrDefault(s => s.Name == stage);
        var references = prior is { IsUsed: true, Of: PriorModel.Reference }
            ? await Answers.Load(made?.From ?? EvaluationRecipe.Start) : null;
        var loaded = await Answers.Load(stage);
        Shards = new(recipe.Rollout.ShardsOn(loaded.Count), Math.Max(1, Prompts.Count));
        foreach (var (host, _) in loaded)
            _log.Samples("evaluation", host);
        var probe = recipe.ProbeReader is null ? null : ProbeFile.Find(made is null ? folder.Path : folder.OutputOf(recipe, made));
        var reader = probe is null ? null : await Answers.LoadJudge(recipe.ProbeReader!, stage);
        return [.. loaded.Join(references ?? loaded, model => model.Host, other => other.Host, (model, reference) =>
            new EvaluatedModel(model.Host, model.Id, PriorRequest.Of(prior, reference.Id), reader ?? model, probe))];
    }

    private PromptRequest Request(IReadOnlyList<EvaluatedModel> models, string stage, int index, int samples)
    {
        var model = ModelOf(models, index);
        return new PromptRequest
        {
            Revision = recipe.Revision,
            Index = index,
            Turns = Prompts[index],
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

    private Task<Bracket> Play(IReadOnlyList<EvaluatedModel> models, string stage, PromptOutcome outcome, int index,
        int n, CancellationToken stop) =>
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
        }, stop);

    private IReadOnlyList<string> Templates(string stage) =>
        stage == EvaluationRecipe.Start ? recipe.Judge.Templates : recipe.TemplatesOf(recipe.StageNamed(stage));

    /// <summary>A policy on a host. Its judge is itself, or its probe's reader.</summary>
    private sealed record EvaluatedModel(string Host, string Id, PriorRequest? Prior, LoadedModel Judge, Probe? Probe);
}
