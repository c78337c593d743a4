using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Hosting;

/// <summary>A line of a batch's input file, as OpenAI has it.</summary>
internal sealed record BatchLine(string CustomId, string Method, string Url, JsonElement Body);

/// <summary>Answers OpenAI's requests of a batch by the code that answers them over HTTP.</summary>
internal sealed class RequestWork(string batch, BatchPlan plan, IGrainFactory grains, TimeProvider time) : IBatchWork
{
    public const string Chat = "/v1/chat/completions", Completions = "/v1/completions";

    private readonly ServedModels _models = ServedModels.Of(plan.Models);

    public string? Retrying => _models.All.Select(model => model.Client.Retrying).OfType<string>().FirstOrDefault();

    public Task Open() => _models.Open(grains);

    public async Task<StoredLines> Answer(int index, string line, CancellationToken cancellation)
    {
        var request = JsonSerializer.Deserialize<BatchLine>(line, PromptResult.Json)!;
        var (status, body) = await Respond(request.Body, cancellation);
        var id = $"{batch}_{index}";
        var result = new
        {
            Id = id,
            request.CustomId,
            Response = new { StatusCode = status, RequestId = id, Body = body },
            Error = (object?)null,
        };
        return new StoredLines { Lines = [JsonSerializer.Serialize(result, PromptResult.Json)], HasFailed = status != 200 };
    }

    public void Dispose() => _models.Dispose();

    private async Task<(int Status, object Body)> Respond(JsonElement body, CancellationToken cancellation)
    {
        using var asked = new MemoryStream(Encoding.UTF8.GetBytes(body.GetRawText()));
        using var answer = new MemoryStream();
        var http = new DefaultHttpContext { Request = { ContentType = "application/json", Body = asked }, Response = { Body = answer } };
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        using var call = new ApiCall(http, _models, null, cancellation) { Created = now };
        try
        {
            await (plan.Endpoint == Chat ? ChatRoutes.Answer(call, await RequestBody.Read<ChatCompletionRequest>(http, cancellation))
                : CompletionRoutes.Answer(call, await RequestBody.Read<CompletionRequest>(http, cancellation)));
            await http.Response.BodyWriter.FlushAsync(cancellation);
            return (StatusCodes.Status200OK, JsonElement.Parse(answer.ToArray()));
        }
        catch (Exception e) when (!Failures.Classify(e).IsTransient && ApiException.Of(e) is { } error)
        {
            return (error.Status, error.Response);
        }
    }
}
