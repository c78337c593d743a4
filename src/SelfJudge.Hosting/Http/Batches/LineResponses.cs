using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

internal static class LineResponses
{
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
