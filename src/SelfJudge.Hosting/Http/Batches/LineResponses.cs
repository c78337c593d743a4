using Microsoft.AspNetCore.Http;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Hosting;

internal static class LineResponses
{
    /// <summary>The form that a request's parameter <c>form</c> asks for.</summary>
    public static AnswerForm FormOf(string? form, bool isOfPrompts) => (form, isOfPrompts) switch
    {
        (null, _) => AnswerForm.Full,
        ("short", true) => AnswerForm.Short,
        ("csv", true) => AnswerForm.Csv,
        _ => throw new UserError("form: write short or csv, and only for a batch of prompts"),
    };

    public static Task WriteAnswers(this HttpResponse response, AnswerFile file, IAsyncEnumerable<string> lines) =>
        file.Header is null ? response.WriteLines(lines)
            : response.WriteLines(lines.Prepend('\uFEFF' + file.Header), "text/csv");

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
