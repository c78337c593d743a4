using System.Text;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using SelfJudge.Hosting.Access;

namespace SelfJudge.Hosting;

/// <summary>The input or output of a batch.</summary>
/// <param name="Bytes">0 for an output, whose size is not known.</param>
internal sealed record FileObject(string Id, string Object, long Bytes, long CreatedAt, string Filename, string Purpose, string Status)
{
    /// <summary>Says so if the server does not keep it over a restart.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <summary>Says that a file is gone.</summary>
internal sealed record DeletedFile(string Id, string Object, bool Deleted);

/// <summary><c>/v1/files</c>: the inputs and outputs of batches. Each caller sees only their own.</summary>
internal sealed class FileRoutes(ApiRoutes routes)
{
    private const string Purpose = "batch", OutputPurpose = "batch_output", Output = "file-output-", Errors = "file-errors-";
    private const long LongestFile = 1L << 30;
    private const int UsualLimit = 10_000;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private IGrainFactory Grains => routes.Models.Grains;

    public static string OutputOf(string batch) => Output + batch;

    public static string ErrorsOf(string batch) => Errors + batch;

    public static string OwnerOf(HttpContext http) => http.Features.Get<Caller>()?.Name ?? "";

    /// <summary>A file that the caller has uploaded.</summary>
    /// <exception cref="ApiException">There is none of that id.</exception>
    public static async Task<StoredFile> Find(IGrainFactory grains, HttpContext http, string id) =>
        JobIds.IsFile(id) && await grains.GetGrain<IStoredFileGrain>(id).Describe() is { } file && file.Owner == OwnerOf(http)
            && (await grains.GetGrain<IBatchListGrain>(0).All()).Contains(id) ? file : throw ApiException.NotFound("file", id);

    public void Map()
    {
        routes.Manage<FileObject>(HttpMethods.Post, "/v1/files", "Upload the requests of a batch as a multipart form.", Upload);
        routes.Manage<ObjectList<FileObject>>(HttpMethods.Get, "/v1/files", "List uploaded files.", List);
        routes.Manage<FileObject>(HttpMethods.Get, "/v1/files/{file}", "Describe a file.", Describe);
        routes.Manage<string>(HttpMethods.Get, "/v1/files/{file}/content", "Download a file as JSON Lines.", Download);
        routes.Manage<DeletedFile>(HttpMethods.Delete, "/v1/files/{file}", "Delete an uploaded file.", Delete);
    }

    private static string IdOf(HttpContext http) => $"{http.Request.RouteValues["file"]}";

    private static FileObject ObjectOf(StoredFile file) =>
        new(file.Id, "file", file.Bytes, file.Created.ToUnixTimeSeconds(), file.Name, Purpose, "processed");

    private static FileObject ObjectOf(BatchStatus batch, string id) =>
        new(id, "file", 0, batch.Created.ToUnixTimeSeconds(), $"{id}.jsonl", OutputPurpose, "processed");

    private async Task<FileObject?> Upload(HttpContext http)
    {
        if (!MediaTypeHeaderValue.TryParse(http.Request.ContentType, out var type) || type.Boundary.Length == 0)
            throw new ApiException(StatusCodes.Status415UnsupportedMediaType, "send a multipart form with the fields file and purpose");
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = LongestFile;
        var form = new MultipartReader($"{HeaderUtilities.RemoveQuotes(type.Boundary)}", http.Request.Body);
        StoredFile? file = null;
        try
        {
            string? purpose = null;
            while (await form.ReadNextSectionAsync(http.RequestAborted) is { } section)
                if (section.AsFileSection() is { Name: "file" } sent && file is null)
                    file = await Grains.Upload(sent.FileName, OwnerOf(http), routes.Time.GetUtcNow(), Lines(section.Body),
                        http.RequestAborted);
                else if (section.AsFormDataSection() is { Name: "purpose" })
                    purpose = await Lines(section.Body).FirstOrDefaultAsync();
            if (purpose != Purpose)
                throw ApiException.Invalid("purpose", $"must be '{Purpose}': files serve nothing else here");
            if (file is not { Lines: > 0 })
                throw ApiException.Invalid("file", "send a file with one request in each line");
            await Grains.GetGrain<IBatchListGrain>(0).Set(file.Id, isRunning: false);
            return ObjectOf(file) with { Warning = routes.Models.Options.WarningOfLoss };
        }
        catch (DecoderFallbackException) when (file is null)
        {
            throw ApiException.Invalid("file", "is not text in UTF-8 or UTF-16: save it as UTF-8");
        }
        catch when (file is not null)
        {
            await Grains.GetGrain<IStoredFileGrain>(file.Id).Delete();
            throw;
        }
    }

    // Not by ReadLine, which would read a line of any length into memory.
    private static async IAsyncEnumerable<string> Lines(Stream body)
    {
        using var reader = new StreamReader(body, Strict, detectEncodingFromByteOrderMarks: true);
        var line = new StringBuilder();
        var block = new char[1 << 16];
        var number = 1;
        for (var isOver = false; !isOver;)
        {
            var read = await reader.ReadAsync(block);
            isOver = read == 0;
            foreach (var character in isOver ? ['\n'] : block[..read])
            {
                if (character != '\n' && line.Append(character).Length > RequestBody.Longest)
                    throw ApiException.Invalid("file", $"line {number} has more than {RequestBody.Longest:N0} characters");
                if (character != '\n')
                    continue;
                if (line.ToString().Trim() is [_, ..] text)
                    yield return text;
                line.Clear();
                number++;
            }
        }
    }

    private async Task<ObjectList<FileObject>?> List(HttpContext http)
    {
        var ids = (await Grains.GetGrain<IBatchListGrain>(0).All()).Where(JobIds.IsFile);
        var files = await Task.WhenAll(ids.Select(id => Grains.GetGrain<IStoredFileGrain>(id).Describe()));
        return ObjectList.Of(http.Request, $"{http.Request.Query["purpose"]}" switch
        {
            "" or Purpose => files.OfType<StoredFile>().Where(file => file.Owner == OwnerOf(http)).Select(ObjectOf),
            OutputPurpose => (await Grains.AllBatches()).Where(batch => BatchRoutes.IsOwn(batch, http) && batch.Done > batch.Failed)
                .Select(batch => ObjectOf(batch, OutputOf(batch.Id))),
            _ => [],
        }, file => file.Id, UsualLimit);
    }

    private async Task<FileObject?> Describe(HttpContext http) => await BatchOf(http) is { } batch ? ObjectOf(batch, IdOf(http))
        : ObjectOf(await Find(Grains, http, IdOf(http)));

    private async Task<string?> Download(HttpContext http)
    {
        var wantsErrors = IdOf(http).StartsWith(Errors, StringComparison.Ordinal);
        var lines = await BatchOf(http) is { } batch
            ? Grains.ResultsOf(batch).Where(result => result.HasFailed == wantsErrors).Select(result => result.Lines[0])
            : Grains.ReadLines((await Find(Grains, http, IdOf(http))).Id);
        await http.Response.WriteLines(lines);
        return null;
    }

    private async Task<DeletedFile?> Delete(HttpContext http)
    {
        if (await BatchOf(http) is { } batch)
            throw ApiException.Invalid("file", $"an output goes with its batch: 'selfjudge jobs delete {batch.Id}' deletes both");
        var id = (await Find(Grains, http, IdOf(http))).Id;
        if ((await Grains.RunningBatches()).FirstOrDefault(running => running.Input.Id == id) is { } reader)
            throw new ApiException(StatusCodes.Status409Conflict, $"batch {reader.Id} is reading this file: cancel it first");
        await Grains.GetGrain<IStoredFileGrain>(id).Delete();
        await Grains.GetGrain<IBatchListGrain>(0).Remove(id);
        return new DeletedFile(id, "file", true);
    }

    // Null if the id is no output's.
    private async Task<BatchStatus?> BatchOf(HttpContext http) =>
        new[] { Output, Errors }.FirstOrDefault(prefix => IdOf(http).StartsWith(prefix, StringComparison.Ordinal)) is { } found
            ? await BatchRoutes.Find(Grains, http, IdOf(http)[found.Length..]) : null;
}
