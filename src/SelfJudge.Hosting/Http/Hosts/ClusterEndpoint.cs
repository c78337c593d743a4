using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Hosting.Access;

namespace SelfJudge.Hosting;

/// <summary>The cluster's view and its batches over HTTP, for the pages and for programs.</summary>
internal static class ClusterEndpoint
{
    public static void MapCluster(this WebApplication app, ServerOptions options)
    {
        var looking = app.Private(AccessRole.Look, options);
        looking.MapGet("/api/cluster", async (RunCatalog catalog) =>
            Results.Json(await catalog.Look() ?? throw new NotFoundException("no cluster is connected"), RunsEndpoint.Json));
        looking.MapGet("/api/batches", async (RunCatalog catalog) =>
            Results.Json(catalog.Grains is { } grains ? await grains.AllBatches() : [], RunsEndpoint.Json));
        looking.MapGet("/api/batches/{batch}", async (string batch, RunCatalog catalog) =>
            Results.Json(await catalog.FindBatch(batch), RunsEndpoint.Json));
        looking.MapGet("/batches/{batch}/results", async (string batch, string? form, HttpResponse response, RunCatalog catalog) =>
        {
            var found = await catalog.FindBatch(batch);
            await response.WriteResults(new StoredResults(catalog.Grains!, found), form, found.Endpoint is null);
        });
        looking.MapGet("/api/grains", async (string? kind, string? silo, string? job, RunCatalog catalog) =>
            Results.Json(await catalog.FindGrains(new GrainQuery(kind ?? "", silo ?? "", job ?? "")), RunsEndpoint.Json));
        if (options.IsSupervised)
            app.Private(AccessRole.Administer, options).MapPost("/cluster/silos", async (string? device, TimeProvider time) =>
                (device ??= "cpu").Split(':') is ["cpu"] or ["cuda", ..]
                    ? Results.Json(await LocalCluster.Add(device, null, time, CancellationToken.None), RunsEndpoint.Json)
                    : throw new UserError("device: write cpu, cuda:0 and so on"));
        MapAction(AccessRole.Submit, "cancel", batch => batch.Cancel());
        MapAction(AccessRole.Submit, "resume", batch => batch.Resume());
        MapAction(AccessRole.Administer, "delete", batch => batch.Delete());

        void MapAction(AccessRole role, string verb, Func<IBatchGrain, Task> act) => app.Private(role, options)
            .MapPost($"/batches/{{batch}}/{verb}", async (string batch, HttpContext context, RunCatalog catalog) =>
            {
                var caller = RunsEndpoint.CallerOf(context);
                if ((await catalog.FindBatch(batch)).Input.Owner != caller.Name && caller.Role < AccessRole.Administer)
                    throw new ForbiddenException($"batch {batch} is not {caller.Name}'s; who may administer can {verb} it");
                await act(catalog.Grains!.GetGrain<IBatchGrain>(batch));
                return Results.Accepted();
            });
    }
}
