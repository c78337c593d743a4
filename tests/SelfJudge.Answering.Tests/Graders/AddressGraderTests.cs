using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Answering.Tests.Graders;

public sealed class AddressGraderTests
{
    [Fact]
    public async Task An_address_is_asked_again_when_it_is_busy_but_not_when_it_refuses()
    {
        var asked = 0;
        await using var server = await Serve("/grade", body => Interlocked.Increment(ref asked) switch
        {
            1 => Results.StatusCode(503),
            2 => Results.Json(new { scores = body.GetProperty("completions").EnumerateArray().Select(c => c.GetString()!.Length) }),
            _ => Results.Text("no such task", statusCode: 400),
        });
        using var grader = Asking.Open(new GraderRecipe { Address = $"{server.Urls.Single()}/grade" });
        Assert.Equal([1, 3], await grader.Ask(null, "a", "abc"));
        Assert.EndsWith("answered 400: 'no such task'", await grader.Failure());
        Assert.Equal(3, asked);
    }

    [Fact]
    public async Task A_chat_model_answers_one_item_at_a_time_and_the_score_is_their_mean()
    {
        await using var server = await Serve("/v1/chat/completions", body =>
        {
            var asked = body.GetProperty("messages")[0].GetProperty("content").GetString()!;
            var isGood = asked.Contains("\ngood\n", StringComparison.Ordinal);
            var content = (asked.Contains("Polite?", StringComparison.Ordinal), asked.Contains("Depth", StringComparison.Ordinal)) switch
            {
                _ when asked.Contains("\nodd\n", StringComparison.Ordinal) => "No doubt: 1 of its parts is fine.",
                (true, false) => isGood ? "<think>no</think> No doubt.\nVerdict: **Yes**" : "no",
                (false, true) => isGood ? "Score: 8/10" : "1",
                _ => "both at once",
            };
            return Results.Json(new
            {
                id = "1",
                created = 1,
                model = "m",
                choices = new[] { new { index = 0, finish_reason = "stop", message = new { role = "assistant", content } } },
            });
        });
        using var grader = Asking.Open(
            new GraderRecipe { Address = $"{server.Urls.Single()}/v1", Model = "m", Checklist = ["Polite?"], Rubric = ["Depth"] });
        Assert.Contains("answered 'No doubt: 1 of its parts is ",
            (await Assert.ThrowsAnyAsync<Exception>(() => grader.Ask(null, "odd"))).Message);
        Assert.Equal([0.9, 0.05, null, 0.9], await grader.Ask(null, "good", "bad", "odd", "good"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("m")]
    public async Task A_filtered_first_prompt_only_has_no_scores(string? model)
    {
        await using var server = await Serve("/{**route}", _ => Results.Json(new { error = "content_filter" }, statusCode: 400));
        using var grader = Asking.Open(
            new GraderRecipe { Address = server.Urls.Single(), Model = model, Checklist = model is null ? [] : ["Polite?"] });
        Assert.Equal([null, null], await grader.Ask(null, "a", "b"));
    }

    private static async Task<WebApplication> Serve(string route, Func<JsonElement, IResult> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.MapPost(route, (JsonElement body) => answer(body));
        await app.StartAsync();
        return app;
    }
}
