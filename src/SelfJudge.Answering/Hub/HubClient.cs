using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;

namespace SelfJudge.Answering.Hub;

/// <summary>Asks the hub for one repository. Every failure is a <see cref="UserError"/>.</summary>
internal sealed class HubClient(HubSettings settings, HubRepository repository, Action<string> say) : IDisposable
{
    private const int MostRedirects = 10, Attempts = 4;

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30), LinePeriod = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = Silence };

    public void Dispose() => _http.Dispose();

    /// <summary>The commit of a revision, and its files.</summary>
    public async Task<(string Commit, List<HubFile> Files)> List(string revision)
    {
        try
        {
            using var response = await Get($"api/{repository.Kind}/{repository.Id}/revision/{revision}?blobs=true", 0);
            var info = JsonElement.Parse(await response.Content.ReadAsStringAsync().WaitAsync(Silence));
            var commit = $"{info.GetProperty("sha")}";
            List<HubFile> files = [.. info.GetProperty("siblings").EnumerateArray().Select(FileOf)];
            return HubRepository.IsHash(commit) && files.TrueForAll(f => f.IsSafe) ? (commit, files) : throw new JsonException();
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new UserError($"{settings.Endpoint.Authority} sent no usable list of the files of {repository.Id}: check HF_ENDPOINT");
        }
        catch (Exception e) when (IsTransient(e))
        {
            throw new UserError($"{repository.Id} is not on this machine, and the hub at {settings.Endpoint.Authority} does not answer "
                + $"({e.Message}): check the path, or try again");
        }
    }

    /// <summary>Appends what is missing of a file, and checks the whole.</summary>
    public async Task Download(string commit, HubFile file, FileStream target)
    {
        say($"downloading {repository.Id}: {file.Name}, {file.Size / 1e6:0.0} MB");
        for (var (failures, furthest) = (0, target.Length); target.Length < file.Size;)
            try
            {
                await Append(commit, file, target);
            }
            catch (Exception e) when (IsTransient(e))
            {
                (failures, furthest) = target.Length > furthest ? (0, target.Length) : (failures + 1, furthest);
                if (failures == Attempts)
                    throw new UserError($"the download of {repository.Id}/{file.Name} broke off ({e.Message}): the same command goes on");
                await Task.Delay(TimeSpan.FromSeconds(failures));
            }
        if (file.Matches(target))
            return;
        target.SetLength(0);
        throw new UserError($"{repository.Id}/{file.Name} arrived damaged, by its hash: the same command downloads it again");
    }

    private static HubFile FileOf(JsonElement entry) => new($"{entry.GetProperty("rfilename")}", entry.GetProperty("size").GetInt64(),
        entry.TryGetProperty("lfs", out var large) && large.ValueKind == JsonValueKind.Object ? $"{large.GetProperty("sha256")}"
            : $"{entry.GetProperty("blobId")}");

    private static bool IsTransient(Exception e) => e is HttpRequestException or IOException or TimeoutException or TaskCanceledException;

    private async Task Append(string commit, HubFile file, FileStream target)
    {
        var name = string.Join('/', file.Name.Split('/').Select(Uri.EscapeDataString));
        using var response = await Get($"{(repository.IsDataSet ? "datasets/" : "")}{repository.Id}/resolve/{commit}/{name}",
            target.Seek(0, SeekOrigin.End));
        if (response.StatusCode != HttpStatusCode.PartialContent)
            target.SetLength(0);
        await using var content = await response.Content.ReadAsStreamAsync();
        for (var (buffer, said) = (new byte[1 << 16], TimeProvider.System.GetTimestamp()); target.Position < file.Size;)
        {
            var read = await content.ReadAtLeastAsync(buffer, 1).AsTask().WaitAsync(Silence);
            await target.WriteAsync(buffer.AsMemory(0, read));
            if (TimeProvider.System.GetElapsedTime(said) < LinePeriod)
                continue;
            said = TimeProvider.System.GetTimestamp();
            say($"  {target.Position / 1e6:0} of {file.Size / 1e6:0} MB");
        }
    }

    // Redirects are followed here: the token has to stay with those inside the hub, and must not go to its storage.
    private async Task<HttpResponseMessage> Get(string path, long from)
    {
        var address = new Uri(settings.Endpoint, path);
        for (var redirects = 0; ; redirects++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, address);
            request.Headers.Range = from > 0 ? new RangeHeaderValue(from, null) : null;
            if (settings.Token is { Length: > 0 } token
                && address.GetLeftPart(UriPartial.Authority) == settings.Endpoint.GetLeftPart(UriPartial.Authority))
                request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            if (response.IsSuccessStatusCode)
                return response;
            var (status, moved) = ((int)response.StatusCode, response.Headers.Location);
            response.Dispose();
            if (status is 401 or 403 or 404)
                throw new UserError($"{repository.Id} is not on this machine, and the hub does not give it out (status {status}): check "
                    + "the name; if it is private or gated, ask for access on its page and set HF_TOKEN");
            address = moved is not null && redirects < MostRedirects ? new Uri(address, moved)
                : throw new HttpRequestException($"status {status}");
        }
    }
}
