using SelfJudge.Abstractions;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Methods;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Preferences.Templates;
using SelfJudge.Preferences.Tournaments;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Runs.Logs;

/// <summary>One sample of a logged prompt.</summary>
/// <param name="Score">What graders gave it; null under another judge.</param>
/// <param name="Response">What follows its thoughts; null if it has none.</param>
internal sealed record PlayedSample(string Text, ulong Seed, long PolicyVersion, FinishReason Finish, int Tokens,
    double LogProb, double? Score, string? Thoughts, string? Response)
{
    public static PlayedSample Of(Completion c, double? score) => new(c.Text, c.Seed, c.PolicyVersion, c.Finish,
        c.Ids.Length, c.LogProbs.Sum(p => (double)p), score, c.Parts?.Thoughts, c.Parts?.Answer);

    public TaskAnswer AnswerTo(string input) =>
        new(input, Response ?? Text, LogProb, Tokens, Finish == FinishReason.Length);
}

/// <summary>A triplet that a prompt sent to the trainer, by the places of its two samples.</summary>
internal sealed record SentTriplet(int Chosen, int Rejected, bool IsLearned);

/// <summary>A prompt's way from its samples to the weights: one line of <c>tournaments.jsonl</c>.</summary>
/// <param name="NewVersion">The policy's version after the step.</param>
internal sealed record TournamentRow(long RunStep, string Stage, int Step, int PromptIndex,
    IReadOnlyList<TurnColumns> Prompt, IReadOnlyList<PlayedSample> Samples, Bracket? Bracket,
    IReadOnlyList<SentTriplet> Triplets, IReadOnlyList<PromptSpan> Timeline, long NewVersion)
{
    public static TournamentRow Of(MetricsRow step, IEnumerable<Turn> prompt, TripletBatch sent, TripletBatch learned,
        PromptSpan update)
    {
        var shown = sent.Shown!;
        int PlaceOf(Completion sample) => shown.Completions.TakeWhile(other => other.Seed != sample.Seed).Count();
        var ofRow = sent.Triplets.Where(triplet => PlaceOf(triplet.Chosen) < shown.Completions.Count);
        var judged = shown.Timeline is [.., var last] ? last.Ended : update.Began;
        return new(step.RunStep, sent.Stage, sent.Step, sent.PromptIndex, TurnColumns.Of(prompt),
            [.. shown.Completions.Select((sample, i) => PlayedSample.Of(sample, shown.Scores?[i]))], shown.Bracket,
            [.. ofRow.Select(triplet => new SentTriplet(PlaceOf(triplet.Chosen), PlaceOf(triplet.Rejected),
                learned.Triplets.Contains(triplet)))],
            [.. shown.Timeline ?? [], new("Delivered to the trainer", "", judged, update.Began), update],
            (long)step.Values["policy/version"]);
    }

    public BracketRow ToBracketRow() => new(RunStep, Stage, Step, PromptIndex, Prompt,
        [.. Samples.Select(sample => new ShownSample(sample.Text, sample.Seed, sample.PolicyVersion))], Bracket);
}

/// <summary>Every prompt of a learning batch or a short stage. Of a long stage, those of the bracket log.</summary>
internal static class TournamentLog
{
    private const int PromptsOfShortStage = 1000;

    /// <summary>How many prompts of a step are kept.</summary>
    public static int PromptsOf(Recipe recipe, StageRecipe stage, int step) =>
        recipe.Batch is not null || (long)stage.Steps * stage.Prompts <= PromptsOfShortStage ? stage.Prompts
            : BracketLog.PromptsOf(stage, step);

    public static StepJournal<TournamentRow> Open(RunFolder folder, long lastRunStep, bool isWritten) =>
        new(folder.Tournaments, BracketLog.Json, row => row.RunStep <= lastRunStep, isWritten);

    /// <exception cref="InvalidDataException">A line is damaged; the message names file and line.</exception>
    public static IEnumerable<TournamentRow> Read(RunFolder folder, int from = 0) => JsonLines.ReadLog(
        folder.Tournaments, line => JsonLines.Deserialize<TournamentRow>(line, BracketLog.Json), from);

    public static TournamentRow? Find(RunFolder folder, long runStep, int place) => JsonLines.Search<TournamentRow>(
        folder.Tournaments, BracketLog.Json, row => (row.RunStep, row.PromptIndex).CompareTo((runStep, place)));
}
