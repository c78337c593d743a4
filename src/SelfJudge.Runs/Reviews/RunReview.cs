using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Evaluation;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;

namespace SelfJudge.Runs.Reviews;

/// <summary>Reviews a run's answers to its sheet or batch once, for its result and for its review page.</summary>
internal sealed class RunReview(RunFolder run, Recipe recipe, ExampleData data, TimeProvider time)
{
    private const int DoubtfulShown = 50;

    public async Task<TaskResult> AddTo(TaskResult task)
    {
        var rows = (recipe.Batch is null ? OfSheet() : OfBatch()).ToList();
        if (rows.Count > 0)
            await new ReviewBook(new FolderReviewStore(run, time))
                .Write(rows.ToAsyncEnumerable(), data.Card.LeavesFactsUnchecked());
        List<DoubtfulRow> doubtful = [..
            from row in rows
            where row.Review?.Check is not null
            let review = row.Review!
            orderby review.Doubt descending
            select new DoubtfulRow(row.Input, row.Answer, review.Doubt, review.Check!, review.Columns)];
        var filled = recipe.Batch is null ? rows.Count(row => row.Review is not null) : 0;
        return task with { Filled = filled, ToCheck = doubtful.Count, Doubtful = [.. doubtful.Take(DoubtfulShown)] };
    }

    private IEnumerable<ReviewRow> OfSheet() =>
        from filled in TaskLogs.ReadRows(run.Filled)
        where filled.Answer is not null || filled.Row.Origin is not (CellOrigin.Input or CellOrigin.Unknown)
        let turns = filled.Row.Prompt.Select(turn => turn.Content)
        select filled.Answer is { } answer ? Of(turns, answer, filled.Others ?? [])
            : ReviewRow.OfPerson(data.Card, turns, filled.Row.Given!);

    private IEnumerable<ReviewRow> OfBatch() =>
        from played in TournamentLog.Read(run)
        let turns = played.Prompt.Select(turn => turn.Content)
        select data.Recalled.Find(played.Prompt.Select(turn => turn.ToTurn())) is { } text
            ? ReviewRow.OfPerson(data.Card, turns, text)
            : Of(turns, played.Samples[played.Bracket!.Champion], played.Samples);

    private ReviewRow Of(IEnumerable<string> turns, PlayedSample winner, IEnumerable<PlayedSample> samples) =>
        ReviewRow.Of(data.Card, turns, winner.AnswerTo(turns.Last()), samples.Select(s => s.Response ?? s.Text));
}
