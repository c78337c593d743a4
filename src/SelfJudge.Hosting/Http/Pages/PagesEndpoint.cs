using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SelfJudge.Hosting.Access;
using SelfJudge.Runs.Reporting;

namespace SelfJudge.Hosting;

/// <summary>The addresses of the pages.</summary>
internal static class PagesEndpoint
{
    public static void MapPages(this WebApplication app, ServerOptions options)
    {
        var (pages, renderer) = (app.Private(AccessRole.Look, options), new PageRenderer(app.Services));
        pages.MapGet("/", renderer.Answer<RunListPage>);
        pages.MapGet("/compare", renderer.Answer<ComparePage>);
        pages.MapGet("/cluster", renderer.Answer<ClusterPage>);
        pages.MapGet("/cluster/prompt", renderer.Answer<PromptPage>);
        pages.MapGet("/cluster/grains", renderer.Answer<GrainsPage>);
        pages.MapGet("/cluster/grain", renderer.Answer<GrainPage>);
        pages.MapGet("/cluster/silo", renderer.Answer<SiloPage>);
        pages.MapGet("/batches/new", renderer.Answer<NewBatchPage>);
        pages.MapGet("/batches/{batch}", renderer.Answer<BatchPage>);
        pages.MapGet("/runs/{run}", async (string run, HttpRequest request, RunCatalog runs) => PageRenderer.IsAskedFor(request)
            ? await renderer.Answer<RunPage>(request) : Results.Json(RunsEndpoint.Described(await runs.Find(run))));
        pages.MapGet("/runs/{run}/bracket", renderer.Answer<BracketPage>);
        pages.MapGet("/runs/{run}/prompt", renderer.Answer<RunPromptPage>);
        pages.MapGet("/runs/{run}/prompts", renderer.Answer<RunPromptsPage>);
        pages.MapGet("/runs/{run}/samples", renderer.Answer<SamplesPage>);
        pages.MapGet("/runs/{run}/judge", renderer.Answer<JudgePage>);
        pages.MapGet("/runs/{run}/label", renderer.Answer<LabelPage>);
        foreach (var address in ReviewRoutes.Addresses)
            pages.MapGet(address, renderer.Answer<ReviewPage>);
        app.MapReviews(options);
        app.MapLabels(options);
        pages.MapAssets();
        app.MapCluster(options);
        app.MapNewBatches(options);
        app.MapLearning(options);
    }

    public static void MapAssets(this IEndpointRouteBuilder pages)
    {
        pages.MapGet("/play.js", () => Results.Text(Resource("play.js"), "text/javascript"));
        pages.MapGet("/review.js", () => Results.Text(Resource("review.js"), "text/javascript"));
        pages.MapGet("/label.js", () => Results.Text(Resource("label.js"), "text/javascript"));
        pages.MapGet("/charts.js", () => Results.Text(Resource("charts.js"), "text/javascript"));
        pages.MapGet("/pages.css", () => Results.Text(ReportStyle.Css + Resource("pages.css"), "text/css"));
        pages.MapGet("/pages.js", () => Results.Text(Resource("pages.js"), "text/javascript"));
    }

    private static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(PagesEndpoint).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
