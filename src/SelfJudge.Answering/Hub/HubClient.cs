using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using SelfJudge.Modeling.Checkpoints;

namespace SelfJudge.Answering.Hub;

/// <summary>Asks the hub for one repository. Every failure is a <see cref="UserError"/>.</summary>
internal sealed class HubClient(HubSettings settings, HubRepository repository, Action<string> say) : IDisposable
{
    private const int MostRedirects = 10, Attempts = 4, MostWaits = 5, MostSiblings = 1000;
    private const string LinkedHash = "X-Linked-Etag";

    // The hub counts requests in windows of five minutes.
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(10), LongestWait = TimeSpan.FromMinutes(10);

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = Timeout.InfiniteTimeSpan };

    // Set once the hub has refused the token.
    private bool _isAnonymous;

    private string Api => $"api/{repository.Kind}/{repository.Id}";

    public void Dispose() => _http.Dispose();

    /// <summary>The commit of a revision, and its files.</summary>
    public async Task<(string Commit, List<HubFile> Files)> List(string revision)
    {
        try
        {
            var info = (await Json($"{Api}/revision/{Uri.EscapeDataString(revision)}?blobs=true")).Value;
            var commit = $"{info.GetProperty("sha")}";
            if (!HubFolders.IsHash(commit))
                throw new JsonException();
            var siblings = info.GetProperty("siblings").EnumerateArray().ToList();
            // Mirrors may list names alone, and the hub may cut a long list short.
            var isDescribed = siblings.TrueForAll(entry => Has(entry, "size") && (Has(entry, "blobId") || Has(entry, "lfs")));
            var files = isDescribed ? siblings.ConvertAll(entry => FileOf(entry, "rfilename", "sha256", "blobId")) : [];
            if (!isDescribed || siblings.Count is 0 or >= MostSiblings)
                files = await Described(commit, siblings.ConvertAll(entry => $"{entry.GetProperty("rfilename")}"), files);
            // A gated repository may mask its hashes. Asking for such a file brings the hub's reason.
            if (files.Find(f => f.Hash.StartsWith('*') && (f with { Hash = commit }).IsSafe) is { } masked)
                (await Get(PathOf(commit, masked), 0, settings.ListTimeout)).Dispose();
            return files.TrueForAll(f => f.IsSafe) ? (commit, files) : throw new JsonException();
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
                await settings.Wait(TimeSpan.FromSeconds(failures));
            }
        if (file.Matches(target))
            return;
        target.SetLength(0);
        throw new UserError($"{repository.Id}/{file.Name} arrived damaged, by its hash: the same command downloads it again");
    }

    private static HubFile FileOf(JsonElement entry, string name, string largeHash, string hash) => new($"{entry.GetProperty(name)}",
        entry.GetProperty("size").GetInt64(),
        $"{(Has(entry, "lfs") ? entry.GetProperty("lfs").GetProperty(largeHash) : entry.GetProperty(hash))}");

    private static bool Has(JsonElement entry, string key) => entry.TryGetProperty(key, out var own) && own.ValueKind != JsonValueKind.Null;

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? $"{values}" : null;

    private static bool IsTransient(Exception e) => e is HttpRequestException or IOException or TimeoutException or TaskCanceledException;

    // Sizes and hashes from the route tree, and for whatever that leaves out from the headers of each file.
    private async Task<List<HubFile>> Described(string commit, List<string> names, List<HubFile> listed)
    {
        var known = listed.DistinctBy(file => file.Name).ToDictionary(file => file.Name);
        var asked = new HashSet<string>();
        try
        {
            for (var page = $"{Api}/tree/{commit}?recursive=true"; page is not null && asked.Add(page);)
            {
                (var entries, page) = await Json(page);
                foreach (var entry in entries.EnumerateArray().Where(entry => $"{entry.GetProperty("type")}" == "file"))
                    known[$"{entry.GetProperty("path")}"] = FileOf(entry, "path", "oid", "oid");
            }
        }
        catch (Exception e) when (asked.Count == 1
            && e is UserError or HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            // This mirror lacks the route.
        }

        var files = new List<HubFile>();
        foreach (var name in names.Union(known.Keys))
            files.Add(known.GetValueOrDefault(name) ?? await ByHeaders(new HubFile(name, 0, commit)));
        return files;

        async Task<HubFile> ByHeaders(HubFile file)
        {
            using var head = await Get(file.IsSafe ? PathOf(commit, file) : throw new JsonException(), 0, settings.ListTimeout, true);
            var hash = Header(head, LinkedHash) ?? Header(head, "ETag") ?? throw new JsonException();
            return new HubFile(file.Name, long.TryParse(Header(head, "X-Linked-Size"), out var size) ? size
                : head.Content.Headers.ContentLength ?? throw new JsonException(), hash.Split('/')[^1].Trim('"'));
        }
    }

    // With the address of the next page, if there is one.
    private async Task<(JsonElement Value, string? Next)> Json(string path)
    {
        for (var attempt = 1; ; attempt++)
            try
            {
                using var response = await Get(path, 0, settings.ListTimeout);
                var next = Header(response, "Link")?.Split(',').FirstOrDefault(link => link.Contains("\"next\"", StringComparison.Ordinal));
                // Only its query counts: a mirror may pass on the hub's own address.
                return (JsonElement.Parse(await response.Content.ReadAsStringAsync().WaitAsync(settings.DownloadTimeout)),
                    next?.Split('?', '>') is [_, var query, _] ? $"{path.Split('?')[0]}?{query}" : null);
            }
            catch (HttpRequestException e) when (e.StatusCode >= HttpStatusCode.InternalServerError && attempt < Attempts)
            {
                await settings.Wait(TimeSpan.FromSeconds(attempt));
            }
    }

    private string PathOf(string commit, HubFile file) => $"{(repository.IsDataSet ? "datasets/" : "")}{repository.Id}/resolve/{commit}/"
        + string.Join('/', file.Name.Split('/').Select(Uri.EscapeDataString));

    private async Task Append(string commit, HubFile file, FileStream target)
    {
        var patience = settings.DownloadTimeout;
        using var response = await Get(PathOf(commit, file), target.Seek(0, SeekOrigin.End), patience);
        if (response.StatusCode != HttpStatusCode.PartialContent)
            target.SetLength(0);
        await using var content = await response.Content.ReadAsStreamAsync();
        for (var (buffer, said) = (new byte[1 << 16], TimeProvider.System.GetTimestamp()); target.Position < file.Size;)
        {
            var read = await content.ReadAtLeastAsync(buffer, 1).AsTask().WaitAsync(patience);
            await target.WriteAsync(buffer.AsMemory(0, read));
            if (!settings.ShowsProgress || TimeProvider.System.GetElapsedTime(said) < LinePeriod)
                continue;
            said = TimeProvider.System.GetTimestamp();
            say($"  {target.Position / 1e6:0} of {file.Size / 1e6:0} MB");
        }
    }

    // Redirects are followed here: the token has to stay with those inside the hub, and must not go to its storage.
    private async Task<HttpResponseMessage> Get(string path, long from, TimeSpan patience, bool isHead = false)
    {
        var address = new Uri(settings.Endpoint, path);
        for (var (redirects, waits) = (0, 0); ;)
        {
            var response = await Send(isHead ? HttpMethod.Head : HttpMethod.Get, address, from, patience);
            if (response.IsSuccessStatusCode || isHead && Header(response, LinkedHash) is not null)
                return response;
            response.Dispose();
            // The hub refuses an expired token even for a public repository.
            if (response.StatusCode == HttpStatusCode.Unauthorized && IsHub(address) && settings.Token is not null && !_isAnonymous)
                _isAnonymous = true;
            else if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
                throw IsHub(address) || Header(response, "X-Error-Code") is not null ? HubRefusal.Of(response, repository, settings)
                    : HubRefusal.OfStorage(response, repository, address);
            else if (response.StatusCode == HttpStatusCode.TooManyRequests)
                await WaitOut(response, waits++);
            else if (response.Headers.Location is { } moved && redirects++ < MostRedirects)
                address = new Uri(address, moved);
            else
                throw new HttpRequestException($"status {(int)response.StatusCode}", null, response.StatusCode);
        }
    }

    private bool IsHub(Uri address) => address.GetLeftPart(UriPartial.Authority) == settings.Endpoint.GetLeftPart(UriPartial.Authority);

    private async Task<HttpResponseMessage> Send(HttpMethod method, Uri address, long from, TimeSpan patience)
    {
        using var request = new HttpRequestMessage(method, address);
        request.Headers.Range = from > 0 ? new RangeHeaderValue(from, null) : null;
        if (settings.Token is { } token && IsHub(address) && !_isAnonymous)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Secret);
        using var limit = new CancellationTokenSource(patience);
        try
        {
            return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"no response within {patience.TotalSeconds:0.#} s", e);
        }
    }

    private async Task WaitOut(HttpResponseMessage response, int waits)
    {
        // A second more, because the headers round down.
        var seconds = Math.Max(0, HubRefusal.EndOfLimit(response)?.TotalSeconds ?? (1 << waits) - 1) + 1;
        if (waits == MostWaits || seconds > LongestWait.TotalSeconds)
            throw new UserError($"the hub's rate limit stops the download of {repository} (status 429; {settings.TokenState}): run the "
                + $"same command in {seconds:0} s{(settings.Token is null ? ", or set HF_TOKEN, which raises the limit" : "")}");
        say($"waiting {seconds:0} s for the hub's rate limit{(settings.Token is null ? "; HF_TOKEN raises it" : "")}");
        await settings.Wait(TimeSpan.FromSeconds(seconds));
    }
}
