using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Hosting.Access;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting;

/// <summary><c>POST /batches</c>: the request's body is a file of prompts.</summary>
internal static class NewBatchRoute
{
    private const long LongestFile = 1L << 30;
    private const int MostTokens = 1 << 20, UsualSamples = 8;

    /// <summary>
    /// The models that a page may name: those that the silo serves and, on the user's own cluster, those of the user's earlier batches.
    /// A request never names a path.
    /// </summary>
    public static async Task<List<BatchModel>> AllowedModels(IServiceProvider services)
    {
        List<BatchModel> models = services.GetService<ServedModels>() is { } served ? [.. served.Names.Select(served.ForBatch)] : [];
        if (services.GetRequiredService<RunCatalog>() is { IsLocalCluster: true, Grains: { } grains })
            foreach (var batch in (await grains.AllBatches()).DistinctBy(batch => batch.Description))
                if (await grains.PlanOf(batch) is var plan && plan.HasSameModels())
                    models.AddRange(plan.Models);
        return [.. models.DistinctBy(model => model.Name)];
    }

    public static void MapNewBatches(this WebApplication app, ServerOptions options) =>
        app.Private(AccessRole.Submit, options).MapPost("/batches", Submit);

    public static void CheckSizes(int? samples, int? tokens)
    {
        if (samples is < 1 or > ServeOptions.MostSamples || tokens is < 1 or > MostTokens)
            throw new UserError($"samples are from 1 to {ServeOptions.MostSamples}, and tokens from 1 to {MostTokens}");
    }

    public static Task<PromptFile> Receive(HttpContext http, string name, string column)
    {
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = LongestFile;
        var columns = column == "" ? null : new ColumnPaths { Prompt = column };
        return PromptFile.Receive(http.Request.Body, name, columns, http.RequestAborted);
    }

    private static async Task<IResult> Submit(HttpContext http, RunCatalog catalog, TimeProvider time, string model = "",
        int? samples = null, int? tokens = null, string name = "prompts", string column = "")
    {
        var allowed = (await AllowedModels(http.RequestServices)).Find(known => known.Name == model)?.Model
            ?? throw new ForbiddenException($"the operator has not allowed the model '{model}': --serve NAME=MODEL allows one");
        CheckSizes(samples, tokens);
        var rewrites = samples is null && allowed.ByDoubt().Rewrites();
        allowed = rewrites ? allowed.ByDoubt()
            : allowed with { TournamentDoubt = null, Recalls = samples is null && allowed.ByDoubt().Recalls };
        samples ??= rewrites ? allowed.Card!.Samples : UsualSamples;
        allowed = new JudgeChoice().AppliedTo(allowed, isNeeded: samples > 1) with
        {
            Sampling = allowed.Sampling with { MaxNewTokens = tokens ?? allowed.Sampling.MaxNewTokens },
        };
        using var prompts = await Receive(http, name, column);
        prompts.Taught = allowed.Taught();
        var plan = BatchPlan.Of(new BatchModel(model, allowed, samples.Value)) with { Seed = 1 };
        var id = await catalog.Grains!.StartBatch(prompts, prompts.Check(() => allowed), plan, FileRoutes.OwnerOf(http),
            time.GetUtcNow(), http.RequestAborted);
        return Results.Accepted($"/batches/{id}", new { batch = id });
    }
}
