using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;
using SelfJudge.Hosting.Access;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Hosting;

/// <summary><c>/runs</c>: begins, shows and cancels runs for programs that are no clients of the cluster, by their tokens.</summary>
internal static partial class RunsEndpoint
{
    /// <summary>A run to be made.</summary>
    /// <param name="Recipe">As YAML; every path in it is absolute.</param>
    private sealed record NewRun(string Recipe, string Folder);

    public static void MapRuns(this WebApplication app, ServerOptions options)
    {
        app.MapGet("/api/runs", (IGrainFactory grains) => Answer(() => List(grains))).Needs(AccessRole.Look, options);
        // Without tokens every user of the machine could have the silo's user write files.
        if (options.Tokens is null)
            return;
        app.MapPost("/runs", (NewRun run, HttpContext context, IGrainFactory grains, ILogger<NewRun> audit) =>
            Answer(() => Begin(run, CallerOf(context), grains, audit))).Needs(AccessRole.Submit, options);
        app.MapGet("/runs/{run}", (string run, IGrainFactory grains) =>
            Answer(() => Show(run, grains))).Needs(AccessRole.Look, options);
        app.MapPost("/runs/{run}/cancel", (string run, HttpContext context, IGrainFactory grains, ILogger<NewRun> audit) =>
            Answer(() => Cancel(run, CallerOf(context), grains, audit))).Needs(AccessRole.Submit, options);
    }

    private static async Task<IResult> Begin(NewRun run, Caller caller, IGrainFactory grains, ILogger audit)
    {
        if (!Path.IsPathFullyQualified(run.Folder))
            throw new IOException($"folder: '{run.Folder}' depends on the silo's current directory: write an absolute path");
        var id = await grains.GetGrain<ICallerGrain>(caller.Name).Start(new RunRequest(run.Recipe, run.Folder), caller.Quota);
        LogBegan(audit, caller.Name, id, run.Folder);
        return Results.Json(new { run = id }, statusCode: StatusCodes.Status202Accepted);
    }

    private static async Task<IResult> Show(string run, IGrainFactory grains)
    {
        var status = await grains.GetGrain<IRunGrain>(run).GetStatus();
        return status.Folder.Length == 0 ? Results.NotFound() : Results.Json(Described(status));
    }

    private static async Task<IResult> List(IGrainFactory grains) =>
        Results.Json((await grains.GetGrain<IClusterGrain>(0).Runs()).Select(Described));

    private static object Described(RunStatus status) => new
    {
        run = status.RunId,
        state = $"{status.State}".ToLowerInvariant(),
        folder = status.Folder,
        stage = status.Stage,
        step = status.Step,
        steps = status.StageSteps,
        metrics = status.Metrics,
        message = status.Message,
    };

    private static async Task<IResult> Cancel(string run, Caller caller, IGrainFactory grains, ILogger audit)
    {
        if ((await grains.GetGrain<IRunGrain>(run).GetStatus()).Folder.Length == 0)
            return Results.NotFound();
        if (caller.Role < AccessRole.Administer && !await grains.GetGrain<ICallerGrain>(caller.Name).Has(run))
            throw new UnauthorizedAccessException($"{caller.Name} has no run {run} under way; who may administer cancels those of others");
        await grains.GetGrain<IRunGrain>(run).Cancel();
        LogCancelled(audit, caller.Name, run);
        return Results.Accepted();
    }

    private static Caller CallerOf(HttpContext context) => context.Features.GetRequiredFeature<Caller>();

    private static async Task<IResult> Answer(Func<Task<IResult>> answer)
    {
        try
        {
            return await answer();
        }
        catch (Exception e) when (e is UnauthorizedAccessException or RecipeException or IOException or OrleansException
            or TimeoutException)
        {
            return Results.Text(e.Message + "\n", statusCode: e switch
            {
                UnauthorizedAccessException => StatusCodes.Status403Forbidden,
                RecipeException or IOException => StatusCodes.Status400BadRequest,
                _ => StatusCodes.Status503ServiceUnavailable,
            });
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} began run {Run} in {Folder}")]
    private static partial void LogBegan(ILogger audit, string caller, string run, string folder);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} cancelled run {Run}")]
    private static partial void LogCancelled(ILogger audit, string caller, string run);
}
