using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Tasks;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Answering.Answers;

/// <summary>A job's results with its reviewers' decisions, just as if they had edited the file of results.</summary>
internal sealed class ReviewedSheet(IResultSource source, ReviewBook book)
{
    /// <summary>Writes the pages of a review.</summary>
    public static Task<ReviewContents> Prepare(ReviewBook book, TaskCard card, IAsyncEnumerable<PromptResult> results)
    {
        var rows = from result in results
                   where result.ByPerson || result.Completions.Count > 0
                   let turns = result.Prompt.Select(turn => turn.Content)
                   let samples = result.Completions.Select(sample => sample.Response ?? sample.Text)
                   select result.ByPerson ? ReviewRow.OfPerson(card, turns, result.Answer)
                       : ReviewRow.Of(card, turns, result.ToAnswer(), samples);
        return book.Write(rows, card.LeavesFactsUnchecked());
    }

    /// <param name="path">A new file in a folder of its own. Its ending tells the format.</param>
    public async Task Write(string path)
    {
        var decisions = await book.Decisions();
        var rows = await source.Read().Select(row => Decided(row.Prompt, row.Result, decisions)).ToListAsync();
        rows[0] = (await WithUpload(rows[0].Prompt, $"{path}.upload.xlsx"), rows[0].Result);
        var prompts = rows.Select(row => row.Prompt).ToAsyncEnumerable();
        var file = await AnswerFile.Of(path, AnswerFile.FormOf(path, isShort: true), prompts, keepsSeparator: true);
        await using (var lines = file.Append())
            foreach (var (prompt, result) in rows)
                await lines.WriteAsync(file.LineOf(prompt, result) + "\n");
        file.Finish();
    }

    // The hash stays that of the model's answer, which tells a correction from a confirmation.
    private static (BatchPrompt Prompt, PromptResult Result) Decided(BatchPrompt prompt, PromptResult result,
        Dictionary<string, string?> decisions)
    {
        var key = ReviewRow.KeyOf(result.Prompt.Select(turn => turn.Content), result.Response ?? result.Answer);
        return result.Hash is null || decisions.GetValueOrDefault(key) is not { } text ? (prompt, result)
            : (prompt.Recalling(text), result with { Answer = text, Completions = [], Check = Corrections.Ok });
    }

    private async Task<BatchPrompt> WithUpload(BatchPrompt first, string copy)
    {
        if (first.Shape?.Workbook is not { } place || await book.Upload() is not [_, ..] bytes)
            return first;
        await File.WriteAllBytesAsync(copy, bytes);
        return first with { Shape = first.Shape with { Workbook = place with { Path = copy } } };
    }
}
