using Microsoft.AspNetCore.Http;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Hosting;

internal static class LineResponses
{
    /// <param name="form">The request's parameter of that name.</param>
    public static async Task WriteResults(this HttpResponse response, IResultSource source, string? form,
        bool isOfPrompts = true)
    {
        var asked = (form, isOfPrompts) switch
        {
            (null, _) => AnswerForm.Full,
            ("short", true) => AnswerForm.Short,
            ("csv", true) => AnswerForm.Csv,
            _ => throw new UserError("form: write short or csv, and only for a batch of prompts"),
        };
        var file = await AnswerFile.Of(null, asked, source.Prompts());
        await (file.Header is null ? response.WriteLines(source.Lines(file))
            : response.WriteLines(source.Lines(file).Prepend('\uFEFF' + file.Header), "text/csv"));
    }

    /// <summary>Sends JSON Lines. A failure on the way breaks the connection, so that nobody takes a part for the whole.</summary>
    public static async Task WriteLines(this HttpResponse response, IAsyncEnumerable<string> lines, string type = "application/jsonl")
    {
        response.ContentType = $"{type}; charset=utf-8";
        try
        {
            await foreach (var line in lines)
                await response.WriteAsync(line + "\n", response.HttpContext.RequestAborted);
        }
        catch when (response.HasStarted)
        {
            response.HttpContext.Abort();
            throw;
        }
    }
}
