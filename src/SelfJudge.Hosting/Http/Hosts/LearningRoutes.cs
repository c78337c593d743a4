using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Access;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Hosting;

/// <summary>Starts a learning batch, and hands out tournaments as answers or as preference pairs.</summary>
internal static class LearningRoutes
{
    public static void MapLearning(this WebApplication app, ServerOptions options)
    {
        app.Private(AccessRole.Submit, options).MapPost("/batches/learn",
            ([AsParameters] Form form, HttpContext http, RunCatalog catalog) => Submit(form, http, catalog, options));
        var looking = app.Private(AccessRole.Look, options);
        looking.MapGet("/runs/{run}/results", Answers);
        looking.MapGet("/runs/{run}/pairs", async (string run, HttpResponse response, RunCatalog catalog) => await Pairs(
            response, (await BatchOf(run, catalog)).Results().Select(row => row.Result.ToJson()).ToAsyncEnumerable()));
        looking.MapGet("/batches/{batch}/pairs", async (string batch, HttpResponse response, RunCatalog catalog) =>
            await Pairs(response, await catalog.FindBatch(batch) is { Endpoint: null } found
                ? catalog.Grains!.ResultsOf(found).Select(result => result.Lines[0])
                : throw new UserError("only a batch of prompts keeps its tournaments")));
    }

    private static async Task<IResult> Submit(Form form, HttpContext http, RunCatalog catalog, ServerOptions options)
    {
        NewBatchRoute.CheckSizes(form.Samples, form.Tokens);
        var next = new NextRun(http, catalog, options, form.Learn, (await catalog.Find(form.Model)).Folder);
        using var prompts = await NewBatchRoute.Receive(http, form.Name, form.Column);
        var choices = new LearningChoices(form.Samples, form.Kl, new() { MaxNewTokens = form.Tokens });
        var started = await next.Learning(prompts, choices).Start(next.Begin);
        var time = http.RequestServices.GetRequiredService<TimeProvider>();
        await prompts.KeepWorkbook(new(new FolderReviewStore(next.Folder, time)));
        return started;
    }

    private static async Task Answers(string run, string? form, HttpResponse response, RunCatalog catalog)
    {
        var folder = (await catalog.Find(run)).Folder;
        var source = File.Exists(folder.Recipe) ? IResultSource.Of(folder, folder.LoadRecipe()) : null;
        await response.WriteResults(source ?? throw new NotFoundException($"run {run} has no batch or sheet"), form);
    }

    private static Task Pairs(HttpResponse response, IAsyncEnumerable<string> results) =>
        response.WriteLines(results.SelectMany(TournamentRows.PairsOf).Select(pair => JsonSerializer.Serialize(new
        {
            prompt = TurnColumns.Of(pair.Prompt),
            chosen = TurnColumns.OfResponse(pair.Chosen),
            rejected = TurnColumns.OfResponse(pair.Rejected),
        }, PromptResult.Json)));

    private static async Task<LearningBatch> BatchOf(string run, RunCatalog catalog) =>
        LearningBatch.Of((await catalog.Find(run)).Folder) ?? throw new NotFoundException($"run {run} is no batch");

    private sealed record Form(string Model = "", string Learn = "", int? Samples = null, int? Tokens = null,
        double? Kl = null, string Name = "prompts", string Column = "");
}
