using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Grains.Runs;
using SelfJudge.Hosting.Access;
using SelfJudge.Preferences.Data;
using SelfJudge.Runs.Teaching;

namespace SelfJudge.Hosting;

/// <summary>What a person can say of two answers.</summary>
internal enum LabelPick { Left, Right, Tie, Skip }

/// <summary>Takes a person's labels. They go into the run's folder, so they are kept even while nobody executes the run.</summary>
internal static class LabelRoutes
{
    public const string PairsFile = "pairs.jsonl";

    public static void MapLabels(this WebApplication app, ServerOptions options)
    {
        var acting = app.Private(AccessRole.Submit, options);
        acting.MapPost("/runs/{run}/label", Take);
        acting.MapPost("/runs/{run}/train-now", TrainNow);
        acting.MapPost("/runs/{run}/try", TryRoute.Answer);
        app.Private(AccessRole.Look, options).MapGet($"/runs/{{run}}/{PairsFile}", Download);
    }

    /// <summary>The questions of a run's stages that a person teaches.</summary>
    private static List<LabelQuestion> QuestionsOf(RunEntry run, LabelBook book) => book.Questions().FindAll(question =>
        run.Recipe?.Stages.Any(stage => stage.Name == question.Stage && stage.Teacher is { IsPerson: true }) == true);

    private static async Task<IResult> Download(string run, RunCatalog runs)
    {
        using var content = new MemoryStream();
        PreferenceWriter.Write(content, PairsFile, new LabelBook((await runs.Find(run)).Folder).Pairs(), false);
        return Results.File(content.ToArray(), "application/jsonl", PairsFile);
    }

    private static async Task<IResult> TrainNow(string run, HttpContext context, RunCatalog runs)
    {
        var found = await FindOwn(run, context, runs);
        if (found.Result is not null || Labelling.Of(found.Folder, found.Recipe) is not { } labelling)
            throw new InvalidDataException($"run {run} asks no person for labels");
        labelling.EndAt(labelling.Given);
        return Results.NoContent();
    }

    private static async Task<RunEntry> FindOwn(string run, HttpContext context, RunCatalog runs)
    {
        var found = await runs.Find(run);
        var caller = RunsEndpoint.CallerOf(context);
        if (caller.Role < AccessRole.Administer
            && (runs.Grains is not { } grains || !await grains.GetGrain<ICallerGrain>(caller.Name).Has(found.Status.RunId)))
            throw new ForbiddenException($"{caller.Name} has no run {run} under way; who may administer labels those of others");
        return found;
    }

    private static async Task<IResult> Take(string run, string question, string pick, HttpContext context, RunCatalog runs)
    {
        var found = await FindOwn(run, context, runs);
        double?[] scores = pick switch
        {
            "undo" when found is { Recipe.ProbeReader: not null, Result: null } => [],
            "undo" => throw new InvalidDataException("a label can be taken back only from the probe of a run that is not completed"),
            "left" => [1, 0],
            "right" => [0, 1],
            "tie" => [0.5, 0.5],
            "skip" => [null, null],
            _ => throw new InvalidDataException("pick: write left, right, tie or skip"),
        };
        var book = new LabelBook(found.Folder);
        var asked = QuestionsOf(found, book).Find(known => known.Id == question)
            ?? throw new NotFoundException($"run {run} has not asked a person the question {question}");
        var isOpen = book.Open([asked]).Count > 0;
        if (isOpen == (scores.Length == 0))
            return Results.Text($"this pair has {(isOpen ? "no label" : "a label already")}\n", statusCode: StatusCodes.Status409Conflict);
        book.Add(new Label(asked.Id, scores));
        return Results.NoContent();
    }
}
