using System.Text.Json;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Answers;

/// <summary>The answer to one question of a sheet: a line of its file.</summary>
/// <param name="Job">The question's text, model, templates, sampling and seed by their hash.</param>
/// <param name="Response">The text of the completion that won; of the first where none was judged.</param>
internal sealed record SheetAnswer(int Key, string Job, string Response, int Winner, IReadOnlyList<CompletionResult> Completions,
    IReadOnlyList<MatchResult> Matches);

/// <summary>
/// A model's answers to questions that have keys, in a file that does not hold the questions. Each answer is written when it is
/// finished, so a long one holds back no other, and a file that has some already is completed.
/// </summary>
/// <param name="isJudged">Whether the samples of a question play their tournament.</param>
internal sealed class AnswerSheet(IReadOnlyList<(int Key, string Prompt)> questions, Answerer answerer, string file, bool isJudged = true)
{
    // Enough to fill a host's batches, few enough that a stop loses little.
    private const int AtOnce = 128;

    private readonly Dictionary<int, SheetAnswer> _answers = [];

    public int Count => questions.Count;

    /// <summary>In the order of the questions, once all are answered.</summary>
    public IReadOnlyList<SheetAnswer> Answers => [.. questions.Select(q => _answers[q.Key])];

    /// <summary>Reads the answers that the file holds, and returns their number.</summary>
    /// <exception cref="UserError">The file is damaged, or was made in another way.</exception>
    public int ReadDone()
    {
        var jobs = questions.ToDictionary(q => q.Key, q => JobOf(q.Prompt));
        foreach (var answer in ResultLines.Read(file, "{\"key\":", Parse))
            _answers[answer.Key] = answer;
        return _answers.Count;

        SheetAnswer Parse(int index, string line)
        {
            try
            {
                var answer = JsonSerializer.Deserialize<SheetAnswer>(line, PromptResult.Json);
                if (answer?.Completions.ElementAtOrDefault(answer.Winner) is null)
                    throw new JsonException("it has no winning completion.");
                return jobs.GetValueOrDefault(answer.Key) == answer.Job ? answer
                    : throw new UserError($"{file}:{index + 1}: made with other questions, or another model, template, sampling, number "
                        + "of samples or seed; name another folder with --out");
            }
            catch (JsonException e)
            {
                throw new UserError($"{file}:{index + 1}: not an answer: {e.Message} Delete that line, or name another folder with --out");
            }
        }
    }

    /// <summary>Answers what is left.</summary>
    /// <param name="progress">Is told how many answers the file holds, after each.</param>
    /// <exception cref="UserError">The cluster has no model host, or a question failed.</exception>
    public async Task Complete(IGrainFactory grains, Action<int> progress, CancellationToken cancellation)
    {
        using var hosts = answerer.Hosts(grains);
        await hosts.Open();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellation };
        await Parallel.ForEachAsync(questions.Where(q => !_answers.ContainsKey(q.Key)).Index().ToList(), options, async (open, stop) =>
        {
            var (key, prompt) = open.Item;
            SheetAnswer answer;
            try
            {
                answer = await hosts.Do(open.Index, host => Ask(grains, host, key, prompt, stop), stop).WaitAsync(stop);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new UserError($"question {key} failed: {e.Message}\nthe answers so far are in {file}; the same command goes on");
            }
            lock (_answers)
            {
                File.AppendAllText(file, JsonSerializer.Serialize(answer, PromptResult.Json) + "\n");
                _answers[key] = answer;
                progress(_answers.Count);
            }
        });
    }

    private async Task<SheetAnswer> Ask(IGrainFactory grains, string host, int key, string prompt, CancellationToken cancellation)
    {
        Turn[] turns = [new(Role.User, prompt)];
        var played = isJudged ? await answerer.Play(grains, host, key, turns, cancellation) : null;
        var completions = played?.Completions ?? (await answerer.Sample(grains, host, key, turns, cancellation)).Completions;
        var winner = played?.Bracket.Champion ?? 0;
        return new SheetAnswer(key, JobOf(prompt), completions[winner].Text, winner, [.. completions.Select(CompletionResult.Of)],
            [.. played?.Bracket.Matches.Select(MatchResult.Of) ?? []]);
    }

    private string JobOf(string prompt) => Answerer.HashOf($"{answerer.Job}\n{isJudged}\n{prompt}");
}
