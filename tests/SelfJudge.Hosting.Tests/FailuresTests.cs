using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;
using Orleans.TestingHost;
using Polly.Timeout;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Tests.Batches;
using SelfJudge.Hosting.Tests.Serving;
using SelfJudge.Modeling.Hosting;

namespace SelfJudge.Hosting.Tests;

public sealed class FailuresTests(ServingSilo silo) : IClassFixture<ServingSilo>, IDisposable
{
    private const string Stack = "   at ";

    private static readonly Action[] Faults =
    [
        () => throw new IOException("No space left on device"),
        () => throw new UnauthorizedAccessException("Access to the path is denied"),
        () => _ = new Dictionary<int, int>()[0],
        () => _ = default(string)!.Trim(),
    ];

    private readonly KeptLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public void A_missing_native_library_is_explained_also_from_a_static_constructor()
    {
        var missing = new DllNotFoundException("install it");
        Assert.Equal("install it", Failures.Explain(missing));
        Assert.Equal("install it", Failures.Explain(new TypeInitializationException("Script", missing)));
    }

    [Fact]
    public void A_rejected_call_is_explained_without_its_stack() => Assert.Equal("the cluster no longer answers: gone",
        Failures.Explain(new OrleansException("gone\r\n   at Orleans.Connect()")));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_timeout_in_placing_a_grain_reaches_its_caller_and_is_tried_again(bool isWrapped)
    {
        Exception timeout = new TimeoutRejectedException("too slow");
        var serializer = silo.Server.Services.GetRequiredService<Serializer>();
        var sent = serializer.SerializeToArray(isWrapped ? new TimeoutException("not placed", timeout) : timeout);
        Assert.True(Failures.Classify(serializer.Deserialize<Exception>(sent)!).IsTransient);
    }

    [Theory]
    [InlineData(404, "GET", "/api/runs/unknown")]
    [InlineData(404, "GET", "/api/batches/batch_0123456789ab")]
    [InlineData(404, "GET", "/cluster/silo?name=unknown")]
    [InlineData(404, "POST", "/runs/unknown/cancel")]
    [InlineData(404, "POST", "/batches/batch_0123456789ab/delete")]
    [InlineData(403, "POST", "/batches?model=unknown")]
    [InlineData(400, "POST", "/batches?model=llama&samples=0")]
    [InlineData(400, "POST", "/batches?model=llama&samples=1&name=broken.jsonl")]
    [InlineData(404, "GET", "/v1/files/unknown")]
    [InlineData(400, "POST", "/v1/files")]
    [InlineData(415, "POST", "/v1/completions")]
    public async Task A_deliberate_refusal_has_its_status(int status, string method, string route)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), route) { Content = new StringContent("{") };
        request.Headers.Add("X-Requested-With", "test");
        request.Content.Headers.ContentType = new("multipart/form-data") { Parameters = { new("boundary", "b") } };
        using var response = await silo.Http.SendAsync(request);
        Assert.Equal(status, (int)response.StatusCode);
        Assert.DoesNotContain("no page at this address", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("page")]
    [InlineData("api")]
    public async Task A_fault_in_a_request_gives_500_and_one_logged_stack(string boundary)
    {
        var options = new ServerOptions { Advertise = IPAddress.Loopback };
        var builder = WebApplication.CreateEmptyBuilder(new());
        PageAccess.Configure(builder, options);
        builder.Logging.AddProvider(_log);
        using var models = new ServedModels(new ServeOptions([ServingSilo.Llama]));
        await models.Open(silo.Server.Grains);
        builder.Services.AddRouting().AddSingleton(TimeProvider.System).AddServedModels(models);
        builder.Services.AddSingleton(models);
        await using var app = builder.Build();
        var faults = new Queue<Action>(Faults);
        app.Private(AccessRole.Look, options).MapGet("/page", Fail);
        new ApiRoutes(app, (_, _) => true).Get("/api", "", _ => Fail());
        await app.StartAsync();
        while (faults.Count > 0)
        {
            _log.Entries.Clear();
            using var response = await silo.Http.GetAsync($"{app.Urls.Single()}/{boundary}");
            Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
            Assert.Contains(Stack, Assert.Single(_log.Entries));
        }

        string Fail()
        {
            faults.Dequeue()();
            return "";
        }
    }

    [Fact]
    public async Task A_fault_in_a_prompt_fails_its_batch_with_one_logged_stack()
    {
        var faults = new Queue<Action>(Faults);
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureClient(client => client.Services.AddSelfJudgeExceptions());
        builder.ConfigureSilo((_, own) =>
        {
            var host = silo.Server.Services.GetRequiredService<IModelHost>();
            own.Services.AddSingleton(host).AddSingleton<ILoggerProvider>(_log);
            own.AddSelfJudgeGrains(host.Name).AddMemoryGrainStorageAsDefault().AddIncomingGrainCallFilter(call =>
            {
                if (call.MethodName == nameof(IPromptGrain.Play))
                    faults.Dequeue()();
                return call.Invoke();
            });
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        while (faults.Count > 0)
        {
            _log.Entries.Clear();
            var batch = await cluster.Client.Ended(await cluster.Client.Submit(1));
            Assert.StartsWith("prompt 0 failed: ", batch.Message);
            Assert.Contains(Stack + typeof(FailuresTests).FullName, Assert.Single(_log.Entries));
        }
        // A refusal keeps its type on the way to a console.
        await Assert.ThrowsAsync<NotFoundException>(cluster.Client.GetGrain<IBatchGrain>("unknown").GetPlan);
    }

    [Fact]
    public void A_silo_logs_notes()
    {
        silo.Server.Services.GetRequiredService<ILoggerFactory>().AddProvider(_log);
        Notes.Say("note: two rows are empty");
        Assert.Contains("note: two rows are empty", _log.Entries);
    }
}
