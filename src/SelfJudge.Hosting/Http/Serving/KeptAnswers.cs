using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using SelfJudge.Answering.Answers;
using SelfJudge.Runs.Graders;

namespace SelfJudge.Hosting;

/// <summary>One choice of a chat answer.</summary>
/// <param name="Id">The answer's id.</param>
internal sealed record AnswerName(string Id, int Index = 0);

/// <summary>A chat request and the texts of its choices.</summary>
internal sealed record KeptChat(IReadOnlyList<PromptTurn> Prompt, IReadOnlyList<string> Choices);

/// <summary>
/// The folder of <c>serve --keep</c>. Answers wait in a hidden part of it. Feedback on them becomes rows in layouts that training reads, so
/// the folder can be named as data.
/// </summary>
internal sealed partial class KeptAnswers(string folder)
{
    private readonly AppendedRows<PreferenceRow> _preferences = new(Path.Combine(folder, "preferences.jsonl"));
    private readonly AppendedRows<ScoreRow> _scores = new(Path.Combine(folder, "scores.jsonl"));
    private readonly Lock _scoring = new();

    public void Keep(string id, KeptChat chat)
    {
        var path = PathOf(id);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, JsonSerializer.SerializeToUtf8Bytes(chat, PromptResult.Json));
    }

    /// <exception cref="ApiException">There is no such answer, or it has a score already.</exception>
    public void Score(AnswerName answer, double score)
    {
        var (prompt, text) = Find(answer);
        var mark = $"{PathOf(answer.Id)}.{answer.Index}.scored";
        lock (_scoring)
        {
            // Two scores of one answer would contradict each other in training.
            if (File.Exists(mark))
                throw new ApiException(StatusCodes.Status409Conflict, $"choice {answer.Index} of {answer.Id} has a score already");
            _scores.Append(new ScoreRow(prompt, text, score), toDisk: true);
            File.WriteAllBytes(mark, []);
        }
    }

    /// <exception cref="ApiException">An answer is unknown, or the two cannot be compared.</exception>
    public void Prefer(AnswerName chosen, AnswerName rejected)
    {
        var better = Find(chosen);
        var worse = Find(rejected);
        if (!better.Prompt.SequenceEqual(worse.Prompt))
            throw ApiException.Invalid("rejected", "answers other messages than chosen does: compare answers to the same messages");
        if (better.Text == worse.Text)
            throw ApiException.Invalid("rejected", "is the same text as chosen");
        _preferences.Append(new PreferenceRow(better.Prompt, better.Text, worse.Text), toDisk: true);
    }

    private (IReadOnlyList<PromptTurn> Prompt, string Text) Find(AnswerName answer)
    {
        if (!IdForm().IsMatch(answer.Id) || !File.Exists(PathOf(answer.Id)))
            throw ApiException.NotFound("kept answer", answer.Id);
        var chat = JsonSerializer.Deserialize<KeptChat>(File.ReadAllBytes(PathOf(answer.Id)), PromptResult.Json)!;
        return (chat.Prompt, chat.Choices[SamplingRequest.Within("index", answer.Index, 0, chat.Choices.Count - 1)]);
    }

    // The last two digits spread the files over folders.
    private string PathOf(string id) => Path.Combine(folder, ".answers", id[^2..], id);

    [GeneratedRegex(@"\Achatcmpl-[0-9a-f]{32}\z")]
    private static partial Regex IdForm();

    private sealed record PreferenceRow(IReadOnlyList<PromptTurn> Prompt, string Chosen, string Rejected);

    private sealed record ScoreRow(IReadOnlyList<PromptTurn> Prompt, string Completion, double Label);
}
