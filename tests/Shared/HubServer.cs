using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace SelfJudge.Tests.Shared;

/// <summary>A hub on loopback. It redirects small files to itself, and weights to a storage on another port.</summary>
internal sealed class HubServer(WebApplication app) : IAsyncDisposable
{
    public const string Commit = "0123456789abcdef0123456789abcdef01234567";

    /// <summary>The commit of every revision but main. Its files are named ORG/NAME@other/PATH.</summary>
    public const string OtherCommit = "fedcba9876543210fedcba9876543210fedcba98";

    /// <summary>By ORG/NAME/PATH, or datasets/ORG/NAME/PATH.</summary>
    public Dictionary<string, byte[]> Files { get; } = [];

    public ConcurrentQueue<(string Path, string? Authorization, string? Range)> Requests { get; } = [];

    /// <summary>What the storage makes of a file.</summary>
    public Func<byte[], byte[]> Stored { get; set; } = bytes => bytes;

    /// <summary>Gives the status and the headers with which a path is refused, or null to serve it.</summary>
    public Func<string, (int Status, (string Name, string Value)[] Headers)?> Refusal { get; set; } = _ => null;

    /// <summary>Whether the hashes of large files are asterisks, as for those without access.</summary>
    public bool MasksHashes { get; set; }

    /// <summary>Whether a revision lists names alone, as on some mirrors.</summary>
    public bool IsMirror { get; set; }

    /// <summary>How many files a revision lists. Its tree has all.</summary>
    public int MostListed { get; set; } = int.MaxValue;

    public string Address => app.Urls.First();

    public static async Task<HubServer> Start()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0", "http://127.0.0.1:0");
        var built = builder.Build();
        var server = new HubServer(built);
        built.MapMethods("/{**path}", ["GET", "HEAD"], server.Answer);
        foreach (var file in Directory.GetFiles(TestData.Path("llama")))
            server.Files[$"org/llama/{Path.GetFileName(file)}"] = File.ReadAllBytes(file);
        await built.StartAsync();
        return server;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static bool IsLarge(string name) => name.EndsWith(".safetensors", StringComparison.Ordinal);

    private static string BlobOf(byte[] file) => Convert.ToHexStringLower(CryptographicOperations.HashData(HashAlgorithmName.SHA1,
        (byte[])[.. Encoding.ASCII.GetBytes($"blob {file.Length}\0"), .. file]));

    private string HashOf(byte[] file) => MasksHashes ? new string('*', 64) : Convert.ToHexStringLower(SHA256.HashData(file));

    private IResult Answer(string path, HttpRequest request)
    {
        Requests.Enqueue((path, request.Headers.Authorization, request.Headers.Range));
        if (Refusal(path) is var (status, headers))
        {
            foreach (var (name, value) in headers)
                request.HttpContext.Response.Headers[name] = value;
            return Results.StatusCode(status);
        }
        var resolved = path.Replace($"/resolve/{Commit}", "", StringComparison.Ordinal)
            .Replace($"/resolve/{OtherCommit}", "@other", StringComparison.Ordinal);
        if (HttpMethods.IsHead(request.Method) && Files[resolved] is var file)
        {
            request.HttpContext.Response.Headers["X-Linked-Etag"] = $"\"{(IsLarge(path) ? HashOf(file) : BlobOf(file))}\"";
            request.HttpContext.Response.Headers["X-Linked-Size"] = $"{file.Length}";
        }
        return path.Split('/') switch
        {
            ["api", var kind, var owner, var name, "revision", "main" or Commit] =>
                List($"{(kind == "models" ? "" : "datasets/")}{owner}/{name}/", Commit),
            ["api", _, var owner, var name, "revision", ..] => List($"{owner}/{name}@other/", OtherCommit),
            ["api", _, "org", "llama", "tree", Commit] => Results.Json(Files.Select(f =>
                new { type = "file", path = Path.GetFileName(f.Key), size = f.Value.Length, oid = BlobOf(f.Value) })),
            ["small", .. var name] => Results.Bytes(Files[string.Join('/', name)]),
            ["storage", .. var name] => Results.Bytes(Stored(Files[string.Join('/', name)]), enableRangeProcessing: true),
            _ => Results.Redirect(IsLarge(path) ? $"{app.Urls.Last()}/storage/{resolved}" : $"/small/{resolved}"),
        };
    }

    private IResult List(string prefix, string commit)
    {
        var siblings = Files.Where(f => f.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(f => new
        {
            rfilename = f.Key[prefix.Length..],
            size = f.Value.Length,
            blobId = BlobOf(f.Value),
            lfs = IsLarge(f.Key) ? new { sha256 = HashOf(f.Value) } : null,
        }).Select(entry => IsMirror ? new { entry.rfilename } : (object)entry).TakeLast(MostListed).ToList();
        return siblings.Count == 0 ? Results.Unauthorized() : Results.Json(new { sha = commit, siblings });
    }
}
