using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Text.Json;
using Microsoft.Extensions.AI;
using SelfJudge.Preferences.Judging;

namespace SelfJudge.Runs.Graders;

/// <summary>
/// Every score that a run's graders gave, by a hash of what they were asked. A resumed run draws the same samples again, finds their scores
/// here, and does not pay for them twice.
/// </summary>
internal sealed class GraderScoreLog(string path)
{
    private readonly AppendedRows<Row> _file = new(path);

    private readonly Lazy<ConcurrentDictionary<string, IReadOnlyList<double?>>> _known = new(() =>
        new(new AppendedRows<Row>(path).Read().DistinctBy(row => row.Key).Select(row => KeyValuePair.Create(row.Key, row.Scores))));

    /// <summary>A grader that asks this one only for scores that are not stored yet.</summary>
    /// <param name="code">The grader's source. Scores from before an edit are not used.</param>
    public IGrader Around(string name, IGrader grader, string code = "") => new Stored(name, code, grader, this);

    /// <summary>The same for a chat model that answers A or B. The response that it names has the score 1.</summary>
    public IChatClient Around(string name, IChatClient judge) => new StoredLetters(name, judge, this);

    private static string KeyOf(string name, Candidates candidates) => Convert.ToHexStringLower(XxHash128.Hash(
        JsonSerializer.SerializeToUtf8Bytes(new { name, candidates.Prompt, candidates.Prompt[^1].Row, candidates.Texts })));

    private sealed record Row(string Key, string Grader, IReadOnlyList<double?> Scores);

    private sealed class StoredLetters(string name, IChatClient judge, GraderScoreLog log) : DelegatingChatClient(judge)
    {
        public override async Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null,
            CancellationToken cancellationToken = default)
        {
            var asked = JsonSerializer.SerializeToUtf8Bytes(messages.Select(message => message.Text).Prepend(name));
            var key = Convert.ToHexStringLower(XxHash128.Hash(asked));
            if (log._known.Value.TryGetValue(key, out var known))
                return new ChatResponse(new ChatMessage(ChatRole.Assistant, known is [1, _] ? "A" : "B"));
            var response = await base.GetResponseAsync(messages, options, cancellationToken);
            if (ChatJudge.ParseAnswer(response.Text) is { } letter)
                log._file.Append(new Row(key, name, letter == 'A' ? [1, 0] : [0, 1]));
            return response;
        }
    }

    private sealed class Stored(string name, string code, IGrader grader, GraderScoreLog log) : IGrader
    {
        public async Task<IReadOnlyList<double?>> Score(Candidates candidates, CancellationToken cancellation)
        {
            var key = KeyOf(name + code, candidates);
            if (log._known.Value.TryGetValue(key, out var known))
                return known;
            var scores = await grader.Score(candidates, cancellation);
            log._file.Append(new Row(key, name, scores));
            return log._known.Value.GetOrAdd(key, scores);
        }
    }
}
