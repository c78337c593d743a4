using SelfJudge.Abstractions;
using SelfJudge.Grains.Judging;
using SelfJudge.Preferences.Data.Examples;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Evaluation;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Stages;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Grains.Runs;

/// <summary>The end of a run with a task: it checks its model on held-out examples, and fills its sheet.</summary>
internal sealed class TaskEvaluation(string runId, Recipe recipe, RunFolder folder, ExampleData data,
    EvaluationHosts hosts, IGrainFactory grains, PhaseMeter phase)
{
    private const int RowsAtOnce = 128, DoubtfulShown = 50;

    private readonly IReadOnlyList<IReadOnlyList<Turn>> _heldOut =
        recipe.Continues is { Yardstick: false } ? [] : data.HeldOutPrompts;

    private SamplingOptions Greedy => recipe.Answering with { Temperature = 0 };

    public async Task<RunOutcome> Run(IReadOnlyList<StageSummary> stages)
    {
        var last = recipe.Stages[^1];
        HeldOutAnswers[] models =
            [await Measure(recipe.Control ?? recipe.Continues?.Policy ?? EvaluationRecipe.Start),
                await Measure(last.Name)];
        var check = new TaskCheck(recipe, data, models[0], models[1]);
        var yardstick = Store(models[0], models[1]);
        var line = recipe.CanBeRejected ? new LineCheck(folder, recipe) : null;
        var measured = _heldOut.Count == 0 ? null : line?.Compare(check.Measure, check.Measured(yardstick));
        var chosen = line?.Reject(measured) ?? check.Choose(StoredWatch.OfLastStage(folder, recipe).Drift);
        var filled = recipe is { Task.Fill: not null, Batch: null } ? await Fill(chosen?.Model ?? last.Name) : [];
        var doubtful = Doubtful(recipe.Batch is null ? filled : WinnersOfBatch()).ToList();
        var prompts = _heldOut;
        return new RunOutcome(recipe, folder, stages)
        {
            Prompts = prompts,
            Scores = [.. models.Select(model =>
                WorldGateway.Score(recipe, model.Model, [.. model.Completions.Select(c => c.JudgedText())]))],
            Answers = [.. models.SelectMany(model => model.Completions.Select((answer, i) =>
                new AnswerRow(model.Model, 1, i, prompts[i][^1].Content, answer.JudgedText(), null)))],
            Policies = [],
            SelfRejection = [],
            EvaluationJudge = null,
            Bracket = null,
            Chosen = chosen,
            Yardstick = measured,
            OfTask = check.Result(chosen, filled.Count) with
            {
                ToCheck = doubtful.Count,
                Doubtful = [.. doubtful.Take(DoubtfulShown)],
            },
        };
    }

    private Yardstick Store(HeldOutAnswers before, HeldOutAnswers after)
    {
        var yardstick = new Yardstick(Greedy, [.. _heldOut.Select((prompt, i) =>
            new YardstickRow(prompt, prompt[^1].Row, 0, before.Completions[i], after.Completions[i]))]);
        yardstick.Write(folder);
        return yardstick;
    }

    // Null unless the earlier run has answered every prompt in the same way.
    private List<Completion>? StoredAnswers(string model)
    {
        if (model != recipe.Continues?.Policy || Yardstick.Find(folder) is not { } stored || stored.Sampling != Greedy)
            return null;
        var known = stored.Rows.ToLookup(row => PromptHistory.KeyOf(row.Prompt), row => row.Before);
        var answers = _heldOut.SelectMany(p => known[PromptHistory.KeyOf(p)].OfType<Completion>().Take(1)).ToList();
        return answers.Count == _heldOut.Count ? answers : null;
    }

    private async Task<HeldOutAnswers> Measure(string model)
    {
        var prompts = _heldOut;
        var answers = StoredAnswers(model) ?? await Answer(model, prompts, $"answers of {model}");
        if (GraderSum.Parse(recipe.JudgeOf(recipe.Stages[^1]).Name) is not { } graders)
            return new(model, answers);
        var scores = await Task.WhenAll(prompts.Zip(answers, (prompt, answer) =>
            graders.Score(RemoteGrader.OfRun(grains, runId), new Candidates(prompt, [answer.GradedText()]), default)));
        return new(model, answers, [.. scores.Select(score => score.Totals[0] ?? 0)]);
    }

    private IEnumerable<TaskAnswer> WinnersOfBatch() =>
        TournamentLog.Read(folder).Select(row => row.Samples[row.Bracket!.Champion].AnswerTo(row.Prompt[^1].Content));

    private IEnumerable<DoubtfulRow> Doubtful(IEnumerable<TaskAnswer> answers) =>
        from answer in answers
        let review = Review.Of(data.Card, answer)
        where review.Check is not null
        orderby review.Doubt descending
        select new DoubtfulRow(answer.Input, answer.Text, review.Doubt, review.Check!, review.Columns);

    private async Task<List<TaskAnswer>> Fill(string model)
    {
        var blank = data.Rows.Index().Where(row => row.Item is { Given: null, Error: null }).ToList();
        var answers = await Answer(model, blank.ConvertAll(row => row.Item.Prompt), "blank cells");
        var byRow = blank.Zip(answers, (row, answer) => (row.Index, PlayedSample.Of(answer, null))).ToDictionary();
        var rows = data.Rows.Select((row, index) => new FilledRow(row, byRow.GetValueOrDefault(index)));
        await Task.Run(() => TaskLogs.Write(folder, rows));
        return blank.ConvertAll(row => byRow[row.Index].AnswerTo(row.Item.Prompt[^1].Content));
    }

    private async Task<List<Completion>> Answer(string model, IReadOnlyList<IReadOnlyList<Turn>> prompts, string title)
    {
        var loaded = await hosts.Load(RunEvaluation.StageOf(model), RunEvaluation.StageOf(model));
        phase.Begin(title, prompts.Count);
        List<Completion> answers = [];
        foreach (var some in prompts.Chunk(RowsAtOnce))
            answers.AddRange(await FirstFailure.Cancels(stop => some.Select((p, i) => phase.Count(Ask(p, i, stop)))));
        return answers;

        async Task<Completion> Ask(IReadOnlyList<Turn> prompt, int place, CancellationToken cancellation)
        {
            var (host, ids) = loaded[place % loaded.Count];
            var request = new SampleRequest(ids[0], prompt, [0], Greedy, null)
            {
                Steering = ReplySteering.For(data.Card),
                SeparatesThoughts = true,
            };
            return (await grains.GetGrain<IPolicyReplicaGrain>(host).Sample(request, cancellation)).Completions[0];
        }
    }
}
