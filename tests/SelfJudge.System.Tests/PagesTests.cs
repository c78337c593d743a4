using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using SelfJudge.SystemTests.Processes;
using SelfJudge.Tests.Shared;

namespace SelfJudge.SystemTests;

/// <summary>Who may use a silo's pages.</summary>
public sealed class PagesTests : IDisposable
{
    private const string Scraper = "metrics-0123456789abcdef0123456789", Ann = "ann-0123456789abcdef0123456789abcdef",
        Bob = "bob-0123456789abcdef0123456789abcdef", Eve = "eve-0123456789abcdef0123456789abcdef",
        Root = "root-0123456789abcdef0123456789abcde", Joe = "joe-0123456789abcdef0123456789abcdef";

    private static readonly string Recipe =
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(Programs.Client)!, "recipes", "world", "smoke.yaml"));

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SlowFact]
    public async Task Pages_that_other_machines_reach_are_for_those_who_have_a_token()
    {
        var made = await _folder.Client("certificates", "--out", "tls", "--host", "127.0.0.1");
        Assert.True(made.ExitCode == 0, made.ToString());
        var tokens = _folder.Write("tokens", $"prometheus metrics {Scraper}", $"ann look {Ann}");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(tokens, UnixFileMode.UserRead);
        await using var silo = await Silo.Start(_folder, "--no-model-host", "--listen", "0.0.0.0", "--advertise", "127.0.0.1", "--tls-cert",
            _folder["tls/127.0.0.1.pem"], "--tls-key", _folder["tls/127.0.0.1.key"], "--tls-ca", _folder["tls/ca.pem"], "--tokens", tokens);
        Assert.StartsWith("https://", silo.Pages, StringComparison.Ordinal);
        using var http = Http(silo);

        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized), await Ask(http, null));
        Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized), await Ask(http, new("Bearer", Ann + "x")));
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Forbidden), await Ask(http, new("Bearer", Scraper)));
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), await Ask(http, new("Bearer", Ann)));
        // A browser asks for a name and a password, and sends them so.
        var typed = Convert.ToBase64String(Encoding.UTF8.GetBytes($"ann:{Ann}"));
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), await Ask(http, new("Basic", typed)));

        http.DefaultRequestHeaders.Authorization = null;
        using var page = await http.GetAsync("dashboard");
        Assert.StartsWith("Basic ", page.Headers.WwwAuthenticate.ToString(), StringComparison.Ordinal);
        Assert.Contains("frame-ancestors 'none'", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        // Whoever restarts silos has no token, and learns no more than he needs.
        Assert.Equal("""{"status":"healthy"}""", await http.GetStringAsync("health"));
    }

    [SlowFact]
    public async Task Runs_are_begun_and_cancelled_by_whose_token_allows_it()
    {
        Directory.CreateDirectory(_folder["runs"]);
        var tokens = _folder.Write("tokens", $"ann look {Ann}", $"bob submit {Bob} 1", $"eve submit {Eve}", $"root administer {Root}",
            $"joe submit {Joe} 5 199");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(tokens, UnixFileMode.UserRead);
        var unbounded = await ConsoleProcess.Run(Programs.Silo, _folder.Path, "--no-model-host", "--tokens", tokens);
        Assert.StartsWith("an access token that may submit needs --runs-root", unbounded.Errors, StringComparison.Ordinal);

        await using var silo = await Silo.Start(_folder, "--tokens", tokens, "--runs-root", "runs");
        using var http = new HttpClient { BaseAddress = new Uri(silo.Pages) };
        Assert.Equal(HttpStatusCode.Forbidden, (await Post(Ann, "runs", New("first"))).Status);
        var (status, text) = await Post(Bob, "runs", New("first"));
        Assert.True(status == HttpStatusCode.Accepted, text);
        var run = (string)JsonNode.Parse(text)!["run"]!;
        Assert.StartsWith("first-", run, StringComparison.Ordinal);
        Assert.Equal("running", (string)JsonNode.Parse(await Get(Ann, $"runs/{run}"))!["state"]!);
        Assert.Equal(run, (string)Assert.Single(JsonNode.Parse(await Get(Ann, "api/runs"))!.AsArray())!["run"]!);

        (status, text) = await Post(Bob, "runs", New("second"));
        Assert.Equal((HttpStatusCode.Forbidden, $"bob has reached the limit of 1 concurrent runs: {run}\n"), (status, text));
        (status, text) = await Post(Joe, "runs", New("third"));
        Assert.Equal((HttpStatusCode.Forbidden, "joe may have 199 prompts under way at once, and with this run would have 200\n"),
            (status, text));
        Assert.Equal(HttpStatusCode.Forbidden, (await Post(Eve, "runs", New("first"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await Post(Eve, "runs", New("../outside"))).Status);
        foreach (var wrong in new object[] { new { recipe = "steps: 1", folder = _folder["runs/x"] }, new { recipe = Recipe },
            new { recipe = Recipe, folder = "runs/x" } })
            Assert.Equal(HttpStatusCode.BadRequest, (await Post(Eve, "runs", wrong)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await Post(Eve, $"runs/{run}/cancel", new { })).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await Post(Root, "runs/unknown/cancel", new { })).Status);
        Assert.Equal(HttpStatusCode.Accepted, (await Post(Root, $"runs/{run}/cancel", new { })).Status);
        while ((string)JsonNode.Parse(await Get(Ann, $"runs/{run}"))!["state"]! != "cancelled")
            await Task.Delay(50);
        Assert.Contains($"bob began run {run} in {_folder["runs/first"]}", silo.Process.Output, StringComparison.Ordinal);
        Assert.Contains($"root cancelled run {run}", silo.Process.Output, StringComparison.Ordinal);

        object New(string name) => new { recipe = Recipe, folder = Path.GetFullPath(_folder[$"runs/{name}"]) };

        async Task<(HttpStatusCode Status, string Text)> Post(string token, string path, object content)
        {
            http.DefaultRequestHeaders.Authorization = new("Bearer", token);
            using var answer = await http.PostAsJsonAsync(path, content);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }

        Task<string> Get(string token, string path)
        {
            http.DefaultRequestHeaders.Authorization = new("Bearer", token);
            return http.GetStringAsync(path);
        }
    }

    [SlowFact]
    public async Task A_strangers_site_cannot_read_pages_by_a_name_of_its_own()
    {
        await using var silo = await Silo.Start(_folder, "--no-model-host");
        using var http = new HttpClient { BaseAddress = new Uri(silo.Pages) };
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), await Ask(http, null));
        http.DefaultRequestHeaders.Host = "stranger.example";
        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.BadRequest), await Ask(http, null));
    }

    private static async Task<(HttpStatusCode Metrics, HttpStatusCode Dashboard)> Ask(HttpClient http, AuthenticationHeaderValue? by)
    {
        http.DefaultRequestHeaders.Authorization = by;
        using var metrics = await http.GetAsync("metrics");
        using var dashboard = await http.GetAsync("dashboard/");
        return (metrics.StatusCode, dashboard.StatusCode);
    }

    private HttpClient Http(Silo silo)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(_folder["tls/ca.pem"]);
        return new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = new Uri(silo.Pages)
        };
    }
}
