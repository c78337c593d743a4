using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Answering;
using SelfJudge.Hosting.Access;
using SelfJudge.Runs.Reviews;

namespace SelfJudge.Hosting;

/// <summary>Saves a reviewer's decisions, hands out the reviewed sheet, and teaches it.</summary>
internal static class ReviewRoutes
{
    private const int LongestText = 32_000;

    public static IReadOnlyList<string> Addresses { get; } = ["/runs/{run}/review", "/batches/{batch}/review"];

    public static void MapReviews(this WebApplication app, ServerOptions options)
    {
        var acting = app.Private(AccessRole.Submit, options);
        foreach (var address in Addresses)
        {
            app.Private(AccessRole.Look, options).MapGet($"{address}/sheet", Download);
            acting.MapPost(address, Save);
            acting.MapPost($"{address}/teach", (HttpContext http, RunCatalog catalog, string learn = "") =>
                Teach(http, catalog, options, learn));
        }
    }

    private static Task<ReviewedJob> JobOf(HttpContext http, RunCatalog catalog) =>
        ReviewedJob.Find(catalog, $"{http.Request.RouteValues["run"]}", $"{http.Request.RouteValues["batch"]}",
            http.RequestServices.GetRequiredService<TimeProvider>());

    // The request's body is the text.
    private static async Task<IResult> Save(HttpContext http, RunCatalog catalog, int page, string row, int version,
        bool undo = false)
    {
        using var body = new StreamReader(http.Request.Body);
        var text = undo ? null : (await body.ReadToEndAsync(http.RequestAborted)).ReplaceLineEndings("\n").Trim();
        if (text?.Length is 0 or > LongestText)
            throw new UserError($"write an answer of 1 to {LongestText:N0} characters");
        var edit = new ReviewEdit(row, version + 1, text, RunsEndpoint.CallerOf(http).Name);
        var standing = await (await JobOf(http, catalog)).Book.Save(page - 1, edit);
        var status = standing.Text == text ? StatusCodes.Status200OK : StatusCodes.Status409Conflict;
        return Results.Json(standing, RunsEndpoint.Json, statusCode: status);
    }

    private static async Task<IResult> Download(HttpContext http, RunCatalog catalog)
    {
        var sheet = await (await JobOf(http, catalog)).Sheet();
        http.Response.RegisterForDispose(sheet);
        return Results.File(sheet.Location, fileDownloadName: sheet.Name);
    }

    private static async Task<IResult> Teach(HttpContext http, RunCatalog catalog, ServerOptions options, string learn)
    {
        var job = await JobOf(http, catalog);
        var earlier = job.Model ?? throw new UserError("this model is in no run: give the downloaded sheet to 'align'");
        var next = new NextRun(http, catalog, options, learn, earlier);
        if ((await job.Book.Decisions()).Values.All(text => text is null))
            throw new UserError("correct or accept some answers first");
        using var sheet = await job.Sheet();
        return await next.Learning(sheet, new(null, null, new())).StartCorrections(next.Begin);
    }
}
