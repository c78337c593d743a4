using Microsoft.AspNetCore.Http;
using SelfJudge.Abstractions;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Aligning;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Folders;

namespace SelfJudge.Hosting;

/// <summary>A run that a page starts. A request never names a path: it lies beside the run that it continues.</summary>
internal sealed class NextRun(HttpContext http, RunCatalog catalog, ServerOptions options, string name,
    RunFolder earlier)
{
    private readonly IGrainFactory _grains = catalog is { TakesRuns: true, Grains: { } grains } ? grains
        : throw new UserError("this server starts no runs: use the page of 'cluster up', or 'submit --learn'");

    public RunFolder Folder { get; } = FolderName.FindProblem(name) is { } problem
        ? throw new UserError($"the new run's name: {problem}")
        : new(Path.GetFullPath(Path.Combine(earlier.Path, "..", name)));

    public SheetLearning Learning(PromptFile prompts, LearningChoices choices) =>
        new(new(earlier), Folder, prompts, choices, Check);

    public async Task<IResult> Begin(Recipe recipe)
    {
        await RunsEndpoint.Begin(recipe, Folder, http, _grains, options);
        return Results.Accepted($"/runs/{Uri.EscapeDataString(Folder.Id)}", new { run = Folder.Id });
    }

    private void Check(Recipe recipe)
    {
        options.Roots?.Check(new RunRequest(RecipeFile.Render(recipe), Folder.Path));
        if (Path.Exists(Folder.Path))
            throw new UserError($"'{Folder.Name}' is there already: give the new run another name");
    }
}
