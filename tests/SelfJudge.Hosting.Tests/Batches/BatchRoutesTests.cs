using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Tests.Serving;
using SelfJudge.Runs.Folders;
using SelfJudge.Tests.Shared;

namespace SelfJudge.Hosting.Tests.Batches;

public sealed class BatchRoutesTests(ServingSilo silo) : IClassFixture<ServingSilo>
{
    private const string Route = "/v1/completions";
    private const string Ann = "ann-0123456789abcdef0123456789abcdef", Bob = "bob-0123456789abcdef0123456789abcdef";

    [Fact]
    public async Task A_batch_answers_each_request_as_its_route_does_and_the_clusters_view_agrees_with_the_metrics()
    {
        using var http = Client(silo, "any");
        // More than one page of the file, with the line ends and the byte order mark of Windows.
        var requests = Enumerable.Range(0, 300).Select(i => Line($"r{i}", Body(i))).ToList();
        var file = await Json(Upload(http, "\uFEFF" + string.Join("\r\n", requests) + "\r\n\r\n"));
        var batch = await Json(Create(http, file.Text("id")));
        while (batch.Text("status") == "in_progress")
        {
            await Task.Delay(50);
            batch = await Json(http.GetAsync($"batches/{batch.Text("id")}"));
        }
        Assert.Equal("""{"total":300,"completed":300,"failed":0}""", batch.At("request_counts").GetRawText());
        Assert.Equal(requests, (await http.GetStringAsync($"files/{file.Text("id")}/content")).Split('\n')[..^1]);
        var output = (await http.GetStringAsync($"files/{batch.Text("output_file_id")}/content")).Split('\n')[..^1]
            .Select(line => JsonElement.Parse(line)).ToList();
        Assert.Equal(Enumerable.Range(0, 300).Select(i => $"r{i}"), output.Select(line => line.Text("custom_id")));
        Assert.Equal((await silo.Post("completions", Body(299))).Text("choices.0.text"), output[299].Text("response.body.choices.0.text"));

        // Another silo of the process has counters of the same names.
        await using var idle = new ServingSilo();
        await idle.InitializeAsync();
        var view = await FreshView(http);
        var counted = Regex.Match(await http.GetStringAsync("../metrics"), "(?m)^model_host_sampled_tokens_total.*} ([0-9]+)").Groups[1];
        Assert.Equal(counted.Value, view.At("silos.0.report.host.sampled_tokens").GetRawText());
        Assert.InRange(int.Parse(counted.Value), 301, 602);
        Assert.Contains(view.All("events"), happened => happened.Text("title") == "Batch requests.jsonl is completed");
        Assert.Contains(view.All("grains"), kind => kind.Text("name") == "PolicyReplicaGrain" && kind.At("active").GetInt32() == 1);
    }

    [Theory]
    [InlineData("nonsense", "write a JSON object")]
    [InlineData("""{"custom_id": "a", "method": "POST", "url": "/v1/completions", "body": {"model": "llama"}}""", "an earlier request")]
    [InlineData("""{"custom_id": "b", "method": "POST", "url": "/v1/embeddings", "body": {"model": "llama"}}""", "its method must be")]
    [InlineData("""{"custom_id": "b", "method": "POST", "url": "/v1/completions", "body": {"model": "gpt"}}""", "its body must name")]
    [InlineData("""{"custom_id": "b", "method": "POST", "url": "/v1/completions", "body": {"stream": true}}""", "a batch cannot be")]
    public async Task A_wrong_line_is_named_before_any_is_answered(string line, string problem)
    {
        using var http = Client(silo, "any");
        using var refused = await Create(http, (await Json(Upload(http, $"{Line("a", Body(0))}\n{line}"))).Text("id"));
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains($"request 2 of requests.jsonl: {problem}", await refused.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_form_that_another_site_could_send_and_a_file_for_another_purpose_are_refused()
    {
        Assert.Equal(HttpStatusCode.Unauthorized, (await Upload(silo.Http, Line("a", Body(0)))).StatusCode);
        using var http = Client(silo, "any");
        Assert.Equal(HttpStatusCode.BadRequest, (await Upload(http, Line("a", Body(0)), "fine-tune")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await Upload(http, "\n")).StatusCode);
    }

    [Fact]
    public async Task The_holder_of_a_token_sees_and_cancels_only_their_own()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllLines(folder.In("tokens"), [$"ann submit {Ann}", $"bob submit {Bob}"]);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(folder.In("tokens"), UnixFileMode.UserRead);
        var roots = new CallersRoots(folder.Path, TestData.Path(""));
        await using var guarded = new ServingSilo
        {
            Options = ServingSilo.Usual with { Tokens = AccessTokens.Open(folder.In("tokens")), Roots = roots },
        };
        await guarded.InitializeAsync();
        using HttpClient ann = Client(guarded, Ann), bob = Client(guarded, Bob);
        var file = (await Json(Upload(ann, Line("a", Body(0))))).Text("id");
        var batch = (await Json(Create(ann, file))).Text("id");
        Assert.Single((await Json(ann.GetAsync("batches"))).All("data"));
        Assert.Empty((await Json(bob.GetAsync("batches"))).All("data"));
        Assert.Empty((await Json(bob.GetAsync("files"))).All("data"));
        Assert.Equal(HttpStatusCode.NotFound, (await Create(bob, file)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await bob.GetAsync($"files/file-output-{batch}/content")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await bob.PostAsync($"batches/{batch}/cancel", null)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await bob.PostAsync($"../batches/{batch}/cancel", null)).StatusCode);
    }

    // Views are shared for a moment, so only the one after the present one is sure to be gathered after this call.
    private static async Task<JsonElement> FreshView(HttpClient http)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        var present = await Json(http.GetAsync("../api/cluster"));
        while (true)
        {
            var view = await Json(http.GetAsync("../api/cluster"));
            if (view.Text("at") != present.Text("at"))
                return view;
            await Task.Delay(50, limit.Token);
        }
    }

    private static HttpClient Client(ServingSilo of, string key) =>
        new() { BaseAddress = of.Http.BaseAddress, DefaultRequestHeaders = { Authorization = new("Bearer", key) } };

    private static object Body(int seed) => new { model = "llama", prompt = "the dog", seed, max_tokens = 2 };

    private static string Line(string id, object body) =>
        JsonSerializer.Serialize(new { custom_id = id, method = "POST", url = Route, body });

    private static async Task<HttpResponseMessage> Upload(HttpClient http, string text, string purpose = "batch")
    {
        using var form = new MultipartFormDataContent
        {
            { new StringContent(text), "file", "requests.jsonl" },
            { new StringContent(purpose), "purpose" },
        };
        return await http.PostAsync("files", form);
    }

    private static Task<HttpResponseMessage> Create(HttpClient http, string file) =>
        http.PostAsJsonAsync("batches", new { input_file_id = file, endpoint = Route });

    private static async Task<JsonElement> Json(Task<HttpResponseMessage> asking)
    {
        using var response = await asking;
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        return await response.Content.ReadFromJsonAsync<JsonElement>();
    }
}
