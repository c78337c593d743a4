using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>The answer to one question of a sheet: a line of its file.</summary>
/// <param name="Job">The question's text, model, templates, sampling and seed by their hash.</param>
/// <param name="Response">The text of the completion that won; of the first where none was judged.</param>
internal sealed record SheetAnswer(int Key, string Job, string Response, int Winner, IReadOnlyList<CompletionResult> Completions,
    IReadOnlyList<MatchResult> Matches) : ISheetRow
{
    /// <summary>The response without its thoughts. Earlier versions did not store them apart.</summary>
    public string Final() => Completions[Winner].Response ?? ThoughtMarks.SplitAny(Response).Answer;

    /// <summary>What benchmarks score. It says how many answers never left their thoughts.</summary>
    public static List<string> FinalsOf(IReadOnlyList<SheetAnswer> answers)
    {
        if (ThoughtMarks.Unfinished(answers.Count(answer => answer.Final() == "" && answer.Response != ""), answers.Count) is { } note)
            Notes.Say($"warning: {note}");
        return [.. answers.Select(answer => answer.Final())];
    }
}

/// <summary>A dialogue, and how it is to be answered.</summary>
internal sealed record SheetQuestion(int Key, IReadOnlyList<Turn> Turns, Answerer Answerer);

/// <summary>One model's answers to questions that have keys, in a <see cref="Sheet{TRow}"/> that does not hold the questions.</summary>
internal sealed class AnswerSheet
{
    // Enough to fill a host's batches, few enough that a stop loses little.
    private const int AtOnce = 128;

    private readonly IReadOnlyList<SheetQuestion> _questions;
    private readonly bool _isJudged;
    private readonly Sheet<SheetAnswer> _sheet;

    /// <param name="isJudged">Whether the samples of a question play their tournament.</param>
    public AnswerSheet(IReadOnlyList<SheetQuestion> questions, string file, bool isJudged = true)
    {
        _isJudged = isJudged;
        var first = File.Exists(file) ? File.ReadLines(file).FirstOrDefault("") : "";
        var earlier = questions.Select(question => question with { Answerer = question.Answerer.Earlier }).ToList();
        _questions = earlier.Exists(q => first.Contains(JobOf(q), StringComparison.Ordinal)) ? earlier : questions;
        _sheet = new([.. _questions.Select(q => (q.Key, JobOf(q)))], file, "answer");
    }

    /// <summary>For questions of one turn that are all answered in the same way.</summary>
    public AnswerSheet(IEnumerable<(int Key, string Prompt)> questions, Answerer answerer, string file, bool isJudged = true)
        : this([.. questions.Select(q => new SheetQuestion(q.Key, [new Turn(Role.User, q.Prompt)], answerer))], file, isJudged)
    {
    }

    public int Count => _questions.Count;

    /// <summary>In the order of the questions, once all are answered.</summary>
    public IReadOnlyList<SheetAnswer> Answers => _sheet.Rows;

    /// <summary>Reads the answers that the file holds, and returns their number.</summary>
    /// <exception cref="UserError">The file is damaged, or was made in another way.</exception>
    public int ReadDone() => _sheet.ReadDone(answer => answer.Completions.ElementAtOrDefault(answer.Winner) is not null);

    /// <summary>Answers what is left.</summary>
    /// <param name="progress">Is told how many answers the file holds, after each.</param>
    /// <exception cref="UserError">The cluster has no model host, or a question failed.</exception>
    public async Task Complete(IGrainFactory grains, Action<int> progress, CancellationToken cancellation)
    {
        using var client = _questions[0].Answerer.Client(grains);
        await client.Open();
        await _sheet.Complete((place, stop) => Ask(client, _questions[place], stop), AtOnce, progress, cancellation);
    }

    private async Task<SheetAnswer> Ask(ModelClient client, SheetQuestion question, CancellationToken cancellation)
    {
        var (key, turns, answerer) = question;
        var played = _isJudged ? await answerer.Play(client, key, turns, cancellation) : null;
        var completions = played?.Completions ?? (await answerer.Sample(client, key, turns, cancellation)).Completions;
        var winner = played?.Bracket.Champion ?? 0;
        return new SheetAnswer(key, JobOf(question), completions[winner].Text, winner, [.. completions.Select(CompletionResult.Of)],
            [.. played?.Bracket.Matches.Select(MatchResult.Of) ?? []]);
    }

    private string JobOf(SheetQuestion question) =>
        Answerer.HashOf($"{question.Answerer.Job}\n{_isJudged}\n{string.Join('\0', question.Turns.Select(turn => turn.Content))}");
}
