using System.Text.Json;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Replies;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Evaluation.Scores;

/// <summary>Writes the log-probabilities and losses of preference rows, a line for each row and one of means.</summary>
internal static class ScoreFile
{
    private const int ChunkRows = 32;

    public static async Task<(ScoreMeans Means, RecordedDifference Recorded)> Write(ModelClient loaded, IEnumerable<ScoredRow> rows,
        bool verbatim, double beta, string output, CancellationToken cancellation)
    {
        var total = new ScoreMeans(0, 0, 0, 0, 0);
        var count = 0;
        var tooLong = 0;
        var positions = 0;
        var difference = new RecordedDifference(0, 0, 0);
        var temporary = $"{output}.writing-{Environment.ProcessId}";
        try
        {
            await using (var file = Open(temporary))
            {
                foreach (var chunk in rows.Chunk(ChunkRows))
                {
                    var responses = chunk.SelectMany(Responses).ToList();
                    Task<LogProbsResponse> Ask(string id) =>
                        loaded.LogProbs(new LogProbsRequest(id, responses, verbatim), cancellation);
                    var policy = await Ask(loaded.Model.Id);
                    // Without an adapter policy and reference are one model.
                    var reference = loaded.Model.BaseId == loaded.Model.Id ? policy : await Ask(loaded.Model.BaseId);
                    positions = policy.MaxPositions;
                    for (var i = 0; i < chunk.Length; i++)
                    {
                        ResponseLogProb chosen = policy.Responses[2 * i], rejected = policy.Responses[2 * i + 1];
                        var score = RowScore.Of(chunk[i].Row, new PairLogProbs(chosen.LogProb, rejected.LogProb,
                            reference.Responses[2 * i].LogProb, reference.Responses[2 * i + 1].LogProb, chosen.Tokens, rejected.Tokens),
                            beta);
                        if (!double.IsFinite(score.Sigmoid + score.Hinge + score.Ipo))
                            throw new UserError($"row {score.Row}: the model gives no finite log-probability (chosen {chosen.LogProb}, "
                                + $"rejected {rejected.LogProb})");
                        await file.WriteLineAsync(JsonSerializer.Serialize(score, JsonStyle.SnakeCase));
                        total = total.Add(score);
                        difference = difference.With(score, chunk[i].Recorded);
                        count++;
                        if (chosen.PromptTokens + Math.Max(chosen.Tokens, rejected.Tokens) > positions)
                            tooLong++;
                    }
                }
                total = total.Over(count);
                await file.WriteLineAsync(JsonSerializer.Serialize(new { Mean = total, Rows = count }, JsonStyle.SnakeCase));
            }
            BusyFiles.Move(temporary, output);
        }
        finally
        {
            File.Delete(temporary);
        }
        if (tooLong > 0)
            Notes.Say(
                $"{tooLong} of {count} rows are longer than the model's {positions} positions; they are scored whole, beyond what the "
                + $"model was made for");
        return (total, difference);
    }

    private static GivenResponse[] Responses(ScoredRow row)
    {
        var turns = row.Prompt;
        return
        [
            new GivenResponse(turns, row.Chosen, row.Ids is null ? null : new ResponseIds(row.Ids.Prompt, row.Ids.Chosen)),
            new GivenResponse(turns, row.Rejected, row.Ids is null ? null : new ResponseIds(row.Ids.Prompt, row.Ids.Rejected)),
        ];
    }

    // Scores are made anew, and take the place of scores only.
    public static void CheckIsOurs(string file)
    {
        if (!File.Exists(file))
            return;
        using var reader = new StreamReader(file);
        var beginning = new char[RowScore.Beginning.Length];
        if (reader.ReadBlock(beginning) is > 0 and var read && new string(beginning, 0, read) != RowScore.Beginning)
            throw new UserError($"--out {file} is there already, and holds no scores: name another file, or delete it");
    }

    private static StreamWriter Open(string path)
    {
        try
        {
            return new StreamWriter(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new UserError($"--out cannot be written: {e.Message}");
        }
    }
}
