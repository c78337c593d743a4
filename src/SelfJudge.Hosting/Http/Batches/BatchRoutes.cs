using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Hosting;

/// <summary>A batch to be made of an uploaded file.</summary>
/// <param name="Endpoint">/v1/chat/completions or /v1/completions.</param>
/// <param name="CompletionWindow">It is not used: a batch never expires.</param>
internal sealed record NewBatch(string InputFileId, string Endpoint, string? CompletionWindow = null,
    Dictionary<string, string>? Metadata = null);

/// <summary>How many requests of a batch have been answered, and how many refused.</summary>
internal sealed record RequestCounts(int Total, int Completed, int Failed);

/// <summary>Why a batch failed as a whole.</summary>
internal sealed record BatchErrors(string Object, IReadOnlyList<ErrorDetail> Data);

/// <summary>A batch. Its output can be read while it is in progress.</summary>
/// <param name="Status">in_progress, completed, failed, cancelling or cancelled.</param>
internal sealed record BatchObject(string Id, string Object, string Endpoint, string InputFileId, string CompletionWindow, string Status,
    string? OutputFileId, string? ErrorFileId, BatchErrors? Errors, long CreatedAt, long InProgressAt, long? CompletedAt, long? FailedAt,
    long? CancelledAt, RequestCounts RequestCounts, Dictionary<string, string>? Metadata)
{
    /// <summary>Says so if the server does not keep it over a restart.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <summary><c>/v1/batches</c>: many requests as one job of the cluster. Each caller sees only their own.</summary>
internal sealed class BatchRoutes(ApiRoutes routes)
{
    private const int UsualLimit = 20;

    private IGrainFactory Grains => routes.Models.Grains;

    /// <exception cref="ApiException">The caller has no such batch.</exception>
    public static async Task<BatchStatus> Find(IGrainFactory grains, HttpContext http, string id) =>
        await grains.FindBatch(id) is { } batch && IsOwn(batch, http) ? batch : throw ApiException.NotFound("batch", id);

    public void Map()
    {
        routes.Manage<BatchObject>(HttpMethods.Post, "/v1/batches", "Answer the requests of an uploaded file.", Create)
            .Accepts<NewBatch>("application/json", "*/*");
        routes.Manage<ObjectList<BatchObject>>(HttpMethods.Get, "/v1/batches", "List batches.", async http => ObjectList.Of(http.Request,
            (await Grains.AllBatches()).Where(batch => IsOwn(batch, http)).Select(ObjectOf), batch => batch.Id, UsualLimit));
        routes.Manage<BatchObject>(HttpMethods.Get, "/v1/batches/{batch}", "Describe a batch.", async http => ObjectOf(await Named(http)));
        routes.Manage<BatchObject>(HttpMethods.Post, "/v1/batches/{batch}/cancel", "Stop a batch, and keep its results.", async http =>
        {
            await Grains.GetGrain<IBatchGrain>((await Named(http)).Id).Cancel();
            return ObjectOf(await Named(http));
        });
    }

    public static bool IsOwn(BatchStatus batch, HttpContext http) =>
        batch.Endpoint is not null && batch.Input.Owner == FileRoutes.OwnerOf(http);

    private static BatchObject ObjectOf(BatchStatus batch)
    {
        var created = batch.Created.ToUnixTimeSeconds();
        return new BatchObject(batch.Id, "batch", batch.Endpoint!, batch.Input.Id, "24h",
            batch.State == RunState.Running ? "in_progress" : $"{batch.State}".ToLowerInvariant(),
            batch.Done > batch.Failed ? FileRoutes.OutputOf(batch.Id) : null, batch.Failed > 0 ? FileRoutes.ErrorsOf(batch.Id) : null,
            batch.State == RunState.Failed ? new BatchErrors("list", [new(batch.Message!, "server_error", null, "batch_failed")]) : null,
            created, created, EndedAs(RunState.Completed), EndedAs(RunState.Failed), EndedAs(RunState.Cancelled),
            new RequestCounts(batch.Total, batch.Done - batch.Failed, batch.Failed), batch.Metadata);

        long? EndedAs(RunState state) => batch.State == state ? batch.Ended?.ToUnixTimeSeconds() : null;
    }

    private Task<BatchStatus> Named(HttpContext http) => Find(Grains, http, $"{http.Request.RouteValues["batch"]}");

    private async Task<BatchObject?> Create(HttpContext http)
    {
        var asked = await RequestBody.Read<NewBatch>(http, http.RequestAborted);
        if (asked.Endpoint is not (RequestWork.Chat or RequestWork.Completions))
            throw ApiException.Invalid("endpoint", $"must be {RequestWork.Chat} or {RequestWork.Completions}");
        var input = await FileRoutes.Find(Grains, http, asked.InputFileId);
        var models = await ModelsOf(input, asked.Endpoint);
        var plan = BatchPlan.Of([.. models.Select(routes.Models.ForBatch)]) with { Endpoint = asked.Endpoint, Metadata = asked.Metadata };
        var id = JobIds.OfNewBatch();
        await Grains.GetGrain<IBatchGrain>(id).Start(new BatchRequest(input, $"requests to {string.Join(", ", models)}", plan.ToJson()));
        var warning = routes.Models.Options.WarningOfLoss;
        if (warning is not null)
            Notes.Say($"{id}: {warning}");
        return ObjectOf(await Find(Grains, http, id)) with { Warning = warning };
    }

    // Checks every line before any is answered.
    private async Task<SortedSet<string>> ModelsOf(StoredFile input, string endpoint)
    {
        var models = new SortedSet<string>(StringComparer.Ordinal);
        var ids = new HashSet<UInt128>();
        await foreach (var (index, text) in Grains.ReadLines(input.Id).Index())
        {
            ApiException Wrong(string problem) => ApiException.Invalid("input_file_id", $"request {index + 1} of {input.Name}: {problem}");
            var line = Parse(text) ?? throw Wrong("write a JSON object with custom_id, method, url and body");
            if (line.Method != HttpMethods.Post || line.Url != endpoint)
                throw Wrong($"its method must be POST, and its url {endpoint}");
            if (!ids.Add(XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(line.CustomId))))
                throw Wrong($"an earlier request has the custom_id '{line.CustomId}' too");
            if (line.Body.TryGetProperty("stream", out var stream) && stream.ValueKind == JsonValueKind.True)
                throw Wrong("a batch cannot be streamed: leave out 'stream'");
            var model = line.Body.TryGetProperty("model", out var named) ? SamplingRequest.TextOf(named)?.Split('@')[0] : null;
            models.Add(routes.Models.Names.FirstOrDefault(name => name == model)
                ?? throw Wrong($"its body must name a served model: {string.Join(", ", routes.Models.Names)}"));
        }
        return models;
    }

    private static BatchLine? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<BatchLine>(text, PromptResult.Json) is { Body.ValueKind: JsonValueKind.Object } line
                ? line : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
