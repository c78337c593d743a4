using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Grains.Runs;
using SelfJudge.Hosting.Access;
using SelfJudge.Hosting.Clustering;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Logs;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Hosting;

/// <summary>Runs over HTTP, for pages and for programs that are no clients of the cluster.</summary>
internal static partial class RunsEndpoint
{
    /// <summary>A run to be made.</summary>
    /// <param name="Recipe">As YAML; every path in it is absolute.</param>
    private sealed record NewRun(string Recipe, string Folder);

    public static readonly JsonSerializerOptions Json = new(JsonStyle.SnakeCase)
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    public static void MapRuns(this WebApplication app, ServerOptions options)
    {
        var looking = app.Private(AccessRole.Look, options).MapGroup("/api/runs");
        looking.MapGet("", async (RunCatalog runs) => (await runs.List()).Select(Described));
        looking.MapGet("{run}", async (string run, RunCatalog runs) => Described(await runs.Find(run)));
        looking.MapGet("{run}/metrics", async (string run, RunCatalog runs) =>
            Results.Json(MetricsLog.Read((await runs.Find(run)).Folder.Metrics).ToList(), Json));
        looking.MapGet("{run}/brackets", async (string run, RunCatalog runs) => Results.Json((await runs.Latest(await runs.Find(run)))
            .Select(p => new { p.Step, p.Index, p.Turns, p.Completions, p.Bracket?.Standing, p.Bracket?.Matches }), Json));
        looking.MapGet("{run}/stored-brackets", async (string run, RunCatalog runs) =>
            Results.Json(BracketLog.Read((await runs.Find(run)).Folder).ToList(), BracketLog.Json));
        looking.MapGet("{run}/triplets", async (string run, string? q, int? page, RunCatalog runs) =>
            await SampleSearch.Triplets((await runs.Find(run)).Folder, q ?? "", page ?? 0));

        var submitting = app.Private(AccessRole.Submit, options);
        submitting.MapPost("/runs/{run}/cancel", Cancel);
        submitting.MapPost("/runs/{run}/resume", (string run, HttpContext context, RunCatalog runs) =>
            Resume(run, context, runs, options));
        if (options.Tokens is not null)
            submitting.MapPost("/runs", (NewRun run, HttpContext context, IGrainFactory grains) =>
                Begin(run, context, grains, options));
        foreach (var verb in new[] { "prune", "delete" })
            app.Private(AccessRole.Administer, options).MapPost($"/runs/{{run}}/{verb}",
                async (string run, HttpContext context, RunCatalog runs, ILogger<NewRun> audit) =>
                {
                    var (found, caller) = (await runs.Find(run), CallerOf(context));
                    if (found.IsLive)
                        throw new RunFolderException($"run {run} is under way: cancel it first");
                    var isStale = RunAddress.IsStale(found.Folder, ClusterAddress.Of(options), found.Status);
                    var removal = new RunRemoval(found.Folder, keepsResult: verb == "prune", isStale);
                    ServedRuns.CheckNotServed(found.Folder, removal.Removes,
                        [.. ServedRuns.Local(), .. await runs.Served()]);
                    if (verb == "delete")
                        KeptLabels.Save(found.Folder);
                    removal.Remove();
                    LogRemoved(audit, caller.Name, verb, run);
                    if (verb == "delete" && runs.Grains is { } grains)
                        await grains.GetGrain<IRunRemovalGrain>(found.Status.RunId).Forget();
                });
    }

    /// <summary>Starts a run within its caller's quota.</summary>
    public static Task<IResult> Begin(Recipe recipe, RunFolder folder, HttpContext context, IGrainFactory grains,
        ServerOptions options) => Begin(new NewRun(RecipeFile.Render(recipe), folder.Path), context, grains, options);

    private static async Task<IResult> Begin(NewRun run, HttpContext context, IGrainFactory grains,
        ServerOptions options)
    {
        var caller = CallerOf(context);
        var audit = context.RequestServices.GetRequiredService<ILogger<NewRun>>();
        if (!Path.IsPathFullyQualified(run.Folder))
            throw new RefusedException($"folder: '{run.Folder}' depends on the silo's current directory: write an absolute path");
        var id = await grains.GetGrain<ICallerGrain>(caller.Name).Start(new RunRequest(run.Recipe, run.Folder), caller.Quota);
        LogBegan(audit, caller.Name, id, run.Folder);
        var folder = new RunFolder(run.Folder);
        if (options.IsSupervised)
            KnownRuns.Note(folder);
        await RunAddress.WriteTemporary(folder, ClusterAddress.Of(options), grains.GetGrain<IRunGrain>(id));
        return Results.Json(new { run = id }, statusCode: StatusCodes.Status202Accepted);
    }

    public static object Described(RunEntry run) => new
    {
        run = run.Status.RunId,
        state = run.State,
        folder = run.Status.Folder,
        stage = run.Status.Stage,
        step = run.Status.Step,
        steps = run.Status.StageSteps,
        metrics = run.Status.Metrics.Where(m => double.IsFinite(m.Value)).ToDictionary(),
        message = run.Status.Message,
    };

    private static async Task<IResult> Resume(string run, HttpContext context, RunCatalog runs, ServerOptions options)
    {
        var folder = (await runs.Find(run)).Folder;
        if (!runs.TakesRuns || File.Exists(folder.Result) || RunHolder.Of(folder) is { IsCluster: false })
            throw new RunFolderException(
                $"run {run} cannot be resumed here; try: selfjudge resume {ShellWord.Of(folder.Path)}");
        return await Begin(folder.LoadRecipe(), folder, context, runs.Grains!, options);
    }

    private static async Task<IResult> Cancel(string run, HttpContext context, RunCatalog runs, ILogger<NewRun> audit)
    {
        var (found, caller) = (await runs.Find(run), CallerOf(context));
        if (runs.Grains is not { } grains || found.Status.State == RunState.Created)
            throw new NotFoundException(
                $"run {run} is not executed here; try: selfjudge cancel {ShellWord.Of(found.Folder.Path)}");
        if (caller.Role < AccessRole.Administer && !await grains.GetGrain<ICallerGrain>(caller.Name).Has(found.Status.RunId))
            throw new ForbiddenException($"{caller.Name} has no run {run} under way; who may administer cancels those of others");
        await grains.GetGrain<IRunGrain>(found.Status.RunId).Cancel();
        LogCancelled(audit, caller.Name, run);
        return Results.Accepted();
    }

    // Without tokens only the server's own user comes this far.
    public static Caller CallerOf(HttpContext context) =>
        context.Features.Get<Caller>() ?? new Caller("the local user", AccessRole.Administer, new CallerQuota(null, null));

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} {Verb}d run {Run}")]
    private static partial void LogRemoved(ILogger audit, string caller, string verb, string run);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} began run {Run} in {Folder}")]
    private static partial void LogBegan(ILogger audit, string caller, string run, string folder);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} cancelled run {Run}")]
    private static partial void LogCancelled(ILogger audit, string caller, string run);
}
