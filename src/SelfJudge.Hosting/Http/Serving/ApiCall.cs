using System.Buffers;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Replies;

namespace SelfJudge.Hosting;

/// <summary>One request to a served model, and the way back to its client.</summary>
/// <param name="telemetry">Null for a request of a batch.</param>
/// <param name="cancellation">Set when the client leaves or the time is up.</param>
internal sealed class ApiCall(HttpContext http, ServedModels models, RequestTelemetry? telemetry, CancellationToken cancellation)
    : IDisposable
{
    private (ServedVersion Version, int? Samples)? _found;

    /// <summary>What <see cref="Find"/> has found. A switch does not change it.</summary>
    public ServedVersion Version => _found!.Value.Version;

    public string? Run => Version.Model.Run;

    public CancellationToken Cancellation => cancellation;

    public string Id { get; } = $"{Guid.NewGuid():N}";

    public required long Created { get; init; }

    public KeptAnswers? Kept => models.Kept;

    public (ModelClient Client, int? Samples, int Usual) Find(string named)
    {
        var (version, samples) = _found ??= models.Enter(named);
        telemetry?.Model = version.Model.Name;
        if (Run is not null)
            http.Response.Headers["X-SelfJudge-Run"] = Uri.EscapeDataString(Run);
        return (version.Client, samples, version.Model.Samples);
    }

    public void Dispose() => _found?.Version.Leave();

    /// <summary>Counts the tokens of a request, for its client and for the metrics.</summary>
    /// <param name="prompts">The whole samples of each prompt, the losers of tournaments included.</param>
    public Usage Count(IEnumerable<IEnumerable<ReplyPiece>> prompts)
    {
        var ends = prompts.Select(samples => samples.Select(s => s.End).OfType<ReplyEnd>().ToList()).ToList();
        var input = ends.Sum(own => own[0].Ids.Prompt.Length);
        var output = ends.Sum(own => own.Sum(end => end.Ids.Response.Length));
        telemetry?.Tokens = (input, output);
        return new Usage(input, output, input + output, new(ends.Sum(own => own.Min(end => end.CachedTokens))));
    }

    public Task Answer<T>(T response) => http.Response.WriteAsJsonAsync(response, PromptResult.Json, cancellation);

    /// <summary>Sends a server-sent event. Until the first one, a failure can still change the status.</summary>
    /// <param name="name">The event's name, if its protocol has such.</param>
    public async Task Send<T>(T data, string? name = null)
    {
        if (!http.Response.HasStarted)
        {
            telemetry?.FirstToken();
            http.Response.ContentType = "text/event-stream";
            await http.Response.StartAsync(cancellation);
        }
        if (name is not null)
            http.Response.BodyWriter.Write(Encoding.UTF8.GetBytes($"event: {name}\n"));
        WriteEvent(http.Response, data);
        await http.Response.BodyWriter.FlushAsync(cancellation);
    }

    public Task Done() => http.Response.WriteAsync("data: [DONE]\n\n", cancellation);

    public static void WriteEvent<T>(HttpResponse response, T data)
    {
        response.BodyWriter.Write("data: "u8);
        response.BodyWriter.Write(JsonSerializer.SerializeToUtf8Bytes(data, PromptResult.Json));
        response.BodyWriter.Write("\n\n"u8);
    }
}
